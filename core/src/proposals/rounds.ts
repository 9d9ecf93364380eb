import type { Clock } from '../contract/index.ts';
import { NOT_NEEDED } from '../tools/deadline.ts';

/** With a second round, one slow check does not hold up all other proposals. More rounds would share fewer checks. */
const ROUNDS_AT_ONCE = 2;

/** Beside a running round, another begins after this pause in the arrivals, so that a burst stays together. */
const QUIET_MS = 100;
const LONGEST_WAIT_MS = 1_000;

/** Hands items to `run` in rounds. A round takes all items that wait. When none runs, it begins at once. */
export class Rounds<T> {
  readonly #clock: Clock;
  readonly #run: (items: readonly T[]) => Promise<void>;
  #waiting: T[] = [];
  #running = 0;
  #firstArrival = 0;
  #lastArrival = 0;
  #timer: AbortController | undefined;

  /** @param run Must not reject. */
  constructor(clock: Clock, run: (items: readonly T[]) => Promise<void>) {
    this.#clock = clock;
    this.#run = run;
  }

  add(item: T): void {
    this.#lastArrival = this.#clock.now();
    if (this.#waiting.push(item) === 1) this.#firstArrival = this.#lastArrival;
    this.#begin();
  }

  #begin(): void {
    this.#timer?.abort(NOT_NEEDED);
    if (this.#waiting.length === 0 || this.#running >= ROUNDS_AT_ONCE) return;
    const wait =
      Math.min(this.#lastArrival + QUIET_MS, this.#firstArrival + LONGEST_WAIT_MS) - this.#clock.now();
    if (this.#running > 0 && wait > 0) {
      this.#timer = new AbortController();
      this.#clock.sleep(wait, this.#timer.signal).then(
        () => this.#begin(),
        () => {},
      );
      return;
    }
    this.#running += 1;
    void this.#run(this.#waiting.splice(0)).finally(() => {
      this.#running -= 1;
      this.#begin();
    });
  }
}
