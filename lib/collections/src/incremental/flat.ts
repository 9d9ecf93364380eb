import { difference, finder, joined, NONE, orBefore, replaced, sameItems, type Chunks } from '../arrays.ts';
import { ChunkedList } from '../chunked/chunked-list.ts';

/** A list both as an array and as chunks. */
export interface Flat<T> {
  readonly items: readonly T[];
  readonly list: ChunkedList<T>;
}

export const EMPTY: Flat<never> = { items: NONE, list: ChunkedList.empty };

const [SHORTEST, USUAL, LONGEST_MEAN] = [8, 32, 128];

/**
 * Remembers the chunks of each array that `ofChunks` built, so that a `List` that gets the array as input need not compare its items.
 * The values omit the array itself: a WeakMap key that its own value refers to is freed only by a full garbage collection.
 */
const made = new WeakMap<readonly unknown[], ChunkedList<unknown>>();

/** Whether the chunks are short enough on average to be reused. An edit reprocesses a whole chunk, so long ones are split first. */
export function areShort(chunks: Chunks<unknown>): boolean {
  return chunks.reduce((sum, { length }) => sum + length, 0) <= chunks.length * LONGEST_MEAN;
}

export function hasItemsOf<T>(array: readonly T[], chunks: Chunks<T>): boolean {
  let at = 0;
  for (const chunk of chunks) {
    if (!isAt(chunk, array, at)) return false;
    at += chunk.length;
  }
  return at === array.length;
}

/** Flattens chunks into an array, reusing the array of `before` if the items are the same. */
export function ofChunks<T>(chunks: Chunks<T>, before: Flat<T>): Flat<T> {
  if (chunks === before.list.chunks) return before;
  const range = difference(before.list.chunks, chunks);
  const start = before.list.startOf(range.at);
  const count = before.list.startOf(range.at + range.removed.length) - start;
  const added = joined(range.added);
  const isSame = added.length === count && sameItems(added, before.items.slice(start, start + count));
  const items = isSame ? before.items : orBefore(replaced(before.items, start, count, added));
  const list = before.list.withChunks(range, chunks);
  if (items.length <= chunks.length * LONGEST_MEAN) made.set(items, list);
  return { items, list };
}

/** Splits an array into chunks, reusing the unchanged chunks of `before`. */
export function ofArray<T>(array: readonly T[], before: Flat<T>): Flat<T> {
  if (array.length === 0) return EMPTY;
  if (made.has(array)) return { items: array, list: made.get(array) as ChunkedList<T> };
  // Copy the array: the caller may mutate it later, or may have frozen it, which makes V8 slow.
  const items = [...array];
  const { at, removed, added } = difference(before.items, items);
  if (removed.length + added.length === 0) return before;
  // Find the chunks to rebuild (`first` to `last`) and the range of items that they cover (`from` to `to`).
  const { list } = before;
  const first = Math.max(0, Math.min(list.chunkAt(at), list.chunks.length - 1));
  const from = list.startOf(first);
  let [last, to] = [first, from];
  const growth = added.length - removed.length;
  while (last < list.chunks.length && (to <= at + removed.length || to + growth - from < SHORTEST))
    to = list.startOf(++last);
  const former = list.chunks.slice(first, last);
  const chunks = cut(items.slice(from, to + growth), former);
  return { items, list: list.withChunks({ at: first, removed: former, added: chunks }) };
}

/** Splits a list into chunks, reusing the chunks of `before` whose items are unchanged. */
function cut<T>(items: readonly T[], before: Chunks<T>): Chunks<T> {
  const chunks: (readonly T[])[] = [];
  const indexOf = finder(before.map((chunk) => chunk[0]));
  /** The items before this index are in `chunks`. */
  let done = 0;
  const cutUpTo = (end: number): void => {
    const size = Math.ceil((end - done) / Math.max(1, Math.round((end - done) / USUAL)));
    while (done < end) chunks.push(items.slice(done, (done = Math.min(done + size, end))));
  };
  for (let at = 0; at < items.length;) {
    const index = indexOf(items[at]);
    const known = index < 0 ? undefined : before[index];
    if (known !== undefined && fits(known, items, at)) {
      cutUpTo(at);
      chunks.push(known);
      done = at += known.length;
    } else at += at === done ? SHORTEST : 1;
  }
  cutUpTo(items.length);
  return chunks;
}

function fits<T>(chunk: readonly T[], items: readonly T[], start: number): boolean {
  const rest = items.length - start - chunk.length;
  return (rest === 0 || (rest > 0 && chunk.length >= SHORTEST)) && isAt(chunk, items, start);
}

function isAt<T>(chunk: readonly T[], items: readonly T[], start: number): boolean {
  for (let index = 0; index < chunk.length; index += 1)
    if (!Object.is(chunk[index], items[start + index])) return false;
  return true;
}
