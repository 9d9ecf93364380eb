import { sameItems } from '../same-items.ts';

/** A list in pieces, none of them empty. Two states of a list share the pieces that did not change. */
export type Chunks<T> = readonly (readonly T[])[];

export const NONE: readonly never[] = [];

const [SHORTEST, LONGEST] = [16, 64];

/** Cuts a list into chunks, and takes those of `before` that it still holds. */
export function cut<T>(items: readonly T[], before: Chunks<T>): Chunks<T> {
  const chunks: (readonly T[])[] = [];
  const indexOf = finder(before.map((chunk) => chunk[0]));
  /** The items before this index are in `chunks`. */
  let done = 0;
  const cutUpTo = (end: number): void => {
    const size = Math.ceil((end - done) / Math.ceil((end - done) / LONGEST));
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
  if (rest < 0 || (rest > 0 && chunk.length < SHORTEST)) return false;
  for (let index = 0; index < chunk.length; index += 1)
    if (chunk[index] !== items[start + index]) return false;
  return true;
}

/** With more searches than this, an index is cheaper. */
const MOST_SEARCHES = 64;

/** Returns a function like `indexOf`, which is fastest when it is asked for the items in their order. */
export function finder<T>(items: readonly T[]): (item: T) => number {
  let [next, searches] = [0, 0];
  let indexes: Map<T, number> | undefined;
  return (item) => {
    if (items.length === 0) return -1;
    if (next < items.length && items[next] === item) return next++;
    if (searches++ === MOST_SEARCHES) indexes = new Map(items.map((one, index) => [one, index]));
    const found = indexes === undefined ? items.indexOf(item) : (indexes.get(item) ?? -1);
    if (found >= 0) next = found + 1;
    return found;
  };
}

/**
 * Matches the chunks of a list with what was made of its former chunks. `kept` has a place for each chunk, undefined for a new one.
 * Kept parts are in their former order.
 */
export function align<T, Part>(
  chunks: Chunks<T>,
  before: Chunks<T>,
  parts: readonly Part[],
): { readonly kept: readonly (Part | undefined)[]; readonly gone: readonly Part[] } {
  if (chunks === before) return { kept: parts, gone: NONE };
  const indexOf = finder(before);
  const gone: Part[] = [];
  let next = 0;
  const kept = chunks.map((chunk) => {
    const index = indexOf(chunk);
    if (index < next) return undefined;
    while (next < index) gone.push(parts[next++]!);
    return parts[next++];
  });
  return { kept, gone: gone.concat(parts.slice(next)) };
}

/** The chunks that parts have made. */
export function outputOf<T>(parts: readonly { readonly output: readonly T[] }[]): Chunks<T> {
  const chunks = [];
  for (const { output } of parts) if (output !== NONE) chunks.push(output);
  return chunks;
}

/** `before` if it has the same items, so that later steps see no change. */
export function orBefore<T>(items: readonly T[], before: readonly T[] = NONE): readonly T[] {
  if (items.length === 0) return NONE;
  return sameItems(items, before) ? before : items;
}

/** Calls take only so many arguments. */
const MOST_ARGUMENTS = 10_000;

/** As `flat`, which is a hundred times slower. The only list with items is returned as it is. */
export function joined<T>(lists: readonly (readonly T[])[]): readonly T[] {
  const filled = lists.filter(({ length }) => length > 0);
  if (filled.length <= 1) return filled[0] ?? NONE;
  return filled.length > MOST_ARGUMENTS ? filled.flat() : ([] as T[]).concat(...filled);
}
