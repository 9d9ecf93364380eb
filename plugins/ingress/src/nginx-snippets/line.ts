/** The result of translating one directive. */
export interface SnippetLine {
  readonly line: number;
  readonly text: string;
  readonly kind: 'exact' | 'differs' | 'unneeded' | 'unsupported';
  readonly message: string;
  /** It has no translation and may be an access check: the routes must not be served. */
  readonly closes: boolean;
}
