/** A failed fetch. `forbidden`: an allowlist or a rule for redirects does not allow the request, so an early retry is useless. */
export class FetchFailure extends Error {
  override readonly name = 'FetchFailure';
  readonly forbidden: boolean;
  /** The server's `Retry-After`, milliseconds. */
  readonly retryAfterMs: number | undefined;

  constructor(
    message: string,
    {
      forbidden = false,
      retryAfterMs,
      cause,
    }: {
      readonly forbidden?: boolean;
      readonly retryAfterMs?: number | undefined;
      readonly cause?: unknown;
    } = {},
  ) {
    super(message, { cause });
    this.forbidden = forbidden;
    this.retryAfterMs = retryAfterMs;
  }
}

export function forbidden(message: string): FetchFailure {
  return new FetchFailure(message, { forbidden: true });
}
