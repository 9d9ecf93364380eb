import { watch, type BigIntStats, type FSWatcher } from 'node:fs';
import { Cancelled, Refused, type Problem } from '@haptic/core/contract';
import { listFiles, UNREADABLE, type Listing, type Root } from './list-files.ts';
import { QUIET_MS, TrackedFile, type ScanResult, type TrackedFileOptions } from './tracked-file.ts';

/** Longest delay of a rescan while files keep changing. */
const LONGEST_QUIET_MS = 50;
/** Interval of rescans without a file event, since network file systems and overflowing inotify queues lose events. */
const RESYNC_MS = 10_000;
/** Interval of rescans for folders that cannot be watched or do not exist. */
const POLL_MS = 1000;

export interface FileTreeOptions<T> extends TrackedFileOptions<T> {
  readonly roots: readonly Root[];
  /** False: files are read once, at the start. */
  readonly watch: boolean;
}

/** The last successfully parsed content of a file. */
export interface FileValue<T> {
  readonly value: T;
  readonly missing: boolean;
}

function refuseBroken({ broken }: Listing): void {
  if (broken.size > 0) throw new Refused(Array.from(broken, ([where, message]) => ({ where, message })));
}

/**
 * The files below some folders, each with its last successfully parsed content. Every event leads to a rescan of all
 * files, so the number and order of events do not matter.
 */
export class FileTree<T> {
  readonly #options: FileTreeOptions<T>;
  readonly #files = new Map<string, TrackedFile<T>>();
  /** Paths that the last scan skipped, with the reason. */
  #passedOver: ReadonlyMap<string, string> = new Map();
  #rootMissing = false;
  readonly #watches: FolderWatches;
  #resyncMs = RESYNC_MS;
  #events = 0;
  #alarm = new AbortController();

  constructor(options: FileTreeOptions<T>) {
    this.#options = options;
    const onEvent = (): void => {
      this.#events++;
      this.#alarm.abort();
    };
    this.#watches = new FolderWatches(onEvent, (error) => this.#poll(error));
  }

  /** The parsed contents sorted by path, without files that never parsed successfully. */
  values(): ReadonlyMap<string, FileValue<T>> {
    const values = [...this.#files].flatMap(([path, { value, missing }]) => {
      return value === undefined ? [] : [[path, { value, missing }] as const];
    });
    return new Map(values.sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** Problems of all files, and paths that cannot be read. */
  problems(): readonly Problem[] {
    const unreadable = [...this.#passedOver].filter(([, why]) => why.startsWith(UNREADABLE));
    return [
      ...[...this.#files.values()].flatMap(({ problems }) => problems),
      ...unreadable.map(([where, message]) => ({ where, message })),
    ];
  }

  unread(): readonly Problem[] {
    return [...this.#files.values()].flatMap(({ value, problems }) => (value === undefined ? problems : []));
  }

  /** @throws Refused when a root does not exist. */
  async requireRoots(): Promise<void> {
    refuseBroken(await listFiles(this.#options.roots, () => {}));
  }

  /** Reads everything once. @throws Refused when a root does not exist. */
  async start(signal: AbortSignal): Promise<void> {
    const listing = await this.#list();
    refuseBroken(listing);
    for (let scan = await this.#compare(listing); scan.waitMs !== undefined; scan = await this.#rescan()) {
      await this.#options.clock.sleep(scan.waitMs, signal);
    }
  }

  /** Calls `onChange` whenever a value has changed; ends at the signal. */
  async follow(onChange: () => void, signal: AbortSignal): Promise<void> {
    try {
      for (let waitMs = this.#resyncMs; ;) {
        if (await this.#rest(waitMs, signal)) await this.#quiet(signal);
        const scan = await this.#rescan();
        signal.throwIfAborted();
        if (scan.changed) onChange();
        waitMs = scan.waitMs ?? (this.#rootMissing ? POLL_MS : this.#resyncMs);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      this.#watches.close();
    }
  }

  #poll(error: unknown): void {
    if (this.#resyncMs === POLL_MS) return;
    this.#resyncMs = POLL_MS;
    this.#options.log.warn({ error, everyMs: POLL_MS }, 'folders cannot be watched and are polled');
  }

  /** Waits up to `ms` for a file system event and returns whether one came. Returns at once if one came since the last scan began. */
  async #rest(ms: number, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#options.clock.sleep(ms, AbortSignal.any([signal, this.#alarm.signal]));
      return false;
    } catch (error) {
      if (signal.aborted || !(error instanceof Cancelled)) throw error;
      return true;
    }
  }

  async #quiet(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const since = clock.now();
    for (let seen = -1; seen !== this.#events && clock.now() - since < LONGEST_QUIET_MS;) {
      seen = this.#events;
      await clock.sleep(QUIET_MS, signal);
    }
  }

  async #list(): Promise<Listing> {
    // Re-arm before reading, so that a file event during the scan triggers another scan.
    this.#alarm = new AbortController();
    const { roots, watch } = this.#options;
    const listing = await listFiles(roots, watch ? this.#watches.visit : () => {});
    this.#watches.endUnseen();
    return listing;
  }

  async #rescan(): Promise<ScanResult> {
    return this.#compare(await this.#list());
  }

  async #compare(listing: Listing): Promise<ScanResult> {
    this.#report(listing);
    const scans: ScanResult[] = [];
    for (const [path, stats] of listing.files) {
      const file = this.#files.get(path) ?? new TrackedFile<T>(path, this.#options);
      this.#files.set(path, file);
      scans.push(await file.present(stats));
    }
    for (const [path, file] of this.#files) {
      if (!listing.files.has(path) && !this.#isHidden(path)) scans.push(this.#checkAbsent(path, file));
    }
    const waits = scans.flatMap(({ waitMs }) => waitMs ?? []);
    const changed = scans.some((scan) => scan.changed);
    return waits.length === 0 ? { changed } : { changed, waitMs: Math.min(...waits) };
  }

  #checkAbsent(path: string, file: TrackedFile<T>): ScanResult {
    const scan = file.absent();
    if (scan !== undefined) return scan;
    this.#files.delete(path);
    return { changed: file.value !== undefined || file.problems.length > 0 };
  }

  /** Logs once when a path is skipped, and once when it no longer is. */
  #report({ ignored, broken }: Listing): void {
    const { log } = this.#options;
    const before = this.#passedOver;
    this.#rootMissing = broken.size > 0;
    this.#passedOver = new Map([...ignored, ...broken]);
    for (const [path, why] of this.#passedOver) {
      if (before.get(path) === why) continue;
      if (broken.has(path)) log.error({ path, why }, 'a source cannot be read, its last content stays');
      else log.warn({ path, why }, 'passed over');
    }
    for (const path of before.keys()) {
      if (!this.#passedOver.has(path)) log.warn({ path }, 'no longer passed over');
    }
  }

  /** Whether a file is in an unreadable or missing folder. It keeps its last content, as the folder is probably just unmounted. */
  #isHidden(path: string): boolean {
    return [...this.#passedOver.keys()].some((over) => path === over || path.startsWith(`${over}/`));
  }
}

interface Watched {
  readonly identity: string;
  readonly watcher: FSWatcher;
}

/**
 * One file system watch for each folder. An event only triggers a rescan, so lost and repeated events do no harm. The
 * recursive watch of Node.js is not used: it misses files in new folders and the targets of links.
 */
class FolderWatches {
  readonly #watched = new Map<string, Watched>();
  readonly #seen = new Set<string>();
  readonly #onEvent: () => void;
  readonly #onFailure: (error: unknown) => void;

  constructor(onEvent: () => void, onFailure: (error: unknown) => void) {
    this.#onEvent = onEvent;
    this.#onFailure = onFailure;
  }

  /** Watches a folder. A folder that replaced another one at the same path gets a new watch. */
  readonly visit = (path: string, { dev, ino }: BigIntStats): void => {
    this.#seen.add(path);
    const identity = `${dev}:${ino}`;
    const known = this.#watched.get(path);
    if (known?.identity === identity) return;
    known?.watcher.close();
    this.#watched.delete(path);
    try {
      const watcher = watch(path, { persistent: false }, this.#onEvent);
      watcher.on('error', () => {
        this.#forget(path, watcher);
        this.#onEvent();
      });
      this.#watched.set(path, { identity, watcher });
    } catch (error) {
      this.#onFailure(error);
    }
  };

  /** Stops watching the folders that the latest scan did not visit, such as deleted ones. */
  endUnseen(): void {
    for (const [path, { watcher }] of this.#watched) {
      if (!this.#seen.has(path)) this.#forget(path, watcher);
    }
    this.#seen.clear();
  }

  close(): void {
    for (const { watcher } of this.#watched.values()) watcher.close();
    this.#watched.clear();
  }

  #forget(path: string, watcher: FSWatcher): void {
    watcher.close();
    if (this.#watched.get(path)?.watcher === watcher) this.#watched.delete(path);
  }
}
