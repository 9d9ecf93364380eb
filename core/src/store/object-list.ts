import { changesIn, ChunkedList, compareText, flattened, splices } from '@haptic/collections';
import type { KubeObject } from '../contract/index.ts';

function compareTo({ metadata }: KubeObject, namespace: string, name: string): number {
  return compareText(metadata.namespace ?? '', namespace) || compareText(metadata.name, name);
}

/**
 * An immutable list of objects, ordered by namespace and name (code units). A changed copy shares its unchanged chunks with the
 * original, so that old snapshots take hardly any memory.
 */
export class ObjectList {
  static readonly empty = new ObjectList(ChunkedList.empty);

  readonly #list: ChunkedList<KubeObject>;
  #flat: readonly KubeObject[] | undefined;

  private constructor(list: ChunkedList<KubeObject>) {
    this.#list = list;
  }

  get size(): number {
    return this.#list.length;
  }

  get(namespace: string, name: string): KubeObject | undefined {
    return this.#namedAt(this.#placeOf(namespace, name), namespace, name);
  }

  /** Adds the object, or replaces the one with the same name. */
  with(object: KubeObject): ObjectList {
    return this.#edited(object.metadata.namespace ?? '', object.metadata.name, [object]);
  }

  without(namespace: string, name: string): ObjectList {
    return this.#edited(namespace, name, []);
  }

  /** Returns the same frozen array at every call. */
  toArray(): readonly KubeObject[] {
    return (this.#flat ??= Object.freeze(flattened(this.#list.chunks)));
  }

  /** The objects that only one of the two lists has. Shared chunks are not read. */
  difference(other: ObjectList): readonly [own: readonly KubeObject[], others: readonly KubeObject[]] {
    const { removed, added } = changesIn(splices(other.#list, this.#list));
    return [added, removed];
  }

  #edited(namespace: string, name: string, added: readonly KubeObject[]): ObjectList {
    const at = this.#placeOf(namespace, name);
    const present = this.#namedAt(at, namespace, name);
    if (present === undefined && added.length === 0) return this;
    return new ObjectList(this.#list.spliced([{ at, removed: present ? [present] : [], added }]));
  }

  #placeOf(namespace: string, name: string): number {
    return this.#list.partitionPoint((object) => compareTo(object, namespace, name) < 0);
  }

  #namedAt(index: number, namespace: string, name: string): KubeObject | undefined {
    const found = this.#list.at(index);
    return found !== undefined && compareTo(found, namespace, name) === 0 ? found : undefined;
  }
}
