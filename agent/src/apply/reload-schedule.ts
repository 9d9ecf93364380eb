import type { Clock } from '@haptic/core/contract';

/** The one reload that is scheduled for later. */
export class ReloadSchedule {
  readonly #clock: Clock;
  #pending: { readonly dueAt: number; readonly timer: NodeJS.Timeout } | undefined;

  constructor(clock: Clock, signal: AbortSignal) {
    this.#clock = clock;
    signal.addEventListener('abort', () => this.cancel(), { once: true });
  }

  /** When the reload is due, in milliseconds of the monotonic clock. */
  get dueAt(): number | undefined {
    return this.#pending?.dueAt;
  }

  /** Calls `reload` after `ms`. Does nothing if a reload is already scheduled, since that one will load the newest files. */
  set(ms: number, reload: () => void): void {
    if (this.#pending !== undefined) return;
    this.#pending = { dueAt: this.#clock.now() + ms, timer: setTimeout(reload, ms) };
  }

  cancel(): void {
    clearTimeout(this.#pending?.timer);
    this.#pending = undefined;
  }
}
