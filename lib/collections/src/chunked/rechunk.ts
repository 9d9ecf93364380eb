import type { Splice } from '../arrays.ts';
import type { Sequence } from './chunked-list.ts';

/** The cached result for a run of consecutive list items. */
export interface Chunk<V> {
  readonly count: number;
  /** True if the chunk ends at a boundary chosen by `Chunking.ends`; false if the list just ran out. */
  readonly isClosed: boolean;
  readonly value: V;
}

export interface Chunking<T, V> {
  /** Whether an item ends a chunk. Its position must not matter, so that a change leaves the other chunks as they are. */
  ends(item: T): boolean;
  build(items: readonly T[]): V;
}

/** True for about one in `count` keys, by hash. Used to choose chunk boundaries. */
export function isOneIn(count: number, key: string): boolean {
  let hash = 0;
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x9e3779b1);
  return (hash >>> 0) * count < 2 ** 32;
}

/**
 * Splits `items` into chunks and builds only the chunks that `edits` touched. The result equals that of a build from scratch.
 *
 * @param known The chunks of the list before the edits.
 */
export function rechunk<T, V>(
  known: readonly Chunk<V>[],
  edits: readonly Splice<unknown>[],
  items: Sequence<T>,
  chunking: Chunking<T, V>,
): readonly Chunk<V>[] {
  if (edits.length === 0) return known;
  const chunks: Chunk<V>[] = [];
  let done = 0;
  const cutUntil = (end: number): void => {
    while (done < end) {
      const from = done;
      let isClosed = false;
      while (done < items.length && !isClosed) isClosed = chunking.ends(items.at(done++)!);
      chunks.push({ count: done - from, isClosed, value: chunking.build(items.slice(from, done)) });
    }
  };
  let [end, shift, passed] = [0, 0, 0];
  for (const chunk of known) {
    const start = end;
    end += chunk.count;
    let edit = edits[passed];
    for (; edit !== undefined && edit.at + edit.removed.length <= start; edit = edits[++passed])
      shift += edit.added.length - edit.removed.length;
    if (edit !== undefined && (edit.at < end || !chunk.isClosed)) continue;
    cutUntil(start + shift);
    if (done > start + shift) continue;
    chunks.push(chunk);
    done += chunk.count;
  }
  cutUntil(items.length);
  return chunks;
}
