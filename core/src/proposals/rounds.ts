import type { Clock } from '../contract/index.ts';
import { NOT_NEEDED } from '../tools/deadline.ts';

/** With a second round, one slow check does not hold up all other proposals. More rounds would share fewer checks. */
const ROUNDS_AT_ONCE = 2;

/** Beside a running round, another begins after this pause in the arrivals, so that a burst stays together. */
const QUIET_MS = 100;
const LONGEST_WAIT_MS = 1_000;

/** So many waiting items are a burst. A young round that is much smaller gives way to it, which saves a check. */
const BURST = 8;
const MUCH_SMALLER = 4;

interface Round<T> {
  readonly items: readonly T[];
  readonly firstArrival: number;
  readonly stop: AbortController;
}

/** Hands items to `run` in rounds. A round takes all items that wait. When none runs, it begins at once. */
export class Rounds<T> {
  readonly #clock: Clock;
  readonly #run: (items: readonly T[], givesWay: AbortSignal) => Promise<void>;
  readonly #running = new Set<Round<T>>();
  #waiting: T[] = [];
  #firstArrival = 0;
  #lastArrival = 0;
  #timer: AbortController | undefined;

  /** @param run Must not reject. If its signal aborts, its items come again in a later round. */
  constructor(clock: Clock, run: (items: readonly T[], givesWay: AbortSignal) => Promise<void>) {
    this.#clock = clock;
    this.#run = run;
  }

  add(item: T): void {
    this.#lastArrival = this.#clock.now();
    if (this.#waiting.push(item) === 1) this.#firstArrival = this.#lastArrival;
    for (const round of this.#running) if (this.#givesWay(round)) this.#takeBack(round);
    this.#begin();
  }

  #givesWay({ items, firstArrival }: Round<T>): boolean {
    const isYoung = this.#lastArrival - firstArrival < LONGEST_WAIT_MS;
    return isYoung && this.#waiting.length >= Math.max(BURST, MUCH_SMALLER * items.length);
  }

  #takeBack(round: Round<T>): void {
    this.#running.delete(round);
    this.#waiting.unshift(...round.items);
    this.#firstArrival = Math.min(this.#firstArrival, round.firstArrival);
    round.stop.abort(NOT_NEEDED);
  }

  #begin(): void {
    this.#timer?.abort(NOT_NEEDED);
    if (this.#waiting.length === 0 || this.#running.size >= ROUNDS_AT_ONCE) return;
    const wait =
      Math.min(this.#lastArrival + QUIET_MS, this.#firstArrival + LONGEST_WAIT_MS) - this.#clock.now();
    if ((this.#running.size > 0 || this.#waiting.length >= BURST) && wait > 0) {
      this.#timer = new AbortController();
      this.#clock.sleep(wait, this.#timer.signal).then(
        () => this.#begin(),
        () => {},
      );
      return;
    }
    const items = this.#waiting.splice(0);
    const round = { items, firstArrival: this.#firstArrival, stop: new AbortController() };
    this.#running.add(round);
    void this.#run(items, round.stop.signal).finally(() => {
      this.#running.delete(round);
      this.#begin();
    });
  }
}
