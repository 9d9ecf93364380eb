import type { Subscriber } from './shared-watch.ts';

/** Begins a subscription and returns a function that ends it. */
export type Subscribe = (subscriber: Subscriber) => () => void;

/** One subscription. It may be cancelled before `subscribe` has returned its unsubscribe function. */
class Turn {
  #end: (() => void) | undefined;
  #isOver = false;

  begin(subscribe: Subscribe, subscriber: Subscriber): void {
    this.#end = subscribe(subscriber);
    if (this.#isOver) this.#end();
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  end(): void {
    this.#isOver = true;
    this.#end?.();
  }
}

/**
 * Replaces the subscription of one subscriber without a gap: the current one continues until its successor has synced.
 * A successor is never abandoned for a newer one, or frequent changes could keep any from syncing.
 */
export class Succession {
  readonly #subscriber: Subscriber;
  #current: Turn | undefined;
  #successor: Turn | undefined;
  /** The next subscription to start once the pending one has synced. Only the latest request is kept. */
  #wanted: Subscribe | undefined;

  constructor(subscriber: Subscriber) {
    this.#subscriber = subscriber;
  }

  next(subscribe: Subscribe): void {
    if (this.#successor === undefined) this.#begin(subscribe);
    else this.#wanted = subscribe;
  }

  stop(): void {
    this.#wanted = undefined;
    this.#successor?.end();
    this.#current?.end();
    this.#successor = undefined;
    this.#current = undefined;
  }

  #begin(subscribe: Subscribe): void {
    const turn = new Turn();
    this.#successor = turn;
    turn.begin(subscribe, {
      replace: (objects) => {
        if (turn.isOver) return;
        // Deliver the objects before ending the old subscription: if the subscriber throws, the old one continues and the new one retries.
        this.#subscriber.replace(objects);
        if (turn === this.#successor) this.#takeOver(turn);
      },
      apply: (changes) => {
        if (!turn.isOver) this.#subscriber.apply(changes);
      },
    });
  }

  #takeOver(turn: Turn): void {
    this.#current?.end();
    this.#current = turn;
    this.#successor = undefined;
    const wanted = this.#wanted;
    this.#wanted = undefined;
    if (wanted !== undefined) this.#begin(wanted);
  }
}
