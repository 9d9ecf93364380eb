import { filePath, type FileEntry, type RenderPlan, type MapFile } from '@haptic/core/contract';
import { changesIn, keyOfRow, splices, type Changes } from '@haptic/collections';
import { listOf } from '../lazy-arrays.ts';
import { changeOf, compareSorted } from './changes.ts';
import { compareCrtList } from './crt-lists.ts';
import { lookup } from './lookup.ts';
import type { Steps } from './steps.ts';
import { TlsFiles } from './tls-files.ts';
import { isUnordered } from '../map-file.ts';

const TICKET_KEYS = filePath('ticket-keys', '');
const TOKEN_KEYS = filePath('token-key', '').replace(/[^/]*$/, '');

/** Whether two files have the same digest. Always false for haproxy.cfg, to avoid the cost of hashing it. */
function sameContent(a: FileEntry, b: FileEntry | undefined): boolean {
  return a.kind !== 'config' && a.digest === b?.digest;
}

function sameFile(a: FileEntry, b: FileEntry): boolean {
  return a.path === b.path && a.kind === b.kind && a.reloadOnChange === b.reloadOnChange && sameContent(a, b);
}

export function differingFiles(next: RenderPlan, before: RenderPlan): Changes<FileEntry> {
  const same = (a: FileEntry, b: FileEntry): boolean =>
    a.kind === 'config' && b.kind === 'config'
      ? next.textId === before.textId && a.digest === b.digest
      : sameFile(a, b);
  return changesIn(
    splices(before.files, next.files, { keyOf: ({ path }) => path, same: (a, b) => a === b || same(a, b) }),
  );
}

/** Changed files that the pod lacks. */
export function missingFiles({ removed, added }: Changes<FileEntry>): readonly FileEntry[] {
  const present = new Map(removed.map((file) => [file.path, file]));
  return added.filter((file) => !sameContent(file, present.get(file.path)));
}

/** Handles a changed file for which there is no runtime command: records a reload if it has `reloadOnChange`, else only a file update. */
function compareWhole(next: FileEntry | undefined, before: FileEntry | undefined, steps: Steps): void {
  const { kind, path } = (next ?? before)!;
  const reason = `${kind}_${changeOf(next, before)}:${path}`;
  const isRead = (next ?? before)!.reloadOnChange;
  if (isRead && next?.digest !== before?.digest) steps.reload(reason);
  else steps.note(reason);
}

/** Compares all files except the main configuration, whose sections are compared one by one. */
export function compareFiles(
  changes: Changes<FileEntry>,
  next: RenderPlan,
  before: RenderPlan,
  steps: Steps,
): void {
  const tls = new TlsFiles(next, before, steps);
  compareSorted(
    changes,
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
      else if (!old && path.startsWith(TOKEN_KEYS))
        steps.run('tls', `file_added:${path}`, { op: 'jwt.add', path });
      else if (!now && path.startsWith(TOKEN_KEYS))
        steps.run('tls-gone', `file_removed:${path}`, { op: 'jwt.del', path });
      else compareWhole(now, old, steps);
    },
  );
  tls.mentions();
}

type Entry = MapFile['entries'][number];

function sameEntry(a: Entry, b: Entry): boolean {
  return a === b || (a[0] === b[0] && a[1] === b[1]);
}

function differingEntries(next: MapFile, before: MapFile): Changes<Entry> {
  return changesIn(
    splices<Entry>(listOf(before, 'entries'), listOf(next, 'entries'), { keyOf: keyOfRow, same: sameEntry }),
  );
}

/** Whether deletions from this map must be deferred: a running request may have read a key from another map and look it up here later. */
function isReadLater({ layer }: MapFile): boolean {
  return layer === 'leaf' || layer === 'list';
}

/**
 * Updates a map entry by entry. In a prefix map, `/a/b` is added before `/a` and removed after it, so that `/a` never briefly takes the
 * requests for `/a/b`.
 */
function compareKeys(map: string, next: MapFile, before: MapFile, steps: Steps): void {
  const { layer, match } = next;
  const reason = `map_changed:${map}`;
  const deferred = isReadLater(before);
  // An exact path may restrict access, so in maps of request paths it is added before all prefixes and removed after them.
  const whole = layer === 'path' ? Number.MAX_SAFE_INTEGER : 0;
  const rank = (key: string): number => (match === 'beg' ? key.length : whole);
  const changes = differingEntries(next, before);
  compareSorted(
    changes,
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

/** Replaces a whole map whose order of entries matters. If entries are only removed, this runs in the later phase for deletions. */
function replaceAll(map: string, next: MapFile, before: MapFile, steps: Steps): void {
  const { added: now } = differingEntries(next, before);
  const phase = now.length > 0 ? (`map-${next.layer}` as const) : (`map-${next.layer}-gone` as const);
  steps.run(phase, `map_changed:${map}`, { op: 'map.replace', map });
}

function compareMap(map: string, next: MapFile, before: MapFile, steps: Steps): void {
  // The main configuration determines how the map is searched, so another match kind needs a reload.
  if (next.match !== before.match) steps.reload(`map_changed:${map}`);
  else if (isUnordered(next.match)) compareKeys(map, next, before, steps);
  else replaceAll(map, next, before, steps);
}
