import { mkdir, mkdtemp, readdir, readFile, readlink, rm, stat, utimes } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PREFIX = 'haptic-judge-';

/** Age at which a work folder of another container is removed, since its process cannot be checked from here. */
const ABANDONED_MS = 3_600_000;

/** A private folder of this process (mode 0700). Created at the first use, and again if it was deleted. */
export class WorkFolder {
  readonly #parent: string;
  #made: Promise<string> | undefined;

  constructor(parent = tmpdir()) {
    this.#parent = parent;
  }

  get parent(): string {
    return this.#parent;
  }

  /** Returns the path and updates its time stamp, which marks the folder as used. */
  async open(): Promise<string> {
    const path = await (this.#made ??= this.#make());
    await mkdir(path, { mode: 0o700, recursive: true });
    const now = new Date();
    await utimes(path, now, now);
    return path;
  }

  async remove(): Promise<void> {
    const path = await this.#made?.catch(() => undefined);
    this.#made = undefined;
    if (path !== undefined) await rm(path, { recursive: true, force: true });
  }

  async #make(): Promise<string> {
    try {
      return await mkdtemp(join(this.#parent, `${PREFIX}${await ownKey()}-`));
    } catch (error) {
      this.#made = undefined;
      throw error;
    }
  }
}

/** Removes folders of validators that crashed. Returns their paths and ignores errors. */
export async function removeAbandoned(parent = tmpdir()): Promise<readonly string[]> {
  const removed: string[] = [];
  const names = await readdir(parent).catch(() => []);
  for (const name of names.filter((candidate) => candidate.startsWith(PREFIX))) {
    const path = join(parent, name);
    if (!(await isAbandoned(name, path))) continue;
    const gone = await rm(path, { recursive: true, force: true }).then(
      () => true,
      () => false,
    );
    if (gone) removed.push(path);
  }
  return removed;
}

async function isAbandoned(name: string, path: string): Promise<boolean> {
  const [namespace, pid = '', started] = name.slice(PREFIX.length).split('-');
  if (namespace === (await pidNamespace())) return (await startOf(pid)) !== started;
  const touched = await stat(path).catch(() => undefined);
  return touched !== undefined && Date.now() - touched.mtimeMs > ABANDONED_MS;
}

/** Identifies this process, even among later processes with the same id. */
async function ownKey(): Promise<string> {
  return [await pidNamespace(), process.pid, await startOf('self')].join('-');
}

async function pidNamespace(): Promise<string> {
  const link = await readlink('/proc/self/ns/pid').catch(() => '');
  return /\d+/.exec(link)?.[0] ?? '0';
}

/** Start time of a process in kernel ticks; undefined without such a process. */
async function startOf(pid: string): Promise<string | undefined> {
  const fields = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '');
  // The name in parentheses may contain spaces and parentheses. The start time is field 20 after it.
  return fields.slice(fields.lastIndexOf(')') + 2).split(' ')[19];
}
