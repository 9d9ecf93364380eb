import { setTimeout as sleep } from 'node:timers/promises';
import { Cancelled } from '@haptic/core/contract';
import { apiErrorOf } from './api-error.ts';
import { Backoff } from './backoff.ts';

const MOST_ATTEMPTS = 4;
/** Bounds of the random pause on top of `Retry-After`. Milliseconds. */
const JITTER = { first: 100, most: 1_000 };

/**
 * Repeats a request that a busy server has turned away, after the time that the server asks for. Work that takes many requests would
 * otherwise never end while a share of them is refused.
 * @throws the last refusal, also after its pause, so that the caller may go on with its next request
 */
export async function patiently<T>(request: () => Promise<T>, signal: AbortSignal): Promise<T> {
  const backoff = new Backoff({ ...JITTER, random: Math.random });
  for (;;) {
    try {
      return await request();
    } catch (error) {
      const answer = apiErrorOf(error);
      if (answer?.code !== 429 && answer?.retryAfter === undefined) throw error;
      await sleep(backoff.next(error), undefined, { signal }).catch(() => Promise.reject(new Cancelled()));
      // A timeout has a `Retry-After`, too, but its write may have been carried out: the caller must learn of it.
      if (answer.code !== 429 || backoff.failures >= MOST_ATTEMPTS) throw error;
    }
  }
}
