import { orEqual } from '../caches/or-equal.ts';
import { changes, Source } from './reads.ts';

const whole = <S>(state: S): S => state;

/** A tracked value: `List` callbacks that read it run again when it changes. It must be set before the first read. */
export class Input<S> {
  #state!: S;
  readonly #source = new Source(() => this.#state);

  get value(): S {
    return this.ask(whole);
  }

  /**
   * Returns `question(state)`. The calling `List` callback runs again when that answer changes. With `key`, the question is not asked
   * again after a `set` that lists only other keys as changed.
   */
  ask<T>(question: (state: S) => T, key?: string): T {
    return this.#source.ask(question, key);
  }

  set(state: S, changedKeys?: readonly string[]): void {
    if (state === this.#state) return;
    this.#state = state;
    this.#source.announce(changedKeys);
    changes.count += 1;
  }

  /** Like `set`, but ignores a deeply equal value. For plain data that each render recreates. */
  setUnlessEqual(state: S): void {
    this.set(orEqual(state, this.#state));
  }
}
