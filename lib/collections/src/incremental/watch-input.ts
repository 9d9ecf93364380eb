import { flatText } from '../flat-text.ts';
import { Input } from './input.ts';

interface Named {
  readonly metadata: { readonly namespace?: string | undefined; readonly name: string };
}

/** What lists read of a `WatchView` of the core. */
interface Watch<O> {
  get(namespace: string, name: string): O | undefined;
  changedSince?(other: Watch<O>): readonly O[] | undefined;
}

/** Identifies a Kubernetes object in `Input.ask` and `Input.set`, so that its change reruns only the callbacks that read it. */
export function objectKey(namespace: string | undefined, name: string): string {
  return flatText(namespace ?? '', '/', name);
}

/** The keys of the objects that differ between two states of a watch. Undefined: all may differ. */
export function changedKeys<O extends Named>(
  now: Watch<O> | undefined,
  before: Watch<O> | undefined,
  keyOf = ({ metadata }: O): string => objectKey(metadata.namespace, metadata.name),
): readonly string[] | undefined {
  return now === before ? [] : before && now?.changedSince?.(before)?.map(keyOf);
}

/** Wraps a watch so that `List` callbacks can look up objects by name, and run again when those objects change. */
export class WatchInput<O extends Named> {
  readonly #watch = new Input<Watch<O> | undefined>();

  set(watch: Watch<O> | undefined): void {
    this.#watch.set(watch, changedKeys(watch, this.#watch.value));
  }

  get(namespace: string, name: string): O | undefined {
    return this.#watch.ask((watch) => watch?.get(namespace, name), objectKey(namespace, name));
  }
}

/** Undefined if the configuration has no such watch. */
export function optionalWatch<W>(
  view: { readonly watches: readonly string[]; watch(name: string): W },
  name: string,
): W | undefined {
  return view.watches.includes(name) ? view.watch(name) : undefined;
}
