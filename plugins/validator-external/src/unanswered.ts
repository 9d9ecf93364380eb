/** A validator gave no valid answer. The message says what the validator did, such as `closed the connection …`. */
export class Unanswered extends Error {
  override readonly name: string = 'Unanswered';
}

/** Appends details to an abort reason if it is an `Unanswered` error. */
export function adding(words: string, reason: unknown): unknown {
  return reason instanceof Unanswered ? new Unanswered(reason.message + words, { cause: reason }) : reason;
}

/** The connection to a validator failed. If it was a reused one, the request is retried: validators may close idle connections. */
export class ConnectionLost extends Unanswered {
  override readonly name = 'ConnectionLost';
}
