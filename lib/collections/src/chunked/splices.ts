import { flattened, joined, replaced, type Splice } from '../arrays.ts';
import { ChunkedList, type Sequence } from './chunked-list.ts';

/** Recognises equal items that are not identical objects. Equal items have equal keys. */
export interface Equality<T> {
  readonly keyOf: (item: T) => unknown;
  readonly same: (a: T, b: T) => boolean;
}

const IDENTITY: Equality<unknown> = { keyOf: (item) => item, same: Object.is };

/** The nearest indexes at which both lists have equal items; their ends if there are none. */
function nextMatch<T>(
  before: ChunkedList<T>,
  at: number,
  next: ChunkedList<T>,
  to: number,
  { keyOf, same }: Equality<T>,
): readonly [number, number] {
  if (at === before.length || to === next.length) return [before.length, next.length];
  const inBefore = new Map<unknown, number>();
  const inNext = new Map<unknown, number>();
  for (let i = at, j = to; i < before.length || j < next.length; i++, j++) {
    if (i < before.length) {
      const key = keyOf(before.at(i)!);
      const found = inNext.get(key);
      if (found !== undefined && same(before.at(i)!, next.at(found)!)) return [i, found];
      if (j < next.length) inBefore.set(key, i);
    }
    if (j < next.length) {
      const key = keyOf(next.at(j)!);
      const found = inBefore.get(key);
      if (found !== undefined && same(before.at(found)!, next.at(j)!)) return [found, j];
      if (i < before.length) inNext.set(key, j);
    }
  }
  return [before.length, next.length];
}

/** The differences of two lists, in order. An identical item or chunk costs one comparison of pointers. A moved item is removed and added. */
export function splices<T>(
  earlier: Sequence<T>,
  later: Sequence<T>,
  equality: Equality<T> = IDENTITY,
): readonly Splice<T>[] {
  const found: Splice<T>[] = [];
  if (earlier === later) return found;
  const [before, next] = [ChunkedList.of(earlier), ChunkedList.of(later)];
  for (let at = 0, to = 0; at < before.length || to < next.length; at++, to++) {
    const run = before.identicalRun(at, next, to);
    at += run;
    to += run;
    if (at === before.length && to === next.length) break;
    if (at < before.length && to < next.length && equality.same(before.at(at)!, next.at(to)!)) continue;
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

/** Applies splices to a copy of the array. Returns the array itself if there are none. */
export function spliced<T>(list: readonly T[], all: readonly Splice<T>[]): readonly T[] {
  const [only] = all;
  if (only === undefined) return list;
  if (all.length === 1) return replaced(list, only.at, only.removed.length, only.added);
  const parts: (readonly T[])[] = [];
  let from = 0;
  for (const { at, removed, added } of all) {
    parts.push(list.slice(from, at), added);
    from = at + removed.length;
  }
  return flattened([...parts, list.slice(from)]);
}

/** Translates splices of a list into splices of its mapped counterpart. Only added items are mapped. */
export function mapSplices<T, U>(
  all: readonly Splice<T>[],
  results: Sequence<U>,
  build: (item: T) => U,
): readonly Splice<U>[] {
  return all.map(({ at, removed, added }) => ({
    at,
    removed: results.slice(at, at + removed.length),
    added: added.map((item) => build(item)),
  }));
}
