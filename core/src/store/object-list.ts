import type { KubeObject } from '../contract/index.ts';
import { partitionPoint } from '../contract/partition-point.ts';

/** An `ObjectList` stores its objects in arrays (chunks) of at most this length, so that a change copies one chunk, not all objects. */
const CHUNK = 128;

function compareNames(aNamespace: string, aName: string, bNamespace: string, bName: string): number {
  if (aNamespace !== bNamespace) return aNamespace < bNamespace ? -1 : 1;
  if (aName !== bName) return aName < bName ? -1 : 1;
  return 0;
}

function compareTo(object: KubeObject, namespace: string, name: string): number {
  return compareNames(object.metadata.namespace ?? '', object.metadata.name, namespace, name);
}

type Chunk = readonly KubeObject[];

/** Index of the first item that is not below (namespace, name). */
function lowerBound(chunk: Chunk, namespace: string, name: string): number {
  return partitionPoint(chunk, (object) => compareTo(object, namespace, name) < 0);
}

/** The items of each list that the other one lacks. */
function unshared<T>(a: readonly T[], b: readonly T[]): readonly [T[], T[]] {
  let [head, tail] = [0, 0];
  const most = Math.min(a.length, b.length);
  while (head < most && Object.is(a[head], b[head])) head++;
  while (head + tail < most && Object.is(a[a.length - 1 - tail], b[b.length - 1 - tail])) tail++;
  const rest = new Set(b.slice(head, b.length - tail));
  return [a.slice(head, a.length - tail).filter((item) => !rest.delete(item)), [...rest]];
}

/**
 * An immutable list of objects, ordered by namespace and name (code units). A changed copy shares all chunks but one with the
 * original, so that old snapshots take hardly any memory.
 */
export class ObjectList {
  static readonly empty = new ObjectList([], 0);

  readonly size: number;
  readonly #chunks: readonly Chunk[];
  #flat: readonly KubeObject[] | undefined;

  private constructor(chunks: readonly Chunk[], size: number) {
    this.#chunks = chunks;
    this.size = size;
  }

  get(namespace: string, name: string): KubeObject | undefined {
    const chunk = this.#chunks[this.#chunkOf(namespace, name)];
    const found = chunk?.[lowerBound(chunk, namespace, name)];
    return found !== undefined && compareTo(found, namespace, name) === 0 ? found : undefined;
  }

  /** Adds the object, or replaces the one with the same name. */
  with(object: KubeObject): ObjectList {
    const { namespace = '', name } = object.metadata;
    const index = Math.min(this.#chunkOf(namespace, name), Math.max(0, this.#chunks.length - 1));
    const chunk = this.#chunks[index] ?? [];
    const at = lowerBound(chunk, namespace, name);
    const present = chunk[at];
    const replaces = present !== undefined && compareTo(present, namespace, name) === 0;
    const next = chunk.toSpliced(at, replaces ? 1 : 0, object);
    const parts = next.length > CHUNK ? [next.slice(0, CHUNK / 2), next.slice(CHUNK / 2)] : [next];
    return new ObjectList(this.#chunks.toSpliced(index, 1, ...parts), this.size + (replaces ? 0 : 1));
  }

  without(namespace: string, name: string): ObjectList {
    const index = this.#chunkOf(namespace, name);
    const chunk = this.#chunks[index];
    if (chunk === undefined || this.get(namespace, name) === undefined) return this;
    const rest = chunk.toSpliced(lowerBound(chunk, namespace, name), 1);
    return new ObjectList(this.#replaceSmaller(index, rest), this.size - 1);
  }

  /** Returns the same frozen array at every call. */
  toArray(): readonly KubeObject[] {
    this.#flat ??= Object.freeze(([] as KubeObject[]).concat(...this.#chunks));
    return this.#flat;
  }

  /** The objects that only one of the two lists has. Shared chunks are not read. */
  difference(other: ObjectList): readonly [own: Chunk, others: Chunk] {
    const [own, others] = unshared(this.#chunks, other.#chunks);
    return unshared(([] as Chunk).concat(...own), ([] as Chunk).concat(...others));
  }

  /** Index of the chunk for the name; the number of chunks if the name comes after all of them. */
  #chunkOf(namespace: string, name: string): number {
    return partitionPoint(this.#chunks, (chunk) => compareTo(chunk.at(-1)!, namespace, name) < 0);
  }

  /** Replaces a chunk that lost an object. Small neighbours are joined, so that deletions do not leave many tiny chunks. */
  #replaceSmaller(index: number, chunk: Chunk): readonly Chunk[] {
    const successor = this.#chunks[index + 1];
    if (chunk.length === 0) return this.#chunks.toSpliced(index, 1);
    if (successor !== undefined && chunk.length + successor.length <= CHUNK / 2) {
      return this.#chunks.toSpliced(index, 2, [...chunk, ...successor]);
    }
    return this.#chunks.toSpliced(index, 1, chunk);
  }
}
