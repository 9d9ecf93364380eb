import { sameItems } from './same-items.ts';

/** A list split into non-empty chunks. Successive versions of a list share their unchanged chunks. */
export type Chunks<T> = readonly (readonly T[])[];

export const NONE: readonly never[] = [];

/** The range in which two lists differ. */
export interface Difference<T> {
  readonly start: number;
  readonly removed: readonly T[];
  readonly added: readonly T[];
}

export function difference<T>(before: readonly T[], now: readonly T[]): Difference<T> {
  let [former, present] = [before.length, now.length];
  let start = before === now ? former : 0;
  while (start < former && start < present && Object.is(before[start], now[start])) start += 1;
  while (former > start && present > start && Object.is(before[former - 1], now[present - 1])) {
    former -= 1;
    present -= 1;
  }
  return { start, removed: before.slice(start, former), added: now.slice(start, present) };
}

/** Given a `list` that is parallel to the old list of a `Difference`, returns its items at the indexes of the removed ones. */
export function removedOf<T>(list: readonly T[], { start, removed }: Difference<unknown>): readonly T[] {
  return list.slice(start, start + removed.length);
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

/** Like `Array.flat`, but a hundred times faster. If only one list has items, it is returned without a copy. */
export function joined<T>(lists: readonly (readonly T[])[]): readonly T[] {
  if (lists.length === 1) return lists[0]!;
  const filled = lists.filter(({ length }) => length > 0);
  if (filled.length <= 1) return filled[0] ?? NONE;
  return filled.length > MOST_ARGUMENTS ? filled.flat() : ([] as T[]).concat(...filled);
}
