/** An error answer of the API server, with the fields of its `Status` object. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  /** HTTP status. */
  readonly code: number;
  /** Reason in the `Status`, such as `AlreadyExists`, `Expired` or `Conflict`; empty if a proxy answered. */
  readonly reason: string;
  /** Milliseconds from `Retry-After`. */
  readonly retryAfter: number | undefined;

  constructor(
    code: number,
    reason: string,
    message: string,
    options: { readonly retryAfter?: number | undefined; readonly cause?: unknown } = {},
  ) {
    super(message, { cause: options.cause });
    this.code = code;
    this.reason = reason;
    this.retryAfter = options.retryAfter;
  }
}

export function isApiError(error: unknown, code: number): error is ApiError {
  return error instanceof ApiError && error.code === code;
}

/** Bound for a chain of causes. */
const MAX_CAUSES = 10;

/** Finds the ApiError in a chain of causes; undefined if there is none. */
export function apiErrorOf(error: unknown): ApiError | undefined {
  let current = error;
  for (let depth = 0; depth < MAX_CAUSES && current instanceof Error; depth += 1) {
    if (current instanceof ApiError) return current;
    current = current.cause;
  }
  return undefined;
}

interface StatusFields {
  readonly code?: unknown;
  readonly reason?: unknown;
  readonly message?: unknown;
  readonly details?: { readonly retryAfterSeconds?: unknown };
}

/** Makes an ApiError of a `Status` object, which is the body of an answer or the object of an `ERROR` event. */
export function statusError(status: unknown, httpCode: number, where: string, retryAfter?: number): ApiError {
  const fields: StatusFields = typeof status === 'object' && status !== null ? status : {};
  const code = typeof fields.code === 'number' ? fields.code : httpCode;
  const reason = typeof fields.reason === 'string' ? fields.reason : '';
  const message = typeof fields.message === 'string' ? fields.message : 'no message';
  const seconds = fields.details?.retryAfterSeconds;
  const wait = retryAfter ?? (typeof seconds === 'number' && seconds > 0 ? seconds * 1000 : undefined);
  return new ApiError(code, reason, `${where}: ${code} ${reason}: ${message}`, { retryAfter: wait });
}

/** Parses a `Retry-After` header, which has seconds or a date, into milliseconds. */
export function parseRetryAfter(header: string | undefined, wall: number): number | undefined {
  if (header === undefined || header.trim() === '') return undefined;
  const seconds = Number(header);
  if (Number.isFinite(seconds)) return Math.max(0, seconds * 1000);
  const date = Date.parse(header);
  return Number.isNaN(date) ? undefined : Math.max(0, date - wall);
}
