import { mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Bug, Cancelled, nameOfNewer, Retry, type StateStore } from '@haptic/core/contract';
import { messageOf } from '@haptic/core/tools';

/** Valid document names, which become file names. They come from our code, never from users, so a mismatch is a bug. */
const NAME = /^[a-z][a-z0-9-]{0,63}$/;

async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

async function syncFolder(path: string): Promise<void> {
  const handle = await open(path, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Writes a temporary file and renames it, so that readers get the old document or the new one, never a part. */
async function replaceFile(path: string, text: string): Promise<void> {
  const temporary = `${path}.new`;
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  // Remove a temporary file left by a killed process. With `wx` below, a symlink in its place is never followed.
  await rm(temporary, { force: true });
  try {
    const handle = await open(temporary, 'wx', 0o600);
    try {
      await handle.writeFile(text);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => {});
    throw error;
  }
  await syncFolder(dirname(path));
}

/** Stores documents as files in one folder that only its owner can read. Writes run one after the other. */
export class FileStateStore implements StateStore {
  readonly #folder: string;
  /** Failed writes, by path. */
  readonly #unwritten = new Map<string, string>();
  #last: Promise<void> = Promise.resolve();

  constructor(folder: string) {
    this.#folder = folder;
  }

  async read(name: string): Promise<string | undefined> {
    const path = this.#pathOf(name);
    await this.#last;
    try {
      return await readIfThere(path);
    } catch (error) {
      throw new Retry(`${path} cannot be read: ${messageOf(error)}`, { cause: error });
    }
  }

  write(name: string, document: string, signal?: AbortSignal): Promise<void> {
    const written = this.#writeAfter(this.#last, name, document, signal);
    this.#last = written.catch(() => {});
    return written;
  }

  /** One line about all documents that could not be written. */
  get problem(): string | undefined {
    return [...this.#unwritten.values()].join('; ') || undefined;
  }

  /** Resolves after the last write. */
  idle(): Promise<void> {
    return this.#last;
  }

  async #writeAfter(
    last: Promise<void>,
    name: string,
    document: string,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const path = this.#pathOf(name);
    await last;
    if (signal?.aborted === true) throw new Cancelled('the write was cancelled');
    try {
      const current = await readIfThere(path);
      const newer = nameOfNewer(name, current, document);
      if (newer !== undefined) await replaceFile(this.#pathOf(newer), current!);
      await replaceFile(path, document);
    } catch (error) {
      const problem = `${path} cannot be written: ${messageOf(error)}`;
      this.#unwritten.set(path, problem);
      throw new Retry(problem, { cause: error });
    }
    this.#unwritten.delete(path);
  }

  #pathOf(name: string): string {
    if (!NAME.test(name)) throw new Bug(`"${name}" is no name of a document`);
    return join(this.#folder, name);
  }
}
