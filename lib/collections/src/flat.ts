import { sameItems } from './same-items.ts';
import { difference, finder, joined, NONE, orBefore, removedOf, replaced, type Chunks } from './chunks.ts';

/** A list both as an array and as chunks. */
export interface Flat<T> {
  readonly items: readonly T[];
  readonly chunks: Chunks<T>;
  /** The length of each chunk. Reading it from the chunk would cost a miss in the processor's cache. */
  readonly lengths: readonly number[];
}

export const EMPTY: Flat<never> = { items: NONE, chunks: NONE, lengths: NONE };

const [SHORTEST, USUAL, LONGEST_MEAN] = [8, 32, 128];
const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
const lengthsOf = (chunks: Chunks<unknown>): number[] => chunks.map(({ length }) => length);

/**
 * Remembers the chunks of each array that `ofChunks` built, so that a `List` that gets the array as input need not compare its items.
 * The values omit the array itself: a WeakMap key that its own value refers to is freed only by a full garbage collection.
 */
const made = new WeakMap<readonly unknown[], Omit<Flat<unknown>, 'items'>>();

/** Whether the chunks are short enough on average to be reused. An edit reprocesses a whole chunk, so long ones are split first. */
export function areShort(chunks: Chunks<unknown>): boolean {
  return sum(lengthsOf(chunks)) <= chunks.length * LONGEST_MEAN;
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
  if (chunks === before.chunks) return before;
  const range = difference(before.chunks, chunks);
  const [start, count] = [sum(before.lengths.slice(0, range.start)), sum(removedOf(before.lengths, range))];
  const added = joined(range.added);
  const isSame = added.length === count && sameItems(added, before.items.slice(start, start + count));
  const items = isSame ? before.items : orBefore(replaced(before.items, start, count, added));
  const lengths = replaced(before.lengths, range.start, range.removed.length, lengthsOf(range.added));
  if (items.length <= chunks.length * LONGEST_MEAN) made.set(items, { chunks, lengths });
  return { items, chunks, lengths };
}

/** Splits an array into chunks, reusing the unchanged chunks of `before`. */
export function ofArray<T>(array: readonly T[], before: Flat<T>): Flat<T> {
  if (array.length === 0) return EMPTY;
  if (made.has(array)) return { items: array, ...made.get(array) } as Flat<T>;
  // Copy the array: the caller may mutate it later, or may have frozen it, which makes V8 slow.
  const items = [...array];
  const { start, removed, added } = difference(before.items, items);
  if (removed.length + added.length === 0) return before;
  // Find the chunks to rebuild (`first` to `last`) and the range of items that they cover (`from` to `to`).
  const { lengths } = before;
  let [first, from] = [0, 0];
  while (first < lengths.length - 1 && from + lengths[first]! <= start) from += lengths[first++]!;
  let [last, to] = [first, from];
  const growth = added.length - removed.length;
  while (last < lengths.length && (to <= start + removed.length || to + growth - from < SHORTEST))
    to += lengths[last++]!;
  const chunks = cut(items.slice(from, to + growth), before.chunks.slice(first, last));
  return {
    items,
    chunks: replaced(before.chunks, first, last - first, chunks),
    lengths: replaced(lengths, first, last - first, lengthsOf(chunks)),
  };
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
