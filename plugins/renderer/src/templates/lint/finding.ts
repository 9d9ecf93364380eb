import type { TemplateSource } from '../source.ts';

export type LintRule =
  'raw' | 'expr' | 'unused-snippet' | 'unused-macro' | 'late-rule' | 'early-allow' | 'unset-variable';

/** A place in a template. */
export interface Spot {
  readonly source: TemplateSource;
  readonly offset: number;
}

export interface Finding extends Spot {
  readonly rule: LintRule;
  readonly message: string;
}
