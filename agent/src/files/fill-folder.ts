import {
  closeSync,
  constants,
  copyFileSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmdirSync,
} from 'node:fs';
import { join } from 'node:path';
import type { FileFacts } from '../protocol/index.ts';
import { syncPath, unlinkIfThere, writeAll, writeNew, type Durability } from './durable.ts';
import { FileTable } from './file-table.ts';
import { parents } from './path-rules.ts';

export interface Filling {
  readonly files: FileTable;
  /** Files that the folder already holds; undefined for a new folder. */
  readonly former: FileTable | undefined;
  /** The content, where the controller sent it. */
  readonly contentOf: (digest: string) => Uint8Array | undefined;
  /** Finds a file on disk with the same content, to hard-link or copy when the controller did not send the content. */
  readonly sourceOf: (file: FileFacts) => string | undefined;
  readonly durability: Durability;
  /** Called before each file. */
  readonly onFile: () => void;
}

/**
 * Writes a set of files to a folder. Only files that differ from `former` are touched. Paths are concatenated directly:
 * they are already canonical, and `path.join` is slow.
 *
 * @throws when the folder does not match `former`.
 */
export function fillFolder(folder: string, filling: Filling): void {
  const { files, former = FileTable.of([]), durability, onFile } = filling;
  const made = new Set<string>();
  const changed = files.differences(former);
  const gone = changed.filter((path) => former.get(path) !== undefined && files.get(path) === undefined);
  const emptied = removeFiles(folder, gone);
  for (const path of changed) {
    const file = files.get(path);
    if (file === undefined) continue;
    onFile();
    if (former.get(path)?.digest === file.digest) continue;
    for (const parent of parents(path)) {
      if (!made.has(parent)) makeFolder(`${folder}/${parent}`);
      made.add(parent);
    }
    placeFile(`${folder}/${path}`, file, filling);
  }
  if (durability === 'power')
    for (const path of new Set(['.', ...made, ...emptied])) syncPath(join(folder, path));
}

function placeFile(
  target: string,
  file: FileFacts,
  { former, contentOf, sourceOf, durability }: Filling,
): void {
  const content = contentOf(file.digest);
  const wasThere = former?.get(file.path) !== undefined;
  if (content !== undefined) {
    if (wasThere && overwrite(target, content, durability)) return;
    if (wasThere) unlinkIfThere(target);
    writeNew(target, content, durability);
    return;
  }
  const source = sourceOf(file);
  if (source === undefined) throw new Error(`${file.path}: neither sent nor held`);
  if (wasThere) unlinkIfThere(target);
  linkOrCopy(source, target);
  // The linked file may have been written without a sync.
  if (durability === 'power') syncPath(target);
}

/** Overwrites a file, which is much cheaper than creating one. False when the file is a hard link that another file tree shares. */
function overwrite(path: string, content: Uint8Array, durability: Durability): boolean {
  const handle = openSync(path, constants.O_WRONLY | constants.O_NOFOLLOW);
  try {
    const stats = fstatSync(handle);
    if (stats.nlink !== 1 || !stats.isFile()) return false;
    writeAll(handle, content);
    if (stats.size > content.byteLength) ftruncateSync(handle, content.byteLength);
    if (durability === 'power') fsyncSync(handle);
    return true;
  } finally {
    closeSync(handle);
  }
}

function makeFolder(path: string): void {
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    checkFolder(path);
  }
}

/** Refuses a symbolic link, which would lead out of the file tree. */
function checkFolder(path: string): void {
  if (!lstatSync(path).isDirectory()) throw new Error(`${path} is not a folder any more`);
}

/** Removes files, and folders that become empty. Returns the changed folders that remain. */
function removeFiles(folder: string, paths: readonly string[]): ReadonlySet<string> {
  const left = new Set<string>();
  for (const path of paths) {
    for (const parent of parents(path)) {
      if (!left.has(parent)) checkFolder(`${folder}/${parent}`);
      left.add(parent);
    }
    unlinkIfThere(`${folder}/${path}`);
  }
  // The deepest folder first.
  for (const parent of [...left].toSorted((a, b) => b.length - a.length)) {
    if (readdirSync(`${folder}/${parent}`).length > 0) continue;
    rmdirSync(`${folder}/${parent}`);
    left.delete(parent);
  }
  return left;
}

/** Whether the folder holds exactly these files, and no symbolic link that a write would follow out of it. */
export function holdsOnly(folder: string, files: FileTable): boolean {
  // Node's recursive `readdir` is slow, since it normalises and stats each path.
  const { folders } = files;
  let count = 0;
  // Sorted, so that each folder is known to be no link before it is read.
  for (const path of ['', ...folders.toSorted()]) {
    if (lstatSync(join(folder, path), { throwIfNoEntry: false })?.isDirectory() !== true) return false;
    const entries = readdirSync(join(folder, path), { withFileTypes: true });
    if (!entries.every((entry) => entry.isFile() || entry.isDirectory())) return false;
    count += entries.length;
  }
  return count === files.size + folders.length;
}

function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch (error) {
    // Fall back to copying if the file system lacks hard links or the file has reached its link limit.
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'EPERM' && code !== 'EMLINK' && code !== 'ENOTSUP' && code !== 'EXDEV') throw error;
    copyFileSync(from, to);
  }
}
