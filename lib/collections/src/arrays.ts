/** A list split into non-empty chunks. Successive versions of a list share their unchanged chunks. */
export type Chunks<T> = readonly (readonly T[])[];

export const NONE: readonly never[] = [];

/** One place where two lists differ. */
export interface Splice<T> {
  /** Index in the earlier list. */
  readonly at: number;
  readonly removed: readonly T[];
  readonly added: readonly T[];
}

/** The one range in which two lists differ. */
export function difference<T>(before: readonly T[], now: readonly T[]): Splice<T> {
  let [former, present] = [before.length, now.length];
  let start = before === now ? former : 0;
  while (start < former && start < present && Object.is(before[start], now[start])) start += 1;
  while (former > start && present > start && Object.is(before[former - 1], now[present - 1])) {
    former -= 1;
    present -= 1;
  }
  return { at: start, removed: before.slice(start, former), added: now.slice(start, present) };
}

/** Given a `list` that is parallel to the old list of a `Splice`, returns its items at the indexes of the removed ones. */
export function removedOf<T>(list: readonly T[], { at, removed }: Splice<unknown>): readonly T[] {
  return list.slice(at, at + removed.length);
}

/** Limit for spread arguments in one call, to avoid a stack overflow. */
const MOST_ARGUMENTS = 10_000;

/** As `toSpliced`, for any number of items. */
export function replaced<T>(list: readonly T[], start: number, count: number, items: readonly T[]): T[] {
  if (items.length <= MOST_ARGUMENTS) return list.toSpliced(start, count, ...items);
  return list.slice(0, start).concat(items, list.slice(start + count));
}

/** After this many linear searches, building an index is cheaper. */
const MOST_SEARCHES = 64;

/** Returns a function like `indexOf`, which is fastest when it is asked for the items in their order. */
export function finder<T>(items: readonly T[]): (item: T) => number {
  let [next, searches] = [0, 0];
  let indexes: Map<T, number> | undefined;
  return (item) => {
    if (items.length === 0) return -1;
    if (next < items.length && Object.is(items[next], item)) return next++;
    if (searches++ === MOST_SEARCHES) indexes = new Map(items.map((one, index) => [one, index]));
    const found = indexes === undefined ? items.indexOf(item) : (indexes.get(item) ?? -1);
    if (found >= 0) next = found + 1;
    return found;
  };
}

/** Returns `before` if it has the same items as `items`, so that identity checks downstream see no change. */
export function orBefore<T>(items: readonly T[], before: readonly T[] = NONE): readonly T[] {
  if (items.length === 0) return NONE;
  return sameItems(items, before) ? before : items;
}

/** Like `Array.flat`, but a hundred times faster. */
export function flattened<T>(lists: readonly (readonly T[])[]): T[] {
  return lists.length > MOST_ARGUMENTS ? lists.flat() : ([] as T[]).concat(...lists);
}

/** Like `flattened`. If only one list has items, it is returned without a copy. */
export function joined<T>(lists: readonly (readonly T[])[]): readonly T[] {
  if (lists.length === 1) return lists[0]!;
  const filled = lists.filter(({ length }) => length > 0);
  if (filled.length <= 1) return filled[0] ?? NONE;
  return flattened(filled);
}

/** Whether two lists hold the same objects, by identity, in the same order. */
export function sameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  // `Object.is` is faster here: unlike with `===`, V8 does not dereference identical objects.
  for (let index = 0; index < a.length; index += 1) if (!Object.is(a[index], b[index])) return false;
  return true;
}

export function isSameAnswer(a: unknown, b: unknown): boolean {
  return a === b || (Array.isArray(a) && Array.isArray(b) && sameItems(a, b));
}

/** Binary search: the index of the first item of a sorted list that is not below the wanted one. */
export function partitionPoint<T>(items: readonly T[], isBelow: (item: T, index: number) => boolean): number {
  let low = 0;
  for (let high = items.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (isBelow(items[middle]!, middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Orders texts by their code units, which is the same in every locale. */
export function compareText(a: string, b: string): number {
  return a === b ? 0 : a < b ? -1 : 1;
}
