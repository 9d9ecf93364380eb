import type { Clock } from '@haptic/core/contract';
import { systemClock } from '@haptic/core/host';
import { isSoak } from '../../support/soak.ts';

const TICK_MS = 50;
const SKIP_MS = 450;
/** The longest back-off of a writer. More would reach the resync, which hides a forgotten retry. The long run skips nothing. */
const MOST_SKIPPED_MS = isSoak ? 0 : 60_000;

/** The real time, which a test can advance. Timers that are due then fire. */
export class SkippingClock implements Clock {
  #skipped = 0;
  readonly #waiting = new Set<() => void>();

  now(): number {
    return systemClock.now() + this.#skipped;
  }

  wall(): number {
    return systemClock.wall() + this.#skipped;
  }

  async sleep(ms: number, signal?: AbortSignal): Promise<void> {
    const until = this.now() + ms;
    for (let left = ms; left > 0; left = until - this.now()) await this.#sleepOnce(left, signal);
    if (ms <= 0) await systemClock.sleep(ms, signal);
  }

  skip(ms: number): void {
    this.#skipped += ms;
    for (const wake of this.#waiting) wake();
  }

  /** Runs ten times as fast during a wait for retries. */
  async fastDuring(wait: Promise<unknown>): Promise<void> {
    const most = this.#skipped + MOST_SKIPPED_MS;
    const ticks = setInterval(() => {
      if (this.#skipped < most) this.skip(SKIP_MS);
    }, TICK_MS);
    await wait.finally(() => clearInterval(ticks));
  }

  /** To its end, or until time is skipped. */
  async #sleepOnce(ms: number, signal: AbortSignal | undefined): Promise<void> {
    const skipped = new AbortController();
    const wake = (): void => skipped.abort();
    this.#waiting.add(wake);
    const either = signal === undefined ? skipped.signal : AbortSignal.any([skipped.signal, signal]);
    try {
      await systemClock.sleep(ms, either);
    } catch (error) {
      if (!skipped.signal.aborted || signal?.aborted === true) throw error;
    } finally {
      this.#waiting.delete(wake);
    }
  }
}
