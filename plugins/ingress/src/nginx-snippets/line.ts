/** The result of translating one directive. */
export interface SnippetLine {
  readonly line: number;
  readonly text: string;
  readonly kind: 'exact' | 'differs' | 'unneeded' | 'unsupported';
  readonly message: string;
  /** True if the directive is untranslatable and may be an access check, so the routes must not be served. */
  readonly closes: boolean;
  /** True if the routes are served, but with less protection than in nginx. */
  readonly weakens?: boolean;
}
