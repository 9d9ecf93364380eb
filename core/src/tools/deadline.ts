import { Cancelled } from '../contract/errors.ts';
import type { Clock } from '../contract/observability.ts';

/** How long cancelled work may still run to return a partial result and release its resources. */
export const CANCEL_GRACE_MS = 1_000;

/** The abort reason of all cancelled timers. Shared, because creating an error collects a stack trace. */
export const NOT_NEEDED: Cancelled = new Cancelled('the timer is not needed');

export class DeadlineExceeded extends Error {
  override readonly name = 'DeadlineExceeded';
}

export interface Limits {
  /** Milliseconds; `Infinity` for no deadline. */
  readonly ms: number;
  /** Cancels the work. */
  readonly signal?: AbortSignal | undefined;
  readonly clock: Clock;
}

/**
 * Runs `work` until its deadline, or until a grace period after `signal` aborts. The signal that `work` gets aborts in both
 * cases. Work that ignores it goes on in the background, and its result and errors are dropped.
 *
 * @throws DeadlineExceeded
 * @throws Cancelled
 */
export async function withDeadline<T>(
  work: (signal: AbortSignal) => Promise<T>,
  { ms, signal, clock }: Limits,
): Promise<T> {
  if (signal?.aborted === true) throw cancelledBy(signal);
  const aborter = new AbortController();
  const settled = new AbortController();
  const { promise: limit, reject } = Promise.withResolvers<never>();
  const expire = async (after: number, error: () => Error): Promise<void> => {
    try {
      await clock.sleep(after, settled.signal);
    } catch {
      return; // the work finished first
    }
    const reason = error();
    aborter.abort(reason);
    reject(reason);
  };
  const onAbort = (): void => {
    aborter.abort(signal?.reason);
    void expire(CANCEL_GRACE_MS, () => cancelledBy(signal));
  };
  signal?.addEventListener('abort', onAbort, { once: true });
  if (Number.isFinite(ms)) {
    void expire(ms, () => new DeadlineExceeded(`did not finish within ${ms / 1000} s`));
  }
  try {
    return await Promise.race([work(aborter.signal), limit]);
  } finally {
    settled.abort(NOT_NEEDED);
    signal?.removeEventListener('abort', onAbort);
  }
}

function cancelledBy(signal: AbortSignal | undefined): Cancelled {
  const reason: unknown = signal?.reason;
  return reason instanceof Cancelled ? reason : new Cancelled('cancelled', { cause: reason });
}

/** The result of the work, or Cancelled as soon as the signal aborts. Work that ignores the signal goes on in the background. */
export async function unlessAborted<T>(
  work: Promise<T>,
  signal: AbortSignal,
  message = 'cancelled',
): Promise<T> {
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = (): void => reject(new Cancelled(message, { cause: signal.reason }));
  signal.addEventListener('abort', abort, { once: true });
  if (signal.aborted) abort();
  try {
    return await Promise.race([work, aborted]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}
