import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Retry, type FileSet } from '@haptic/core/contract';
import { StagedTree } from './staged-tree.ts';
import { WorkFolder } from './work-folder.ts';

/**
 * File sets with this many files get their own pool of folders. Reusing a folder deletes the files that the new set lacks, so a small test
 * render would otherwise force the next large check to write thousands of certificates again.
 */
const MANY_FILES = 100;

/** Writes file sets to disk for `haproxy -c`. Each running check has a folder of its own, which a later check reuses. */
export class Staging {
  readonly #folder: WorkFolder;
  /** Folders that no check is using, the most recently used one last. */
  #idle: Record<'small' | 'large', StagedTree[]> = { small: [], large: [] };

  constructor(folder = new WorkFolder()) {
    this.#folder = folder;
  }

  /** Calls `use` with the path of the complete tree. @throws Retry for disk errors */
  async withTree<T>(files: FileSet, signal: AbortSignal, use: (tree: string) => Promise<T>): Promise<T> {
    const tree = await this.#stage(files, signal);
    try {
      return await use(tree.path);
    } finally {
      this.#idleFor(files).push(tree);
    }
  }

  /** Removes all files. No check may be running. */
  async dispose(): Promise<void> {
    this.#idle = { small: [], large: [] };
    await this.#folder.remove();
  }

  #idleFor({ entries }: FileSet): StagedTree[] {
    return entries.length < MANY_FILES ? this.#idle.small : this.#idle.large;
  }

  async #stage(files: FileSet, signal: AbortSignal): Promise<StagedTree> {
    let tree: StagedTree | undefined;
    let root = this.#folder.parent;
    try {
      root = await this.#folder.open();
      tree = this.#idleFor(files).pop() ?? new StagedTree(join(root, `tree-${randomUUID()}`));
      await tree.hold(files, signal);
      return tree;
    } catch (error) {
      if (!(error instanceof Error && 'syscall' in error)) {
        if (tree !== undefined) this.#idleFor(files).push(tree);
        throw error;
      }
      // If this removal fails, the leftovers are removed with the work folder, or at the next start.
      if (tree !== undefined) await rm(tree.path, { recursive: true, force: true }).catch(() => undefined);
      throw new Retry(`cannot stage the files to check in ${root}: ${error.message}`, { cause: error });
    }
  }
}
