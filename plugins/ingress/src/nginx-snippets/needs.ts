/** What it means for the routes that a directive is left out: they answer 503, have less protection, or lack a convenience. */
export type Loss = 'closes' | 'weakens' | 'harmless';

/** Thrown for a directive that has no translation. The message says what it would need. */
export class Untranslatable extends Error {
  readonly loss: Loss;

  constructor(message: string, loss: Loss = 'closes') {
    super(message);
    this.loss = loss;
  }
}

/** How a directive's translation deviates from nginx. */
export type Remark = { readonly differs: string } | { readonly unneeded: string };
