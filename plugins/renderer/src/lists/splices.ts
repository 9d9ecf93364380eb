/** One place where two lists differ. */
export interface Splice<T> {
  /** Index in the earlier list. */
  readonly at: number;
  readonly removed: readonly T[];
  readonly added: readonly T[];
}

/** Recognises equal items that are not identical objects. Equal items have equal keys. */
export interface Equality<T> {
  readonly keyOf: (item: T) => unknown;
  readonly same: (a: T, b: T) => boolean;
}

const IDENTITY: Equality<unknown> = { keyOf: (item) => item, same: Object.is };

/** Counts identical items from these indexes on. `Object.is` is faster than `===`, which dereferences the objects in V8. */
function identicalRun<T>(before: readonly T[], at: number, next: readonly T[], to: number): number {
  const most = Math.min(before.length - at, next.length - to);
  let length = 0;
  while (length < most && Object.is(before[at + length], next[to + length])) length++;
  return length;
}

/** The nearest indexes at which both lists have equal items; their ends if there are none. */
function nextMatch<T>(
  before: readonly T[],
  at: number,
  next: readonly T[],
  to: number,
  { keyOf, same }: Equality<T>,
): readonly [number, number] {
  if (at === before.length || to === next.length) return [before.length, next.length];
  const inBefore = new Map<unknown, number>();
  const inNext = new Map<unknown, number>();
  for (let i = at, j = to; i < before.length || j < next.length; i++, j++) {
    if (i < before.length) {
      const key = keyOf(before[i]!);
      const found = inNext.get(key);
      if (found !== undefined && same(before[i]!, next[found]!)) return [i, found];
      if (j < next.length) inBefore.set(key, i);
    }
    if (j < next.length) {
      const key = keyOf(next[j]!);
      const found = inBefore.get(key);
      if (found !== undefined && same(before[found]!, next[j]!)) return [found, j];
      if (i < before.length) inNext.set(key, j);
    }
  }
  return [before.length, next.length];
}

/** The differences of two lists, in order. An identical item costs one comparison of pointers. A moved item is removed and added. */
export function splices<T>(
  before: readonly T[],
  next: readonly T[],
  equality: Equality<T> = IDENTITY,
): readonly Splice<T>[] {
  const found: Splice<T>[] = [];
  if (before === next) return found;
  // Copy frozen arrays: once V8 has seen one in `identicalRun`, that loop is five times slower for all arrays.
  if (!Object.isExtensible(before) || !Object.isExtensible(next))
    return splices([...before], [...next], equality);
  for (let at = 0, to = 0; at < before.length || to < next.length; at++, to++) {
    const run = identicalRun(before, at, next, to);
    at += run;
    to += run;
    if (at === before.length && to === next.length) break;
    if (at < before.length && to < next.length && equality.same(before[at]!, next[to]!)) continue;
    const [end, nextEnd] = nextMatch(before, at, next, to, equality);
    found.push({ at, removed: before.slice(at, end), added: next.slice(to, nextEnd) });
    at = end;
    to = nextEnd;
  }
  return found;
}

/** Items that left a list and items that entered it, each in the order of the list. */
export type Changes<T> = Pick<Splice<T>, 'removed' | 'added'>;

export function changesIn<T>(all: readonly Changes<T>[]): Changes<T> {
  return { removed: joined(all.map(({ removed }) => removed)), added: joined(all.map(({ added }) => added)) };
}

export function mapChanges<T, U>({ removed, added }: Changes<T>, map: (item: T) => U): Changes<U> {
  return { removed: removed.map(map), added: added.map(map) };
}

/** Limit for spread arguments in one call, to avoid a stack overflow. */
const MOST_ARGUMENTS = 2_000;

/** Like `flat`, which is many times slower for long lists. A single list is not copied. */
export function joined<T>(lists: readonly (readonly T[])[]): readonly T[] {
  if (lists.length === 1) return lists[0]!;
  return lists.length > MOST_ARGUMENTS ? lists.flat() : ([] as T[]).concat(...lists);
}

/** Applies splices to a copy of the list. Returns the list itself if there are none. */
export function spliced<T>(list: readonly T[], all: readonly Splice<T>[]): readonly T[] {
  const [only] = all;
  if (only === undefined) return list;
  if (all.length === 1 && only.added.length < MOST_ARGUMENTS)
    return list.toSpliced(only.at, only.removed.length, ...only.added);
  const parts: (readonly T[])[] = [];
  let from = 0;
  for (const { at, removed, added } of all) {
    parts.push(list.slice(from, at), added);
    from = at + removed.length;
  }
  return joined([...parts, list.slice(from)]);
}

/** Translates splices of a list into splices of its mapped counterpart. Only added items are mapped. */
export function mapSplices<T, U>(
  all: readonly Splice<T>[],
  results: readonly U[],
  build: (item: T) => U,
): readonly Splice<U>[] {
  return all.map(({ at, removed, added }) => ({
    at,
    removed: results.slice(at, at + removed.length),
    added: added.map((item) => build(item)),
  }));
}
