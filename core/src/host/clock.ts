import { Cancelled } from '../contract/errors.ts';
import type { Clock } from '../contract/observability.ts';

/** The longest delay of `setTimeout` in milliseconds, 24.8 days. Node.js fires longer timers at once. */
const LONGEST_TIMER = 2 ** 31 - 1;

/** Timers of Node.js fire up to one millisecond early, so this checks the time and sleeps again if needed. */
function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const until = performance.now() + Math.min(ms, LONGEST_TIMER);
    const left = (): number => Math.max(0, Math.ceil(until - performance.now()));
    const cancel = (): void => {
      clearTimeout(timer);
      const cause: unknown = signal?.reason;
      reject(cause instanceof Cancelled ? cause : new Cancelled('sleep was cancelled', { cause }));
    };
    const wake = (): void => {
      if (left() > 0) return void (timer = setTimeout(wake, left()));
      signal?.removeEventListener('abort', cancel);
      resolve();
    };
    let timer = setTimeout(wake, left());
    if (signal?.aborted === true) cancel();
    else signal?.addEventListener('abort', cancel, { once: true });
  });
}

export const systemClock: Clock = Object.freeze({
  now: () => performance.now(),
  wall: () => Date.now(),
  sleep,
});
