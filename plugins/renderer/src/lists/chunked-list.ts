/** One place where two lists differ. */
export interface Splice<T> {
  /** Index in the earlier list. */
  readonly at: number;
  readonly removed: readonly T[];
  readonly added: readonly T[];
}

export type List<T> = readonly T[] | ChunkedList<T>;

/** An edit copies about this many items, and the array of chunks. */
const LONGEST_CHUNK = 128;

/** An immutable list. An edited copy shares its unchanged chunks with the original. */
export class ChunkedList<T> {
  static readonly empty: ChunkedList<never> = new ChunkedList([]);

  readonly chunks: readonly (readonly T[])[];
  readonly length: number;
  /** The index after the last item of each chunk. */
  readonly #ends: readonly number[];
  #array: readonly T[] | undefined;

  constructor(chunks: readonly (readonly T[])[]) {
    let length = 0;
    this.chunks = chunks;
    this.#ends = chunks.map((chunk) => (length += chunk.length));
    this.length = length;
  }

  /**
   * Wraps an array as one chunk. A frozen array is copied: in V8, a loop that has once read a frozen array becomes five times slower for
   * all arrays.
   */
  static of<T>(list: List<T>): ChunkedList<T> {
    if (list instanceof ChunkedList) return list;
    return new ChunkedList([Object.isExtensible(list) ? list : [...list]]);
  }

  at(index: number): T | undefined {
    const chunk = this.#chunkAt(index);
    return this.chunks[chunk]?.[index - this.#startOf(chunk)];
  }

  indexOf(item: T, from = 0): number {
    for (let chunk = this.#chunkAt(from); chunk < this.chunks.length; chunk++) {
      const start = this.#startOf(chunk);
      const found = this.chunks[chunk]!.indexOf(item, Math.max(0, from - start));
      if (found !== -1) return start + found;
    }
    return -1;
  }

  /** A new array without holes. */
  slice(from: number, to: number): readonly T[] {
    return [...joined(this.#range(from, to))];
  }

  /** The first call concatenates the chunks in O(n); the array is cached. */
  toArray(): readonly T[] {
    return (this.#array ??= joined(this.chunks));
  }

  /** Applies splices, which are in order, to a copy. Returns this list if there are none. */
  spliced(edits: readonly Splice<T>[]): ChunkedList<T> {
    if (edits.length === 0) return this;
    const chunks: (readonly T[])[] = [];
    let from = 0;
    for (const { at, removed, added } of edits) {
      for (const part of this.#range(from, at)) append(chunks, part);
      append(chunks, added);
      from = at + removed.length;
    }
    for (const part of this.#range(from, this.length)) append(chunks, part);
    return new ChunkedList(chunks);
  }

  /** Counts the identical items from `at` in this list and from `to` in the other. Shared chunks are not read. */
  identicalRun(at: number, other: ChunkedList<T>, to: number): number {
    let run = 0;
    while (at + run < this.length && to + run < other.length) {
      const own = this.#chunkAt(at + run);
      const others = other.#chunkAt(to + run);
      const length = identicalItems(
        this.chunks[own]!,
        at + run - this.#startOf(own),
        other.chunks[others]!,
        to + run - other.#startOf(others),
      );
      if (length === 0) break;
      run += length;
    }
    return run;
  }

  /** The items between two indexes: whole chunks, and copied parts of the first and the last one. */
  #range(from: number, to: number): readonly (readonly T[])[] {
    if (from >= to) return [];
    const first = this.#chunkAt(from);
    return this.chunks.slice(first, this.#chunkAt(to - 1) + 1).map((chunk, index) => {
      const start = this.#startOf(first + index);
      const isWhole = from <= start && start + chunk.length <= to;
      return isWhole ? chunk : chunk.slice(Math.max(0, from - start), to - start);
    });
  }

  #startOf(chunk: number): number {
    return chunk === 0 ? 0 : this.#ends[chunk - 1]!;
  }

  /** The number of the chunk with this item; the count of chunks for an index beyond the end. */
  #chunkAt(index: number): number {
    let low = 0;
    for (let high = this.#ends.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (this.#ends[middle]! <= index) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** `Object.is` is faster than `===`, which dereferences the objects in V8. */
function identicalItems<T>(before: readonly T[], at: number, next: readonly T[], to: number): number {
  const most = Math.min(before.length - at, next.length - to);
  let length = before === next && at === to ? most : 0;
  while (length < most && Object.is(before[at + length], next[to + length])) length++;
  return length;
}

/** Joins neighbours that fit into one chunk, so that chunks are at least half full on average. */
function append<T>(chunks: (readonly T[])[], items: readonly T[]): void {
  if (items.length === 0) return;
  const last = chunks.at(-1);
  if (last && last.length + items.length <= LONGEST_CHUNK) chunks[chunks.length - 1] = last.concat(items);
  else if (items.length <= LONGEST_CHUNK) chunks.push(items);
  else
    for (let at = 0; at < items.length; at += LONGEST_CHUNK) chunks.push(items.slice(at, at + LONGEST_CHUNK));
}

/** Limit for spread arguments in one call, to avoid a stack overflow. */
export const MOST_ARGUMENTS = 2_000;

/** Like `flat`, which is many times slower for long lists. A single list is not copied. */
export function joined<T>(lists: readonly (readonly T[])[]): readonly T[] {
  if (lists.length === 1) return lists[0]!;
  return lists.length > MOST_ARGUMENTS ? lists.flat() : ([] as T[]).concat(...lists);
}

export function arrayOf<T>(list: List<T>): readonly T[] {
  return list instanceof ChunkedList ? list.toArray() : list;
}

/** `concatenated` copies lists of at most this average length into one array, because they are not worth a chunk each. */
const SHORTEST_SHARED = 16;

/** Joins lists. Long ones are shared with the result, short ones are copied. */
export function concatenated<T>(lists: readonly List<T>[]): List<T> {
  if (lists.length === 1) return lists[0]!;
  if (lists.reduce((sum, { length }) => sum + length, 0) <= lists.length * SHORTEST_SHARED)
    return joined(lists.map(arrayOf));
  return new ChunkedList(joined(lists.map((list) => (list instanceof ChunkedList ? list.chunks : [list]))));
}
