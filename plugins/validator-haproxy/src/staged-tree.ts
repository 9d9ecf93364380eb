import { createWriteStream, lstatSync, rmSync, writeFileSync } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import { dirname, normalize } from 'node:path';
import { finished } from 'node:stream/promises';
import { Bug, Cancelled, type FileEntry, type FileSet } from '@haptic/core/contract';
import { inSlices } from '@haptic/core/tools';

/** Smaller files are written synchronously: for thousands of them the thread pool of Node.js takes four times as long. */
const LARGE_BYTES = 64 * 1024;
const NEW_FILE = { flag: 'wx', mode: 0o400 } as const;

interface Written {
  readonly digest: string;
  readonly size: number;
  readonly ctimeMs: number;
}

/** A private folder that is reused for successive file sets. Only the files that differ are written. */
export class StagedTree {
  readonly path: string;
  readonly #written = new Map<string, Written>();

  constructor(path: string) {
    this.path = path;
  }

  /** Afterwards the folder has these files and nothing else. @throws Cancelled, or the error of the disk */
  async hold(files: FileSet, signal: AbortSignal): Promise<void> {
    const missing = new Map<string, FileEntry>();
    const folders = new Set<string>();
    await inSlices(files.entries, (entry) => {
      if (!this.#written.has(entry.path)) refuseOutside(entry.path);
      missing.set(entry.path, entry);
      for (let folder = dirname(entry.path); folder !== '.'; folder = dirname(folder)) folders.add(folder);
    });
    await mkdir(this.path, { recursive: true, mode: 0o700 });
    await this.#sweep('', missing, folders);
    for (const folder of folders) await mkdir(this.#at(folder), { recursive: true, mode: 0o700 });
    await this.#write(missing.values(), files, signal);
  }

  /**
   * Compares a folder with the wanted files: drops those that are intact on disk from `missing`, and deletes all other files on disk. It
   * reads the disk, because a Lua script of the previously checked configuration may have written to the folder.
   */
  async #sweep(prefix: string, missing: Map<string, FileEntry>, folders: ReadonlySet<string>): Promise<void> {
    const inner: string[] = [];
    await inSlices(await readdir(this.#at(prefix)), (name) => {
      const path = prefix + name;
      if (folders.has(path) && lstatSync(this.#at(path)).isDirectory()) inner.push(path);
      else if (this.#isIntact(missing.get(path))) missing.delete(path);
      else {
        this.#written.delete(path);
        rmSync(this.#at(path), { recursive: true });
      }
    });
    for (const folder of inner) await this.#sweep(`${folder}/`, missing, folders);
  }

  #isIntact(entry: FileEntry | undefined): boolean {
    if (entry === undefined) return false;
    const written = this.#written.get(entry.path);
    if (written?.digest !== entry.digest) return false;
    const { size, ctimeMs } = lstatSync(this.#at(entry.path));
    return size === written.size && ctimeMs === written.ctimeMs;
  }

  async #write(entries: Iterable<FileEntry>, files: FileSet, signal: AbortSignal): Promise<void> {
    const large: FileEntry[] = [];
    await inSlices(entries, (entry) => {
      if (signal.aborted) throw new Cancelled('the check was cancelled', { cause: signal.reason });
      if (entry.size >= LARGE_BYTES) large.push(entry);
      else {
        writeFileSync(this.#at(entry.path), files.read(entry.path), NEW_FILE);
        this.#note(entry);
      }
    });
    for (const entry of large) {
      await writePieces(this.#at(entry.path), files.pieces?.(entry.path) ?? [files.read(entry.path)]);
      this.#note(entry);
    }
  }

  #note({ path, digest }: FileEntry): void {
    const { size, ctimeMs } = lstatSync(this.#at(path));
    this.#written.set(path, { digest, size, ctimeMs });
  }

  #at(path: string): string {
    return `${this.path}/${path}`;
  }
}

/** Writes a file piece by piece: a joined buffer would leave megabytes of garbage per check, which only a full collection frees. */
async function writePieces(path: string, pieces: readonly Uint8Array[]): Promise<void> {
  const file = createWriteStream(path, { flags: NEW_FILE.flag, mode: NEW_FILE.mode });
  for (const piece of pieces) file.write(piece);
  await finished(file.end());
}

/** Refuses paths that leave the tree. The core refuses them earlier; this check protects the disk. */
function refuseOutside(path: string): void {
  const isInside =
    path !== '' &&
    !path.includes('\0') &&
    normalize(path) === path &&
    !path.startsWith('/') &&
    !/^\.\.?(\/|$)/.test(path);
  if (!isInside) throw new Bug(`a path of the file set leaves the folder: ${JSON.stringify(path)}`);
}
