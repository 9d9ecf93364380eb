import type { KubeObject, StoreView, WatchView } from '../contract/index.ts';
import { Snapshot } from './snapshot.ts';
import type { WatchTable } from './watch-table.ts';

/** The view for renders and validators. It records their lookups, so that a change of other objects needs no render. */
export function recordingView(view: StoreView): StoreView {
  if (!(view instanceof Snapshot)) return view;
  const { revision, store, watches } = view;
  const watch = (name: string): WatchView => recordingWatch(view.watch(name));
  return (view.cache.recording ??= Object.freeze({ revision, store, watches, watch }));
}

/** Whether a render or a validator has looked for the object in this watch. */
export function wasLookedUp(view: StoreView, watch: string, object: KubeObject): boolean {
  return view instanceof Snapshot && view.watch(watch).lookups.find(object);
}

function recordingWatch(table: WatchTable): WatchView {
  return (table.recording ??= new RecordingWatch(table));
}

class RecordingWatch implements WatchView {
  readonly served: boolean;
  readonly #table: WatchTable;

  constructor(table: WatchTable) {
    this.served = table.served;
    this.#table = table;
  }

  list(): readonly KubeObject[] {
    this.#table.lookups.addList();
    return this.#table.list();
  }

  peek(): readonly KubeObject[] {
    return this.#table.list();
  }

  get(namespace: string, name: string): KubeObject | undefined {
    this.#table.lookups.addName(namespace, name);
    return this.#table.get(namespace, name);
  }

  by(index: string, ...keys: readonly string[]): readonly KubeObject[] {
    const found = this.#table.by(index, ...keys);
    this.#table.lookups.addKeys(index, keys);
    return found;
  }

  unavailable(): readonly KubeObject[] {
    const objects = this.#table.unavailable();
    for (const { metadata } of objects) this.#table.lookups.addName(metadata.namespace ?? '', metadata.name);
    return objects;
  }

  changedSince(other: WatchView): readonly KubeObject[] | undefined {
    return other instanceof RecordingWatch ? this.#table.changedSince(other.#table) : undefined;
  }
}
