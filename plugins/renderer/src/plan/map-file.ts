import {
  didYouMean,
  filePath,
  type FileEntry,
  type MapContent,
  type MapFile,
  type MapMatch,
} from '@haptic/core/contract';
import {
  arrayOf,
  changesIn,
  ChunkedList,
  keyOfRow,
  mapChanges,
  mapSplices,
  SortedTable,
  splices,
  type Sequence,
} from '@haptic/collections';
import { listOf, withLazyArrays } from './lazy-arrays.ts';
import { readPrefix } from '../templates/names/ip.ts';
import type { EntryDeclaration } from '../templates/output.ts';
import { mapEntryRefusal } from '../templates/runtime/map-entry.ts';
import { fileEntry, type FilePart } from './file-set.ts';
import { lineFormat, lineText, NO_LINES, piecesOf, type LineText } from './line-text.ts';
import type { Problems } from './problems.ts';
import { ENTRIES } from './same-declaration.ts';

/** Match kinds that HAProxy looks up in a tree. Maps of other kinds are searched from top to bottom. */
const UNORDERED: ReadonlySet<MapMatch> = new Set(['beg', 'ip', 'str']);

export function isUnordered(match: MapMatch): boolean {
  return UNORDERED.has(match);
}

type Entry = MapFile['entries'][number];

export interface BuiltMap {
  readonly content: MapContent;
  readonly declared: Sequence<EntryDeclaration>;
  readonly byKey: SortedTable<Entry>;
  readonly text: LineText;
  readonly file: MapFile;
  readonly entry: FileEntry;
}

interface MapMemo {
  /** The built maps by name. */
  readonly maps: Map<string, BuiltMap>;
}

/** Why the entry is not valid in the map; undefined if it is. Templates refuse most errors earlier, with the exact place. */
function entryFault(key: string, value: string, content: MapContent): string | undefined {
  const why = mapEntryRefusal(content, key, value);
  if (why !== undefined || content.match !== 'ip' || readPrefix(key) !== undefined) return why;
  return 'the key is no IP address or network';
}

function shown(key: string, { secret }: MapContent): string {
  return secret ? '' : ` ${JSON.stringify(key.slice(0, 200))}`;
}

function tupleOf({ key, value }: EntryDeclaration): Entry {
  return Object.freeze([key, value] as const);
}

const FORMAT = lineFormat<Entry>(keyOfRow, (entry) => `${entry[0]} ${entry[1]}\n`);
const NO_KEYS = new SortedTable<Entry>(keyOfRow);

function build(
  name: string,
  content: MapContent,
  declared: Sequence<EntryDeclaration>,
  known: BuiltMap | undefined,
  problems: Problems,
): BuiltMap {
  const changed = splices(known?.declared ?? [], declared, ENTRIES);
  if (known !== undefined && changed.length === 0) return { ...known, declared };
  const changes = changesIn(changed);
  for (const { key, value, provenance } of changes.added) {
    const fault = entryFault(key, value, content);
    if (fault !== undefined)
      problems.add(provenance, `entry${shown(key, content)} of map "${name}": ${fault}`);
  }
  const { table: byKey, edits: sorted } = (known?.byKey ?? NO_KEYS).edit(mapChanges(changes, tupleOf));
  if (byKey.hasRepeats)
    problems.duplicates(
      arrayOf(declared),
      ({ key }) => key,
      (key) => `key${shown(key, content)} of map "${name}"`,
    );
  const { match, layer, secret } = content;
  const before = known ? listOf(known.file, 'entries') : ChunkedList.of<Entry>([]);
  const edits = isUnordered(match) ? sorted : mapSplices(changed, before, tupleOf);
  const entries = isUnordered(match) ? byKey.list : before.spliced(edits);
  const text = lineText(known?.text ?? NO_LINES, edits, entries, FORMAT);
  const file = Object.freeze(
    Object.assign(withLazyArrays({ match, layer, secret }, { entries }), { digest: text.digest }),
  );
  const entry = fileEntry({ path: filePath('map', name), kind: 'map', reloadOnChange: true, secret }, text);
  return { content, declared, byKey, text, file, entry };
}

export function mapPart({ entry, text, file, declared }: BuiltMap): FilePart {
  let byKey: ReadonlyMap<string | undefined, EntryDeclaration> | undefined;
  return {
    entry,
    pieces: () => piecesOf(text),
    locate(line) {
      byKey ??= new Map(arrayOf(declared).map((one) => [one.key, one]));
      return byKey.get(file.entries[line - 1]?.[0])?.provenance;
    },
  };
}

/** Builds all configured maps. A map without entries becomes an empty file, because the configuration refers to it anyway. */
export function buildMaps(
  contents: Readonly<Record<string, MapContent>>,
  declared: ReadonlyMap<string, Sequence<EntryDeclaration>>,
  memo: MapMemo,
  problems: Problems,
): ReadonlyMap<string, BuiltMap> {
  for (const [name, entries] of declared) {
    if (Object.hasOwn(contents, name)) continue;
    const hint = didYouMean(name, Object.keys(contents));
    for (const { provenance } of arrayOf(entries))
      problems.add(provenance, `no map is named "${name}"${hint}`);
  }
  const maps = new Map<string, BuiltMap>();
  for (const [name, content] of Object.entries(contents)) {
    const { count } = problems;
    const known = memo.maps.get(name);
    const map = build(
      name,
      content,
      declared.get(name) ?? [],
      known?.content === content ? known : undefined,
      problems,
    );
    if (problems.count === count) memo.maps.set(name, map);
    maps.set(name, map);
  }
  for (const name of memo.maps.keys()) if (!maps.has(name)) memo.maps.delete(name);
  return maps;
}
