import { existsSync, mkdirSync, readdirSync, readlinkSync, renameSync, rmSync, statSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { Log } from '@haptic/core/contract';
import { isTemporary, replaceLink, syncPath, unlinkIfThere, type Durability } from './durable.ts';
import type { FileFacts } from '../protocol/index.ts';
import type { Step } from '../steps.ts';
import { fillFolder, holdsOnly } from './fill-folder.ts';
import { makeFolder } from './make-folder.ts';
import type { FileTable } from './file-table.ts';
import { actualDigest, driftedPaths, UNKNOWN_RECORD, type Tree, type TreeRecord } from './tree.ts';
import { TreeLog, type Maker } from './tree-log.ts';

export interface TreeStoreOptions {
  readonly baseDir: string;
  readonly durability?: Durability;
  readonly onStep?: (step: Step) => void;
  /** The process that uses this store. It never removes trees of the other process, which may run at the same time. */
  readonly maker?: Maker;
  readonly log?: Log;
}

export interface StagedSet {
  readonly record: TreeRecord;
  /** Contents by digest, for files that the store lacks. */
  readonly contents: ReadonlyMap<string, Uint8Array>;
  /** A folder whose subfolder `files` already holds the set. It becomes the file tree. */
  readonly prepared?: string;
}

/** A symbolic link in the base directory that points at a file tree. */
export type Pointer = 'current' | 'lkg';

/** Name of a symlink to the previous file tree. A rollback renames it to `current`. */
const ROLLBACK_LINK = 'former';

/** Suffix of a file tree that is being built. */
const UNFINISHED = '.new';

/**
 * How many file trees are in use at most under steady changes: the one being written, the applied one, the previous one (for a rollback),
 * the one that the controller is validating, and the last known good.
 */
export const NEEDED_TREES = 5;

/**
 * The file trees below the base directory. Each tree is a folder with a complete set of files; unchanged files are hard links. The
 * symbolic link `current` points at the applied tree, so one rename commits an apply or rolls it back, and a crash leaves the old set
 * or the new one.
 */
export class TreeStore {
  readonly baseDir: string;
  readonly #trees: string;
  readonly #maker: Maker;
  readonly durability: Durability;
  readonly #onStep: (step: Step) => void;
  readonly #logs: Readonly<Record<Maker, TreeLog>>;
  readonly #cache = new Map<string, Tree>();
  /** By tree, the files that changed on the disk. They are never linked into another file tree. */
  readonly #drift = new Map<string, ReadonlySet<string>>();
  /** Caches, for each file set, an index from content digest to a path with that content. */
  readonly #paths = new WeakMap<FileTable, ReadonlyMap<string, string>>();
  /** An unused file tree whose folder the next tree takes over, so that only the files that differ must be written. */
  #spare: string | undefined;
  /** File trees whose folders are known to contain no stray files. */
  readonly #clean = new WeakSet<Tree>();
  /** File trees that this process wrote, and so knows to be flushed to disk. With durability `power`, only their folders are reused. */
  readonly #durable = new WeakSet<Tree>();

  constructor(options: TreeStoreOptions) {
    const { baseDir, durability = 'process', maker = 'agent', onStep = () => {}, log } = options;
    this.baseDir = baseDir;
    this.#trees = join(baseDir, 'trees');
    this.#maker = maker;
    this.durability = durability;
    this.#onStep = onStep;
    makeFolder(this.#trees);
    this.#logs = {
      agent: new TreeLog({ baseDir, maker: 'agent', durability, log }),
      supervisor: new TreeLog({ baseDir, maker: 'supervisor', durability, log }),
    };
  }

  /** The working directory of HAProxy: the applied file tree. */
  get workingDirectory(): string {
    return join(this.baseDir, 'current');
  }

  pointer(name: Pointer): Tree | undefined {
    const id = this.#target(name);
    return id === undefined ? undefined : this.tree(id);
  }

  /** Undefined when the file tree is not complete. A tree whose record cannot be read has `UNKNOWN_RECORD`. */
  tree(id: string): Tree | undefined {
    // An unfinished folder is about to be renamed, so its cache entry would never be removed.
    if (id.endsWith(UNFINISHED)) return undefined;
    const known = this.#cache.get(id);
    if (known !== undefined) return known;
    const folder = join(this.#trees, id, 'files');
    const maker = makerOf(id);
    if (maker === undefined || statSync(folder, { throwIfNoEntry: false }) === undefined) return undefined;
    const tree = { id, folder, record: this.#logs[maker].get(id) ?? UNKNOWN_RECORD };
    if (maker !== this.#maker) this.#forgetGone();
    this.#cache.set(id, tree);
    return tree;
  }

  /** Forgets file trees that the other process (agent or supervisor) has removed from disk. */
  #forgetGone(): void {
    for (const { id, folder } of this.#cache.values()) {
      if (statSync(folder, { throwIfNoEntry: false }) === undefined) this.#cache.delete(id);
    }
  }

  /** Writes a new file tree without activating it. A failure leaves nothing behind. */
  stage(set: StagedSet): Tree {
    if (this.#spare === undefined) return this.#stage(set);
    try {
      return this.#stage(set);
    } catch {
      // The first attempt recycled an unused tree's folder, which may have been damaged. Retry in a new folder.
      return this.#stage(set);
    }
  }

  #stage({ record, contents, prepared }: StagedSet): Tree {
    const id = `${this.#maker}-${Date.now().toString(36)}-${randomBytes(4).toString('hex')}`;
    const building = join(this.#trees, `${id}${UNFINISHED}`);
    try {
      if (prepared !== undefined) renameSync(prepared, building);
      const former = prepared === undefined ? this.#reuseSpare(building) : record.files;
      makeFolders(building);
      this.#onStep('staging');
      const trees = this.#sources();
      fillFolder(join(building, 'files'), {
        files: record.files,
        former,
        contentOf: (digest) => contents.get(digest),
        sourceOf: (file) => this.#source(trees, file),
        durability: this.durability,
        onFile: () => this.#onStep('staged-file'),
      });
      this.#onStep('staged-files');
      if (this.durability === 'power') syncPath(building);
      this.#logs[this.#maker].add(id, record, () =>
        this.all().filter((tree) => makerOf(tree.id) === this.#maker && tree.record !== UNKNOWN_RECORD),
      );
      this.#onStep('recorded');
      renameSync(building, join(this.#trees, id));
      if (this.durability === 'power') syncPath(this.#trees);
    } catch (error) {
      rmSync(building, { recursive: true, force: true });
      throw error;
    }
    this.#onStep('staged');
    const tree = { id, folder: join(this.#trees, id, 'files'), record };
    this.#cache.set(id, tree);
    this.#clean.add(tree);
    this.#durable.add(tree);
    return tree;
  }

  point(name: Pointer, tree: Tree): void {
    if (this.#target(name) === tree.id) return;
    if (this.#maker === 'agent' && name === 'current' && this.#target(ROLLBACK_LINK) === tree.id)
      this.#rollBack();
    else this.#link(name, tree);
    this.#onStep('pointed');
  }

  /** Creates a symlink to `tree` in advance, so that a rollback is only a rename and works on a full disk. Not for the supervisor. */
  prepareRollback(tree: Tree): void {
    if (this.#target(ROLLBACK_LINK) !== tree.id) this.#link(ROLLBACK_LINK, tree);
  }

  #rollBack(): void {
    renameSync(join(this.baseDir, ROLLBACK_LINK), this.workingDirectory);
    if (this.durability === 'power') syncPath(this.baseDir);
  }

  #link(name: string, tree: Tree): void {
    replaceLink(join(this.baseDir, name), join('trees', tree.id, 'files'), this.durability);
  }

  /** Removes the `current` or `lkg` symlink. Used when there is no file tree to roll back to. */
  unpoint(name: Pointer): void {
    unlinkIfThere(join(this.baseDir, name));
    if (this.durability === 'power') syncPath(this.baseDir);
  }

  /** All complete file trees on disk, including the one set aside for recycling. */
  all(): Tree[] {
    return readdirSync(this.#trees).flatMap((name) => this.tree(name) ?? []);
  }

  /** The path of a file with this content; undefined where no tree has one. */
  sourceOf(file: Pick<FileFacts, 'path' | 'digest'>): string | undefined {
    const current = this.pointer('current');
    const isThere = current?.record.files.get(file.path)?.digest === file.digest;
    return (isThere ? this.#source([current], file) : undefined) ?? this.#source(this.#sources(), file);
  }

  /**
   * Records and returns the paths of files that no longer match their digests. Checks the same paths in all other file trees, which may
   * share the modified files through hard links.
   */
  check(tree: Tree, drift = driftedPaths(tree)): readonly string[] {
    this.#drift.set(tree.id, new Set(drift));
    for (const other of this.all()) {
      this.#clean.delete(other);
      const changed = drift.filter((path) => {
        const file = other.record.files.get(path);
        return file !== undefined && actualDigest(other, path) !== file.digest;
      });
      if (changed.length > 0) this.#drift.set(other.id, new Set([...this.drift(other), ...changed]));
    }
    return drift;
  }

  /** The result of the last `check`. */
  drift(tree: Tree): readonly string[] {
    return [...(this.#drift.get(tree.id) ?? [])];
  }

  /** Paths of files whose content is neither given nor in a file tree. */
  missing(files: readonly FileFacts[], contents: ReadonlyMap<string, Uint8Array>): string[] {
    const unsent = files.filter(({ digest }) => !contents.has(digest));
    const trees = unsent.length === 0 ? [] : this.#sources();
    return unsent.filter((file) => this.#source(trees, file) === undefined).map(({ path }) => path);
  }

  /**
   * Removes unused file trees of this process, and leftovers of killed processes. The trees at `current` and `lkg` and those in `keep`
   * stay. The agent also keeps its newest unused trees: updating one of their folders is cheaper than filling a new folder.
   */
  collect(keep: readonly (string | null | undefined)[]): void {
    this.#onStep('collecting');
    const kept = new Set([...keep, this.#target('current'), this.#target('lkg')]);
    const rest = readdirSync(this.#trees).filter((name) => !kept.has(name) && makerOf(name) === this.#maker);
    const unused = (this.#maker === 'agent' ? rest : [])
      .filter((name) => (this.tree(name)?.record ?? UNKNOWN_RECORD) !== UNKNOWN_RECORD)
      .toSorted()
      .slice(1 - NEEDED_TREES);
    // Reuses the oldest unused file tree, so that replaced private keys do not stay on disk for long.
    this.#spare = unused[0];
    for (const name of rest) if (!unused.includes(name)) this.#remove(name);
    if (this.#maker === 'supervisor') return;
    for (const name of readdirSync(this.baseDir)) {
      if (isTemporary(name)) unlinkIfThere(join(this.baseDir, name));
    }
  }

  #remove(name: string): void {
    rmSync(join(this.#trees, name), { recursive: true, force: true });
    this.#forget(name);
  }

  #forget(name: string): void {
    this.#cache.delete(name);
    this.#drift.delete(name);
    this.#logs[this.#maker].forget(name);
  }

  /**
   * Recycles an unused file tree's folder for the new tree, so that only changed files must be written. Returns the
   * files that the folder holds.
   */
  #reuseSpare(building: string): FileTable | undefined {
    const name = this.#spare;
    this.#spare = undefined;
    const spare = name === undefined ? undefined : this.tree(name);
    if (name === undefined || spare === undefined) return undefined;
    const isClean = this.#clean.has(spare) || holdsOnly(spare.folder, spare.record.files);
    const isDurable = this.durability === 'process' || this.#durable.has(spare);
    if (this.drift(spare).length > 0 || !isClean || !isDurable) {
      this.#remove(name);
      return undefined;
    }
    this.#forget(name);
    renameSync(join(this.#trees, name), building);
    this.#onStep('reused');
    return spare.record.files;
  }

  #target(name: Pointer | typeof ROLLBACK_LINK): string | undefined {
    try {
      return /^trees\/([^/]+)\/files$/.exec(readlinkSync(`${this.baseDir}/${name}`))?.[1];
    } catch {
      return undefined;
    }
  }

  /** Looks for the content at the same path first, then anywhere. */
  #source(trees: readonly Tree[], { path, digest }: Pick<FileFacts, 'path' | 'digest'>): string | undefined {
    const holds = (tree: Tree, at: string): boolean => this.#drift.get(tree.id)?.has(at) !== true;
    for (const tree of trees) {
      if (tree.record.files.get(path)?.digest === digest && holds(tree, path))
        return `${tree.folder}/${path}`;
    }
    for (const tree of trees) {
      const other = this.#pathsOf(tree.record.files).get(digest);
      if (other !== undefined && holds(tree, other)) return join(tree.folder, other);
    }
    return undefined;
  }

  /** The file trees to hard-link files from. Excludes the tree being recycled, whose files are about to change. */
  #sources(): Tree[] {
    return this.all().filter(({ id }) => id !== this.#spare);
  }

  #pathsOf(files: FileTable): ReadonlyMap<string, string> {
    const known = this.#paths.get(files);
    if (known !== undefined) return known;
    const paths = new Map([...files].map(({ path, digest }) => [digest, path]));
    this.#paths.set(files, paths);
    return paths;
  }
}

export function makerOf(id: string): Maker | undefined {
  const [maker] = id.split('-', 1);
  return maker === 'agent' || maker === 'supervisor' ? maker : undefined;
}

/** Avoids recursive `mkdir`, which misreports a read-only file system as a missing folder. */
export function makeFolders(building: string): void {
  for (const path of [building, join(building, 'files')])
    if (!existsSync(path)) mkdirSync(path, { mode: 0o700 });
}
