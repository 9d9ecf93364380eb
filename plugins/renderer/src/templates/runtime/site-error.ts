/** An error at a position in a template. `{}` in the message stands for the text of the expression. Becomes a `RenderError`. */
export class SiteError extends Error {
  override readonly name = 'SiteError';
  readonly site: number;

  constructor(site: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.site = site;
  }
}

/** Thrown when a template rejects its input by calling `fail`. */
export class RuleError extends SiteError {}

/** The deadline passed while the expression or tag of `site` ran. Becomes a `RenderTimeout`. */
export class DeadlinePassed extends Error {
  override readonly name = 'DeadlinePassed';
  readonly site: number;

  constructor(site: number) {
    super('deadline passed');
    this.site = site;
  }
}
