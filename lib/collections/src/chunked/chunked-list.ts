import { flattened, NONE, partitionPoint, replaced, type Chunks, type Splice } from '../arrays.ts';

export type Sequence<T> = readonly T[] | ChunkedList<T>;

/** An edit copies about this many items, and the array of chunks. */
const LONGEST_CHUNK = 128;

/** An immutable list. An edited copy shares its unchanged chunks with the original. */
export class ChunkedList<T> {
  static readonly empty: ChunkedList<never> = new ChunkedList(NONE);

  readonly chunks: Chunks<T>;
  readonly length: number;
  /** The index after the last item of each chunk. */
  readonly #ends: readonly number[];
  #array: readonly T[] | undefined;

  constructor(chunks: Chunks<T>, ends = endsOf(chunks)) {
    this.chunks = chunks;
    this.#ends = ends;
    this.length = ends.at(-1) ?? 0;
  }

  /**
   * Wraps an array as one chunk. A frozen array is copied: in V8, a loop that has once read a frozen array becomes five times slower for
   * all arrays.
   */
  static of<T>(list: Sequence<T>): ChunkedList<T> {
    if (list instanceof ChunkedList) return list;
    return new ChunkedList([Object.isExtensible(list) ? list : [...list]]);
  }

  at(index: number): T | undefined {
    const chunk = this.chunkAt(index);
    return this.chunks[chunk]?.[index - this.startOf(chunk)];
  }

  indexOf(item: T, from = 0): number {
    for (let chunk = this.chunkAt(from); chunk < this.chunks.length; chunk++) {
      const start = this.startOf(chunk);
      const found = this.chunks[chunk]!.indexOf(item, Math.max(0, from - start));
      if (found !== -1) return start + found;
    }
    return -1;
  }

  /** A new array without holes. */
  slice(from: number, to: number): readonly T[] {
    return [...flattened(this.#range(from, to))];
  }

  /** The first call concatenates the chunks in O(n); the array is cached. */
  toArray(): readonly T[] {
    return (this.#array ??= this.chunks.length === 1 ? this.chunks[0]! : flattened(this.chunks));
  }

  /** Applies splices, which are in order, to a copy. Returns this list if there are none. */
  spliced(edits: readonly Splice<T>[]): ChunkedList<T> {
    if (edits.length === 0) return this;
    const edited = edits.length === 1 ? this.#withinChunk(edits[0]!) : undefined;
    if (edited) return edited;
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

  /** Replaces whole chunks without reading the others. @param chunks All chunks of the result, if the caller has them. */
  withChunks(
    { at, removed, added }: Splice<readonly T[]>,
    chunks: Chunks<T> = replaced(this.chunks, at, removed.length, added),
  ): ChunkedList<T> {
    let end = this.startOf(at);
    const ends = replaced(
      this.#ends,
      at,
      removed.length,
      added.map(({ length }) => (end += length)),
    );
    const growth = end - this.startOf(at + removed.length);
    if (growth !== 0) for (let next = at + added.length; next < ends.length; next++) ends[next]! += growth;
    return new ChunkedList(chunks, ends);
  }

  /** Binary search in a sorted list: the index of the first item that is not below the wanted one. */
  partitionPoint(isBelow: (item: T) => boolean): number {
    const { chunks } = this;
    const chunk = partitionPoint(this.#ends, (end, index) => {
      const items = chunks[index]!;
      // An empty chunk stands where the item before it does.
      return end === 0 || isBelow(items.length > 0 ? items[items.length - 1]! : this.at(end - 1)!);
    });
    return this.startOf(chunk) + partitionPoint(chunks[chunk] ?? NONE, isBelow);
  }

  /** Counts the identical items from `at` in this list and from `to` in the other. Shared chunks are not read. */
  identicalRun(at: number, other: ChunkedList<T>, to: number): number {
    let run = 0;
    while (at + run < this.length && to + run < other.length) {
      const own = this.chunkAt(at + run);
      const others = other.chunkAt(to + run);
      const length = identicalItems(
        this.chunks[own]!,
        at + run - this.startOf(own),
        other.chunks[others]!,
        to + run - other.startOf(others),
      );
      if (length === 0) break;
      run += length;
    }
    return run;
  }

  /** The usual edit, which changes one chunk. Undefined if chunks must be split or joined. */
  #withinChunk({ at, removed, added }: Splice<T>): ChunkedList<T> | undefined {
    const index = Math.min(this.chunkAt(at), this.chunks.length - 1);
    const chunk = this.chunks[index];
    if (chunk === undefined || at + removed.length > this.#ends[index]!) return undefined;
    const length = chunk.length - removed.length + added.length;
    const fits = (other: readonly T[] | undefined): boolean =>
      other !== undefined && other.length + length <= LONGEST_CHUNK;
    if (
      length === 0 ||
      length > LONGEST_CHUNK ||
      fits(this.chunks[index - 1]) ||
      fits(this.chunks[index + 1])
    )
      return undefined;
    const items = replaced(chunk, at - this.startOf(index), removed.length, added);
    return this.withChunks({ at: index, removed: [chunk], added: [items] });
  }

  /** The items between two indexes: whole chunks, and copied parts of the first and the last one. */
  #range(from: number, to: number): readonly (readonly T[])[] {
    if (from >= to) return [];
    const first = this.chunkAt(from);
    return this.chunks.slice(first, this.chunkAt(to - 1) + 1).map((chunk, index) => {
      const start = this.startOf(first + index);
      const isWhole = from <= start && start + chunk.length <= to;
      return isWhole ? chunk : chunk.slice(Math.max(0, from - start), to - start);
    });
  }

  /** The index of the first item of a chunk; the length for the count of chunks. */
  startOf(chunk: number): number {
    return chunk === 0 ? 0 : this.#ends[chunk - 1]!;
  }

  /** The number of the chunk with this item; the count of chunks for an index beyond the end. */
  chunkAt(index: number): number {
    let low = 0;
    for (let high = this.#ends.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (this.#ends[middle]! <= index) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function endsOf(chunks: Chunks<unknown>): readonly number[] {
  let end = 0;
  return chunks.map(({ length }) => (end += length));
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

export function arrayOf<T>(list: Sequence<T>): readonly T[] {
  return list instanceof ChunkedList ? list.toArray() : list;
}

/** `concatenated` copies lists of at most this average length into one array, because they are not worth a chunk each. */
const SHORTEST_SHARED = 16;

/** Joins lists. Long ones are shared with the result, short ones are copied. */
export function concatenated<T>(lists: readonly Sequence<T>[]): Sequence<T> {
  if (lists.length === 1) return lists[0]!;
  if (lists.reduce((sum, { length }) => sum + length, 0) <= lists.length * SHORTEST_SHARED)
    return flattened(lists.map(arrayOf));
  return new ChunkedList(
    flattened(lists.map((list) => (list instanceof ChunkedList ? list.chunks : [list]))),
  );
}
