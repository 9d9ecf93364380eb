import { backoff } from '@haptic/core/tools';
import { apiErrorOf } from './api-error.ts';

export interface BackoffOptions {
  /** Upper bound of the random wait after the first failure, in milliseconds. */
  readonly first: number;
  readonly most: number;
  /** Returns a random number in [0, 1), for jitter. */
  readonly random: () => number;
}

/** Cap for `Retry-After`, since the server may recover much sooner. Milliseconds. */
const LONGEST_RETRY_AFTER = 300_000;

/**
 * Exponential back-off with full jitter: the bound doubles with each failure and the wait is random below it, so that clients which failed
 * together do not return together. The jitter comes on top of a server's `Retry-After`.
 */
export class Backoff {
  readonly #options: BackoffOptions;
  #failures = 0;

  constructor(options: BackoffOptions) {
    this.#options = options;
  }

  get failures(): number {
    return this.#failures;
  }

  /** Milliseconds to wait after this failure. */
  next(error?: unknown): number {
    const { first, most, random } = this.#options;
    this.#failures += 1;
    const bound = backoff(this.#failures, { first, most });
    const asked = Math.min(apiErrorOf(error)?.retryAfter ?? 0, LONGEST_RETRY_AFTER);
    return asked + bound * random();
  }

  reset(): void {
    this.#failures = 0;
  }
}
