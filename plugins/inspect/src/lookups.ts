import { perObject } from '@haptic/collections';
import { chunksOf, type MapFile } from '@haptic/core/contract';
import type { Table } from '@haptic/routing';

export interface MapHit {
  readonly key: string;
  readonly value: string;
  /** The first line is 1. */
  readonly line: number;
}

/** An index of a long list costs about as much as so many searches in it. */
const MOST_SEARCHES = 24;

/** Searches for the first keys, and then builds an index. The review of a change asks each render about a few hosts only. */
function searchFirst<V>(search: (key: string) => V, index: () => (key: string) => V): (key: string) => V {
  const found = new Map<string, V>();
  let indexed: ((key: string) => V) | undefined;
  return (key) => {
    if (indexed === undefined && !found.has(key)) {
      if (found.size < MOST_SEARCHES) found.set(key, search(key));
      else indexed = index();
    }
    return indexed ? indexed(key) : found.get(key)!;
  };
}

/** The first entry with each wanted key, and the lengths of these keys, the longest first. */
function entriesOf(map: MapFile, isWanted: (key: string) => boolean) {
  const hits = new Map<string, MapHit>();
  let line = 0;
  for (const chunk of chunksOf(map, 'entries')) {
    for (const entry of chunk) {
      const key = entry[0];
      line++;
      if (isWanted(key) && !hits.has(key)) hits.set(key, { key, value: entry[1], line });
    }
  }
  return { hits, lengths: [...new Set(hits.keys().map((key) => key.length))].sort((a, b) => b - a) };
}

const entriesNear = perObject((map: MapFile) =>
  searchFirst(
    (start) =>
      entriesOf(
        map,
        map.match === 'beg'
          ? (key) => (key.length < start.length ? start.startsWith(key) : key.startsWith(start))
          : (key) => key === start,
      ),
    () => {
      const all = entriesOf(map, () => true);
      return () => all;
    },
  ),
);

/** Looks a key up as HAProxy would: exactly, or by longest prefix in a `beg` map. */
export function lookUp(map: MapFile, key: string): MapHit | undefined {
  if (map.match !== 'beg') return entriesNear(map)(key).hits.get(key);
  // Keys of paths begin with `listener/host/`, so one search serves all paths of a host.
  const pathAt = key.indexOf('/', key.indexOf('/') + 1) + 1;
  const { hits, lengths } = entriesNear(map)(pathAt > 0 ? key.slice(0, pathAt) : key);
  for (const length of lengths) {
    const hit = length <= key.length ? hits.get(key.slice(0, length)) : undefined;
    if (hit !== undefined) return hit;
  }
  return undefined;
}

/** The host pattern in the name of a table: `shop.test` for `i80/shop.test^*.test`. */
export function hostOfTable(name: string): string {
  const end = name.indexOf('^');
  return name.slice(name.indexOf('/') + 1, end < 0 ? undefined : end);
}

const indexed = (tables: readonly Table[]): ((host: string) => readonly Table[]) => {
  const groups = Map.groupBy(tables, ({ name }) => hostOfTable(name));
  return (host) => groups.get(host) ?? [];
};

const isWide = (pattern: string, at = 0): boolean => pattern[at] === '*' || pattern[at] === '~';

/** Each host brings several wildcards, which share one search. */
export const tablesByHost = perObject((tables: readonly Table[]) => {
  const wide = indexed(tables.filter(({ name }) => isWide(name, name.indexOf('/') + 1)));
  const exact = searchFirst(
    (host): readonly Table[] =>
      tables.filter(({ name }) => name.includes(host) && hostOfTable(name) === host),
    () => indexed(tables),
  );
  return (host: string) => (isWide(host) ? wide(host) : exact(host));
});
