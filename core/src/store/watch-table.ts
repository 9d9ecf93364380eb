import {
  didYouMean,
  parseFieldPath,
  refOf,
  Refused,
  type KubeObject,
  type StoreChange,
  type WatchContent,
  type WatchView,
  withoutField,
} from '../contract/index.ts';
import { sameContent } from '../tools/same-content.ts';
import { FieldIndex } from './field-index.ts';
import { Lookups } from './lookups.ts';
import { ObjectList } from './object-list.ts';
import { deepFreeze } from '../tools/deep-freeze.ts';

export type WatchShape = Pick<WatchContent, 'indexBy' | 'ignoreFields'>;

interface Definition {
  readonly name: string;
  readonly ignore: readonly (readonly string[])[];
  readonly indexes: ReadonlyMap<string, FieldIndex>;
  readonly lookups: Lookups;
}

interface Contents {
  readonly objects: ObjectList;
  readonly unavailable: ObjectList;
}

/** The objects of one watch with their indexes. Immutable: a change returns a new table that shares unchanged parts. */
export class WatchTable implements WatchView {
  readonly served: boolean;
  /** True after the first list, or if the API server lacks the resource. */
  readonly synced: boolean;
  /** Caches the wrapper that records the lookups of renders in this table, because plugins compare watches by identity. */
  recording: WatchView | undefined;
  readonly #definition: Definition;
  readonly #objects: ObjectList;
  readonly #unavailable: ObjectList;

  private constructor(
    definition: Definition,
    { objects, unavailable }: Contents,
    state: { readonly served: boolean; readonly synced: boolean },
  ) {
    this.#definition = definition;
    this.#objects = objects;
    this.#unavailable = unavailable;
    this.served = state.served;
    this.synced = state.synced;
  }

  static empty(name: string, shape: WatchShape): WatchTable {
    const indexes = new Map(shape.indexBy.map((path) => [path, new FieldIndex(path)]));
    const lookups = new Lookups((index, object) =>
      (indexes.has(index) ? [index] : index.split(',')).map((path) => indexes.get(path)!.keyOf(object)),
    );
    const definition = { name, ignore: shape.ignoreFields.map(parseFieldPath), indexes, lookups };
    const contents = { objects: ObjectList.empty, unavailable: ObjectList.empty };
    return new WatchTable(definition, contents, { served: true, synced: false });
  }

  /** The lookups that renders have made in this watch. Shared by all its snapshots. */
  get lookups(): Lookups {
    return this.#definition.lookups;
  }

  list(): readonly KubeObject[] {
    return this.#objects.toArray();
  }

  get(namespace: string, name: string): KubeObject | undefined {
    return this.#objects.get(namespace, name);
  }

  by(index: string, ...keys: readonly string[]): readonly KubeObject[] {
    const paths = this.#paths(index);
    if (paths.length !== keys.length) {
      throw new Refused(
        `index "${index}" of watch "${this.#definition.name}" takes ${paths.length} key(s), got ${keys.length}`,
      );
    }
    const indexes = paths.map((path) => this.#definition.indexes.get(path)!);
    const found = indexes.map((one, at) => one.find(this.#objects, keys[at]!));
    if (found.length === 1) return found[0]!.toArray();
    const fewest = found.reduce((least, list) => (list.size < least.size ? list : least));
    const matches = (object: KubeObject): boolean =>
      indexes.every((one, at) => one.keyOf(object) === keys[at]);
    return fewest.toArray().every(matches) ? fewest.toArray() : fewest.toArray().filter(matches);
  }

  unavailable(): readonly KubeObject[] {
    return this.#unavailable.toArray();
  }

  changedSince(other: WatchView): readonly KubeObject[] | undefined {
    const isRelated = other instanceof WatchTable && other.#definition === this.#definition;
    return isRelated ? this.#objects.difference(other.#objects).flat() : undefined;
  }

  /** Adds or replaces an object. There is no change if the table has the same content already. */
  upsert(arriving: KubeObject): { readonly table: WatchTable; readonly change?: StoreChange } {
    const after = arrive(this.#definition.name, arriving, this.#definition.ignore);
    const before = this.get(after.metadata.namespace ?? '', after.metadata.name);
    if (before !== undefined && sameContent(before, after)) return { table: this };
    const object = refOf(after);
    const watch = this.#definition.name;
    const change: StoreChange =
      before === undefined
        ? { watch, type: 'added', object, after }
        : { watch, type: 'updated', object, before, after };
    return { table: this.#with(this.#objects.with(after), after), change };
  }

  remove(namespace: string, name: string): { readonly table: WatchTable; readonly change?: StoreChange } {
    const before = this.get(namespace, name);
    if (before === undefined) {
      return { table: this.#of({ unavailable: this.#unavailable.without(namespace, name) }) };
    }
    const change: StoreChange = {
      watch: this.#definition.name,
      type: 'deleted',
      object: refOf(before),
      before,
    };
    return { table: this.#with(this.#objects.without(namespace, name), before), change };
  }

  /** Replaces the object by an unavailable one, whose routes answer 503. */
  withUnavailable(object: KubeObject): WatchTable {
    const { namespace = '', name } = object.metadata;
    const { table } = this.remove(namespace, name);
    return table.#of({ unavailable: table.#unavailable.with(object) });
  }

  marked(state: { readonly served: boolean; readonly synced: boolean }): WatchTable {
    return this.#of({}, state);
  }

  #with(objects: ObjectList, { metadata: { namespace = '', name } }: KubeObject): WatchTable {
    return this.#of({ objects, unavailable: this.#unavailable.without(namespace, name) });
  }

  /** A table with these changes; the same table if nothing differs. */
  #of(
    changed: Partial<Contents>,
    state: { readonly served: boolean; readonly synced: boolean } = this,
  ): WatchTable {
    const { objects = this.#objects, unavailable = this.#unavailable } = changed;
    const isSame =
      objects === this.#objects &&
      unavailable === this.#unavailable &&
      state.served === this.served &&
      state.synced === this.synced;
    return isSame ? this : new WatchTable(this.#definition, { objects, unavailable }, state);
  }

  #paths(index: string): readonly string[] {
    const declared = this.#definition.indexes;
    if (declared.has(index)) return [index];
    const paths = index.split(',');
    const unknown = paths.find((path) => !declared.has(path));
    if (unknown === undefined) return paths;
    const known = declared.size === 0 ? 'it has none' : `it has ${[...declared.keys()].join(', ')}`;
    throw new Refused(
      `watch "${this.#definition.name}" has no index "${unknown}"; ${known}${didYouMean(unknown, declared.keys())}`,
    );
  }
}

/** Removed from stored objects: the API server changes this field at every write, so equal objects would count as changed. */
const MANAGED_FIELDS = ['metadata', 'managedFields'];

/**
 * Prepares an object for the store: removes ignored fields and freezes it.
 * @throws Refused for an object without a name, which could not be found again
 */
function arrive(watch: string, object: KubeObject, ignore: readonly (readonly string[])[]): KubeObject {
  const name: unknown = object.metadata?.name;
  if (typeof name !== 'string' || name === '') {
    throw new Refused(`an object of watch "${watch}" has no metadata.name`);
  }
  let kept = withoutField(object, MANAGED_FIELDS);
  for (const path of ignore) kept = withoutField(kept, path);
  return deepFreeze(kept);
}
