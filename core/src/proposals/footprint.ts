import {
  MAIN_CONFIG,
  type CrtListLine,
  type FileEntry,
  type Finding,
  type MapFile,
  type Rendered,
  type Section,
} from '../contract/index.ts';

/** The smallest pieces of a file set that are compared: sections, entries of maps, hosts of crt-lists, and other files. By key. */
export type Parts = ReadonlyMap<string, string | undefined>;

/** What a proposal changes in the rendered files. */
export interface Footprint {
  /** The new value of each changed part; undefined for a removed one. */
  readonly parts: Parts;
  /** The changes of sections that templates write themselves, as one text. Such a section can affect all others. */
  readonly frame: string;
  /** The names of the changed backends, profiles and files. */
  readonly names: ReadonlySet<string>;
  /** All words of the changed sections and crt-list options, before and after. One of them may refer to another proposal's part. */
  readonly words: ReadonlySet<string>;
}

type Part = readonly [key: string, value: string];

const partOfSection = ({ kind, name, digest }: Section): Part => [`${kind}\0${name}`, digest];
const partOfFile = ({ path, digest }: FileEntry): Part => [`file\0${path}`, digest];
const partOfEntry = (path: string, [key, value]: MapFile['entries'][number]): Part => [
  `map\0${path}\0${key}`,
  value,
];

/** One part for each host, because hosts that share a certificate share its line. */
function partsOfLine(path: string, { certificate, options, sni }: CrtListLine): readonly Part[] {
  return (sni.length === 0 ? [''] : sni).map((host) => [`crt\0${path}\0${certificate}\0${host}`, options]);
}

/** The items that only one of two lists has. Renders share the objects of unchanged items, so this compares pointers. */
export function unshared<T>(before: readonly T[], after: readonly T[]): { removed: T[]; added: T[] } {
  let [start, end] = [0, 0];
  const shorter = Math.min(before.length, after.length);
  while (start < shorter && before[start] === after[start]) start++;
  while (start + end < shorter && before[before.length - 1 - end] === after[after.length - 1 - end]) end++;
  const removed = new Set(before.slice(start, before.length - end));
  const added = after.slice(start, after.length - end).filter((item) => !removed.delete(item));
  return { removed: [...removed], added };
}

class Differences {
  readonly parts = new Map<string, string | undefined>();

  /** Notes the parts that differ, and returns the items that have one. */
  note<T>(before: readonly T[], after: readonly T[], partsOf: (item: T) => readonly Part[]) {
    const { removed, added } = unshared(before, after);
    const [old, fresh] = [new Map(removed.flatMap(partsOf)), new Map(added.flatMap(partsOf))];
    for (const key of new Set([...old.keys(), ...fresh.keys()]))
      if (old.get(key) !== fresh.get(key)) this.parts.set(key, fresh.get(key));
    const isChanged = (item: T): boolean => partsOf(item).some(([key]) => this.parts.has(key));
    return { removed: removed.filter(isChanged), added: added.filter(isChanged) };
  }
}

/** Files whose contents are compared piece by piece. */
const COMPOSED: ReadonlySet<string> = new Set(['config', 'map', 'crt-list']);

export function footprintOf(base: Rendered, next: Rendered): Footprint {
  const [before, after] = [base.plan, next.plan];
  const differences = new Differences();
  // The stamp is a digest of all other sections, so every change alters it.
  const [old, fresh] = [before, after].map(({ sections }) => sections.filter(({ kind }) => kind !== 'stamp'));
  const sections = differences.note(old!, fresh!, (section) => [partOfSection(section)]);
  const files = differences.note(before.files, after.files, (file) =>
    COMPOSED.has(file.kind) ? [] : [partOfFile(file)],
  );
  for (const path of Object.keys({ ...before.maps, ...after.maps })) {
    const [one, other] = [before.maps[path], after.maps[path]];
    if (one?.digest === other?.digest) continue;
    differences.note(one?.entries ?? [], other?.entries ?? [], (entry) => [partOfEntry(path, entry)]);
  }
  const texts = [...textsOf(base, sections.removed), ...textsOf(next, sections.added)];
  for (const path of Object.keys({ ...before.crtLists, ...after.crtLists })) {
    const [one, other] = [before.crtLists[path]?.lines ?? [], after.crtLists[path]?.lines ?? []];
    const { removed, added } = differences.note(one, other, (line) => partsOfLine(path, line));
    texts.push(...[...removed, ...added].map(({ certificate, options }) => `${certificate} ${options}`));
  }
  const changed = [...sections.removed, ...sections.added];
  const { core = [], other = [] } = Object.groupBy(changed, ({ kind }) => (kind === 'core' ? kind : 'other'));
  const fileNames = [...files.removed, ...files.added].map(({ path }) =>
    path.slice(path.lastIndexOf('/') + 1),
  );
  return {
    parts: differences.parts,
    frame: core.map((section) => partOfSection(section).join()).join(),
    names: new Set([...other.map(({ name }) => name), ...fileNames]),
    words: new Set(texts.flatMap((text) => text.match(/[\w.:-]+/g) ?? [])),
  };
}

/** Reads by pieces: a file that is read as a whole stays in memory with its render, and hundreds of renders may wait. */
function textsOf({ plan, files }: Rendered, wanted: readonly Section[]): readonly string[] {
  if (wanted.length === 0) return [];
  const pieces = files.pieces?.(MAIN_CONFIG) ?? [files.read(MAIN_CONFIG)];
  const isWanted = new Set(wanted);
  const texts: string[] = [];
  let start = 0;
  for (const section of plan.sections) {
    if (isWanted.has(section)) texts.push(textAt(pieces, start, start + section.length));
    start += section.length;
  }
  return texts;
}

function textAt(pieces: readonly Uint8Array[], start: number, end: number): string {
  const decoder = new TextDecoder();
  let [text, at] = ['', 0];
  for (const piece of pieces) {
    if (at < end && at + piece.length > start)
      text += decoder.decode(piece.subarray(Math.max(0, start - at), end - at));
    at += piece.length;
  }
  return text;
}

/**
 * The keys of the parts at the position of a finding. None for a section that templates write themselves: HAProxy reports errors of
 * the files that such a section names at its line.
 */
export function partsAt(
  rendered: Rendered,
  { path, line }: Pick<Finding, 'path' | 'line'>,
): readonly string[] {
  if (path === undefined) return [];
  if (line === undefined) return [`file\0${path}`];
  const { maps, crtLists } = rendered.plan;
  if (path === MAIN_CONFIG) {
    const section = sectionAt(rendered, line);
    return section === undefined || section.kind === 'core' ? [] : [partOfSection(section)[0]];
  }
  const entry = Object.hasOwn(maps, path) ? maps[path]!.entries[line - 1] : undefined;
  if (entry !== undefined) return [partOfEntry(path, entry)[0]];
  const listed = Object.hasOwn(crtLists, path) ? crtLists[path]!.lines[line - 1] : undefined;
  if (listed === undefined) return [`file\0${path}`];
  return [`file\0${listed.certificate}`, ...partsOfLine(path, listed).map(([key]) => key)];
}

const LINE_FEED = 10;

function sectionAt({ plan, files }: Rendered, line: number): Section | undefined {
  const text = files.read(MAIN_CONFIG);
  let offset = 0;
  for (let passed = 1; passed < line; passed++) {
    offset = text.indexOf(LINE_FEED, offset) + 1;
    if (offset === 0) return undefined;
  }
  return plan.sections.find(({ length }) => (offset -= length) < 0);
}
