import {
  filePath,
  type FileEntry,
  type RenderPlan,
  type CrtList,
  type CrtListLine,
  type MapFile,
} from '@haptic/core/contract';
import { lookup } from './lookup.ts';
import type { Steps } from './steps.ts';
import { TlsFiles } from './tls-files.ts';
import { changeOf, compareSorted, differing } from '../window.ts';
import { isUnordered } from '../map-file.ts';

const TICKET_KEYS = filePath('ticket-keys', '');

function sameFile(a: FileEntry, b: FileEntry): boolean {
  return (
    a === b ||
    (a.digest === b.digest && a.path === b.path && a.kind === b.kind && a.reloadOnChange === b.reloadOnChange)
  );
}

export function differingFiles(
  next: RenderPlan,
  before: RenderPlan,
): ReturnType<typeof differing<FileEntry>> {
  return differing(next.files, before.files, sameFile);
}

/** Changed files that the pod lacks. */
export function missingFiles({ next, before }: ReturnType<typeof differingFiles>): readonly FileEntry[] {
  const present = new Map(before.map(({ path, digest }) => [path, digest]));
  return next.filter(({ path, digest }) => present.get(path) !== digest);
}

/** Compares a file by digest only. For maps, crt-lists and TLS files the plan knows the content. */
function compareWhole(next: FileEntry | undefined, before: FileEntry | undefined, steps: Steps): void {
  const { kind, path } = (next ?? before)!;
  const reason = `${kind}_${changeOf(next, before)}:${path}`;
  const isRead = (next ?? before)!.reloadOnChange;
  if (isRead && next?.digest !== before?.digest) steps.reload(reason);
  else steps.note(reason);
}

/** Compares all files except the main configuration, whose sections are compared one by one. */
export function compareFiles(
  window: ReturnType<typeof differingFiles>,
  next: RenderPlan,
  before: RenderPlan,
  steps: Steps,
): void {
  const tls = new TlsFiles(next, before, steps);
  compareSorted(
    window,
    ({ path }) => path,
    sameFile,
    (now, old) => {
      const { kind, path } = (now ?? old)!;
      const map = lookup(next.maps, path);
      const mapBefore = lookup(before.maps, path);
      const list = lookup(next.crtLists, path);
      const listBefore = lookup(before.crtLists, path);
      if (kind === 'config') return;
      if (map !== undefined && mapBefore !== undefined) compareMap(path, map, mapBefore, steps);
      else if (list !== undefined && listBefore !== undefined) compareCrtList(path, list, listBefore, steps);
      else if (kind === 'certificate') tls.certificate(path, now, old);
      else if (kind === 'ca') tls.ca(path, now, old);
      else if (now && old && path.startsWith(TICKET_KEYS))
        steps.run('tls', `file_changed:${path}`, { op: 'tickets.set', path });
      else compareWhole(now, old, steps);
    },
  );
  tls.mentions();
}

function keyOf({ certificate, options, sni }: CrtListLine): string {
  return `${certificate} [${options}] ${sni.join(' ')}`;
}

function sameLine(a: CrtListLine, b: CrtListLine): boolean {
  return a === b || keyOf(a) === keyOf(b);
}

/** Lines whose filters depend on the lines before them. */
class LinesBehind {
  readonly #filters = new Set<string>();
  #count = 0;
  #isUnclear = false;

  add({ sni }: CrtListLine): void {
    this.#count++;
    // A line without filters answers for the names in its certificate, which are not known here. Negative filters refer to other
    // lines.
    this.#isUnclear ||= sni.length === 0 || sni.some((filter) => filter.startsWith('!'));
    for (const filter of sni) this.#filters.add(filter.toLowerCase());
  }

  /** Whether the line would have another effect at the end of the list. */
  overlaps({ sni }: CrtListLine): boolean {
    if (this.#count === 0) return false;
    if (this.#isUnclear || sni.length === 0) return true;
    return sni.some((filter) => filter.startsWith('!') || this.#filters.has(filter.toLowerCase()));
  }
}

/**
 * HAProxy appends lines that are added at run time. Returns whether that would be wrong for one of these: among equal filters the
 * first line wins.
 */
function placeMatters(
  next: CrtList,
  end: number,
  window: readonly CrtListLine[],
  old: ReadonlySet<string>,
): boolean {
  const behind = new LinesBehind();
  for (const line of next.lines.slice(end)) behind.add(line);
  for (const line of window.toReversed()) {
    if (old.has(keyOf(line))) behind.add(line);
    else if (behind.overlaps(line)) return true;
  }
  return false;
}

/** Whether the first line, which is the default certificate, has changed. */
function hasOtherDefault(next: CrtList, before: CrtList): boolean {
  const [a] = next.lines;
  const [b] = before.lines;
  return a === undefined || b === undefined || !sameLine(a, b);
}

function compareCrtList(list: string, next: CrtList, before: CrtList, steps: Steps): void {
  const reason = `crt-list_changed:${list}`;
  const window = differing(next.lines, before.lines, sameLine);
  const now = new Set(window.next.map(keyOf));
  const old = new Set(window.before.map(keyOf));
  const kept = window.next.map(keyOf).filter((key) => old.has(key));
  const keptBefore = window.before.map(keyOf).filter((key) => now.has(key));
  const isTwice = now.size < window.next.length || old.size < window.before.length;
  const isMoved = kept.length !== keptBefore.length || kept.some((key, index) => key !== keptBefore[index]);
  if (
    isTwice ||
    isMoved ||
    hasOtherDefault(next, before) ||
    placeMatters(next, window.end, window.next, old)
  ) {
    return steps.reload(reason);
  }
  for (const line of window.next) {
    if (!old.has(keyOf(line))) steps.run('crt-lines', reason, { op: 'crtlist.add', list, line });
  }
  for (const line of window.before) {
    if (!now.has(keyOf(line))) steps.run('crt-lines-gone', reason, { op: 'crtlist.del', list, line });
  }
}

type Entry = MapFile['entries'][number];

function sameEntry(a: Entry, b: Entry): boolean {
  return a === b || (a[0] === b[0] && a[1] === b[1]);
}

/** Entries are removed late, because requests in flight may have read an entry that refers to them. */
function isReadLater({ layer }: MapFile): boolean {
  return layer === 'leaf' || layer === 'list';
}

/** Changes each key by itself. The longest matching prefix decides, so longer prefixes are added first and removed last. */
function compareKeys(map: string, next: MapFile, before: MapFile, steps: Steps): void {
  const { layer, match } = next;
  const reason = `map_changed:${map}`;
  const deferred = isReadLater(before);
  // Beside paths, a whole key counts as the longest prefix: it may restrict the access to them.
  const whole = layer === 'path' ? Number.MAX_SAFE_INTEGER : 0;
  const rank = (key: string): number => (match === 'beg' ? key.length : whole);
  const window = differing(next.entries, before.entries, sameEntry);
  compareSorted(
    window,
    ([key]) => key,
    sameEntry,
    (now, old) => {
      if (now === undefined) {
        const [key] = old!;
        steps.run(`map-${before.layer}-gone`, reason, { op: 'map.del', map, key, deferred }, rank(key));
        return;
      }
      const [key, value] = now;
      const op = old === undefined ? 'map.add' : 'map.set';
      steps.run(`map-${layer}`, reason, { op, map, key, value }, -rank(key));
    },
  );
}

/** Replaces the whole map at once, because the order of entries matters. Runs late if entries are only removed. */
function replaceAll(map: string, next: MapFile, before: MapFile, steps: Steps): void {
  const { next: now } = differing(next.entries, before.entries, sameEntry);
  const phase = now.length > 0 ? (`map-${next.layer}` as const) : (`map-${next.layer}-gone` as const);
  steps.run(phase, `map_changed:${map}`, { op: 'map.replace', map });
}

function compareMap(map: string, next: MapFile, before: MapFile, steps: Steps): void {
  // The main configuration determines how the map is searched, so another match kind needs a reload.
  if (next.match !== before.match) steps.reload(`map_changed:${map}`);
  else if (isUnordered(next.match)) compareKeys(map, next, before, steps);
  else replaceAll(map, next, before, steps);
}
