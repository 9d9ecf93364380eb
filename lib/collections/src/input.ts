import { isDeepStrictEqual } from 'node:util';
import type { KubeObject, StoreView, WatchView } from '@haptic/core/contract';
import { flatText } from './flat-text.ts';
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
    if (!isDeepStrictEqual(state, this.#state)) this.set(state);
  }
}

/** Identifies a Kubernetes object in `Input.ask` and `Input.set`, so that its change reruns only the callbacks that read it. */
export function objectKey(namespace: string | undefined, name: string): string {
  return flatText(namespace ?? '', '/', name);
}

/** The keys of the objects that differ between two states of a watch. Undefined: all may differ. */
export function changedKeys(
  now: WatchView | undefined,
  before: WatchView | undefined,
  keyOf = ({ metadata }: KubeObject): string => objectKey(metadata.namespace, metadata.name),
): readonly string[] | undefined {
  return now === before ? [] : before && now?.changedSince?.(before)?.map(keyOf);
}

/** Wraps a watch so that `List` callbacks can look up objects by name, and run again when those objects change. */
export class WatchInput {
  readonly #watch = new Input<WatchView | undefined>();

  set(watch: WatchView | undefined): void {
    this.#watch.set(watch, changedKeys(watch, this.#watch.value));
  }

  get(namespace: string, name: string): KubeObject | undefined {
    return this.#watch.ask((watch) => watch?.get(namespace, name), objectKey(namespace, name));
  }
}

/** Undefined if the configuration has no such watch. */
export function optionalWatch(view: StoreView, name: string): WatchView | undefined {
  return view.watches.includes(name) ? view.watch(name) : undefined;
}
