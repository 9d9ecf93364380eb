import type { CrtListLine } from '@haptic/core/contract';
import { changesIn, SortedTable, splices, type Equality } from '@haptic/collections';

export function keyOfLine({ certificate, options, sni }: CrtListLine): string {
  return `${certificate} [${options}] ${sni.join(' ')}`;
}

export function sameLine(a: CrtListLine, b: CrtListLine): boolean {
  return a === b || keyOfLine(a) === keyOfLine(b);
}

export const CRT_LINES: Equality<CrtListLine> = { keyOf: keyOfLine, same: sameLine };

/** An index of the certificates, option words and SNI filters in a crt-list. */
export interface CrtIndex {
  readonly certificates: SortedTable<string>;
  /** The words in the `[…]` options of all crt-list lines, among them the paths of CA files. */
  readonly words: SortedTable<string>;
  readonly filters: SortedTable<string>;
}

/** Placeholder for unknown server names: those of a crt-list line with no SNI filter or with a negative one. */
const UNCLEAR = '';

function filtersOf({ sni }: CrtListLine): readonly string[] {
  return sni.length === 0
    ? [UNCLEAR]
    : sni.map((filter) => (filter.startsWith('!') ? UNCLEAR : filter.toLowerCase()));
}

const NONE = new SortedTable<string>((text) => text);
const indexes = new WeakMap<readonly CrtListLine[], CrtIndex>();

/**
 * Indexes crt-list lines.
 * @param similar Another version of the list. If it is indexed already, only the difference is processed.
 */
export function crtIndex(lines: readonly CrtListLine[], similar: readonly CrtListLine[] = []): CrtIndex {
  const found = indexes.get(lines);
  if (found !== undefined) return found;
  const known = indexes.get(similar);
  const { removed, added } = changesIn(splices(known ? similar : [], lines, CRT_LINES));
  const table = (
    name: keyof CrtIndex,
    keysOf: (line: CrtListLine) => readonly string[],
  ): SortedTable<string> =>
    (known?.[name] ?? NONE).with({ removed: removed.flatMap(keysOf), added: added.flatMap(keysOf) });
  const index = {
    certificates: table('certificates', ({ certificate }) => [certificate]),
    words: table('words', ({ options }) => options.split(/\s+/)),
    filters: table('filters', filtersOf),
  };
  indexes.set(lines, index);
  return index;
}

/** Whether it is certain that no two crt-list lines have the same SNI filter. The first line, HAProxy's default, counts as `*`. */
export function hasDistinctFilters(lines: readonly CrtListLine[]): boolean {
  const { filters } = crtIndex(lines);
  return !filters.hasRepeats && !filters.has(UNCLEAR) && (!filters.has('*') || lines[0]!.sni.includes('*'));
}
