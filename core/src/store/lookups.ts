import type { KubeObject, StoreChange } from '../contract/index.ts';

/** Most names and index keys to remember of the lookups that renders make in one watch. Beyond it, every change there triggers a render. */
const MOST_KEYS = 200_000;

/** The keys of an object in an index; undefined for a field that the object lacks. */
type KeysOf = (index: string, object: KubeObject) => readonly (string | undefined)[];

/**
 * The names and index keys that renders and validators have looked up in one watch, found or not. A change of any other
 * object cannot change their result. Keys are never forgotten, because a plugin may reuse the result of a lookup in any
 * later render.
 */
export class Lookups {
  readonly #keysOf: KeysOf;
  readonly #namesByNamespace = new Map<string, Set<string>>();
  readonly #keysByIndex = new Map<string, Set<string>>();
  #size = 0;
  #isListed = false;

  constructor(keysOf: KeysOf) {
    this.#keysOf = keysOf;
  }

  addList(): void {
    this.#isListed = true;
    this.#namesByNamespace.clear();
    this.#keysByIndex.clear();
  }

  addName(namespace: string, name: string): void {
    this.#add(this.#namesByNamespace, namespace, name);
  }

  addKeys(index: string, keys: readonly string[]): void {
    this.#add(this.#keysByIndex, index, keys.join('\0'));
  }

  /**
   * Whether no render or validator has looked up the changed object, so that the change needs no render. Always false for a watch without
   * any lookups: it may be declared only to trigger renders.
   */
  misses({ before, after }: StoreChange): boolean {
    return this.#size > 0 && ![before, after].some((object) => object !== undefined && this.find(object));
  }

  /** Whether a render or validator has asked for this object: by name, by an index key, or by listing the whole watch. */
  find(object: KubeObject): boolean {
    const { namespace = '', name } = object.metadata;
    if (this.#isListed || this.#namesByNamespace.get(namespace)?.has(name) === true) return true;
    return this.#keysByIndex
      .entries()
      .some(([index, keys]) => keys.has(this.#keysOf(index, object).join('\0')));
  }

  #add(groups: Map<string, Set<string>>, group: string, key: string): void {
    if (this.#isListed) return;
    const keys = groups.get(group) ?? new Set<string>();
    if (keys.has(key)) return;
    groups.set(group, keys.add(key));
    if (++this.#size > MOST_KEYS) this.addList();
  }
}
