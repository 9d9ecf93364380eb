import { parseFieldPath, readField, type KubeObject } from '../contract/index.ts';
import { ObjectList } from './object-list.ts';

/** Finds objects by a field. All snapshots of a watch share one index; a lookup first applies the changes since the snapshot last queried. */
export class FieldIndex {
  readonly #path: readonly string[];
  readonly #byKey = new Map<string, ObjectList>();
  #state = ObjectList.empty;

  constructor(path: string) {
    this.#path = parseFieldPath(path);
  }

  keyOf(object: KubeObject): string | undefined {
    const value = readField(object, this.#path);
    if (typeof value === 'string') return value;
    return typeof value === 'number' || typeof value === 'boolean' ? String(value) : undefined;
  }

  find(state: ObjectList, key: string): ObjectList {
    if (state !== this.#state) {
      const [added, removed] = state.difference(this.#state);
      for (const object of removed)
        this.#edit(object, (list) => list.without(object.metadata.namespace ?? '', object.metadata.name));
      for (const object of added) this.#edit(object, (list) => list.with(object));
      this.#state = state;
    }
    return this.#byKey.get(key) ?? ObjectList.empty;
  }

  #edit(object: KubeObject, change: (list: ObjectList) => ObjectList): void {
    const key = this.keyOf(object);
    if (key === undefined) return;
    const list = change(this.#byKey.get(key) ?? ObjectList.empty);
    if (list.size === 0) this.#byKey.delete(key);
    else this.#byKey.set(key, list);
  }
}
