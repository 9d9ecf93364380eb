import { Retry } from '@haptic/core/contract';

export interface SemaphoreOptions {
  /** Tasks that run at the same time. Each holds a whole render in memory. */
  readonly concurrent: number;
  /** Tasks that may wait. */
  readonly waiting: number;
}

/** Bounds the renders that clients can cause at the same time. */
export class Semaphore {
  readonly #options: SemaphoreOptions;
  readonly #queue = new Set<() => void>();
  #running = 0;

  constructor(options: SemaphoreOptions) {
    this.#options = options;
  }

  /**
   * Runs the task when a slot is free.
   * @throws Retry if too many tasks wait, the error of the task, or the reason of the signal if it aborts first
   */
  async run<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    await this.#acquire(signal);
    try {
      return await work();
    } finally {
      this.#release();
    }
  }

  async #acquire(signal: AbortSignal): Promise<void> {
    const { concurrent, waiting } = this.#options;
    signal.throwIfAborted();
    if (this.#running < concurrent) {
      this.#running += 1;
      return;
    }
    if (this.#queue.size >= waiting) throw new Retry(`${waiting} other changes wait to be validated`);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const giveUp = (): void => {
      // Reject only a task that is still queued; one that was dequeued already holds a slot.
      if (this.#queue.delete(resolve)) reject(signal.reason as Error);
    };
    this.#queue.add(resolve);
    signal.addEventListener('abort', giveUp, { once: true });
    try {
      await promise;
    } finally {
      signal.removeEventListener('abort', giveUp);
    }
  }

  /** Passes the slot to the next waiting task, or frees it. */
  #release(): void {
    const [next] = this.#queue;
    if (next === undefined) {
      this.#running -= 1;
      return;
    }
    this.#queue.delete(next);
    next();
  }
}
