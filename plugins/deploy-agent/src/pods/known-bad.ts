import type { Clock, Outcome } from '@haptic/core/contract';

/** How long a plan that HAProxy refused is not sent to the pod again, milliseconds. */
const MEMORY_MS = 60_000;

/** The last plan that HAProxy of one pod refused. Other failures, such as a full disk, do not count. */
export class KnownBad {
  readonly #clock: Clock;
  #last: { readonly planId: string; readonly until: number; readonly message: string } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(planId: string, message: string): void {
    this.#last = { planId, message, until: this.#clock.now() + MEMORY_MS };
  }

  /** The outcome of the refused plan; undefined for other plans. */
  outcome(planId: string): Pick<Outcome, 'result' | 'stage' | 'message'> | undefined {
    if (this.#last?.planId !== planId || this.#clock.now() >= this.#last.until) return undefined;
    return { result: 'rejected', stage: 'reload', message: this.#last.message };
  }
}
