/** Concurrent reloads are limited. A queued pod has this many milliseconds to take the slot reserved for it. */
export const SLOT_MS = 5_000;

/** Limits how many pods reload at the same time. */
export class ReloadLane {
  readonly #now: () => number;
  readonly #width: () => number;
  readonly #taken = new Set<string>();
  /** Reserved slots by pod, with their expiry. */
  readonly #reserved = new Map<string, number>();
  /** Rollbacks that wait for a reload slot. They get a free slot before any deployment that has not reserved one yet. */
  readonly #waiting: { readonly pod: string; readonly enter: () => void }[] = [];

  /** @param width Number of slots. */
  constructor(now: () => number, width: () => number) {
    this.#now = now;
    this.#width = width;
  }

  /** False when no slot is free. */
  tryTake(pod: string): boolean {
    if (!this.#taken.has(pod) && !this.isFreeFor(pod)) return false;
    this.#reserved.delete(pod);
    this.#taken.add(pod);
    return true;
  }

  isFreeFor(pod: string): boolean {
    if (this.#taken.has(pod) || this.#reserved.has(pod)) return true;
    return this.#waiting.length === 0 && this.#isFree();
  }

  reserve(pod: string): void {
    if (!this.#taken.has(pod)) this.#reserved.set(pod, this.#now() + SLOT_MS);
  }

  /** Waits for a slot. @throws the reason of the signal */
  async take(pod: string, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const waiter = { pod, enter: resolve };
    this.#waiting.push(waiter);
    const abort = (): void => {
      const at = this.#waiting.indexOf(waiter);
      if (at !== -1) this.#waiting.splice(at, 1);
      reject(signal.reason as Error);
    };
    signal.addEventListener('abort', abort, { once: true });
    this.admit();
    try {
      await promise;
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }

  free(pod: string): void {
    this.#taken.delete(pod);
    this.#reserved.delete(pod);
    this.admit();
  }

  /** Gives free slots to waiting rollbacks. Must be called after a reservation has expired. */
  admit(): void {
    while (this.#waiting.length > 0 && this.#isFree()) {
      const { pod, enter } = this.#waiting.shift()!;
      this.#taken.add(pod);
      enter();
    }
  }

  #isFree(): boolean {
    for (const [pod, until] of this.#reserved) if (until <= this.#now()) this.#reserved.delete(pod);
    return this.#taken.size + this.#reserved.size < Math.max(1, this.#width());
  }
}
