import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Retry, type FileSet } from '@haptic/core/contract';
import { StagedTree } from './staged-tree.ts';
import { WorkFolder } from './work-folder.ts';

/** Writes file sets to disk. Each running check has a tree of its own, which a later check takes over. */
export class Staging {
  readonly #folder: WorkFolder;
  /** Folders that no check is using, the most recently used one last. */
  #idle: StagedTree[] = [];

  constructor(folder = new WorkFolder()) {
    this.#folder = folder;
  }

  /** Calls `use` with the path of the complete tree. @throws Retry for disk errors */
  async withTree<T>(files: FileSet, signal: AbortSignal, use: (tree: string) => Promise<T>): Promise<T> {
    const tree = await this.#stage(files, signal);
    try {
      return await use(tree.path);
    } finally {
      this.#idle.push(tree);
    }
  }

  /** Removes all files. No check may be running. */
  async dispose(): Promise<void> {
    this.#idle = [];
    await this.#folder.remove();
  }

  async #stage(files: FileSet, signal: AbortSignal): Promise<StagedTree> {
    let tree: StagedTree | undefined;
    let root = this.#folder.parent;
    try {
      root = await this.#folder.open();
      tree = this.#idle.pop() ?? new StagedTree(join(root, `tree-${randomUUID()}`));
      await tree.hold(files, signal);
      return tree;
    } catch (error) {
      if (!(error instanceof Error && 'syscall' in error)) {
        if (tree !== undefined) this.#idle.push(tree);
        throw error;
      }
      // If this removal fails, the leftovers are removed with the work folder, or at the next start.
      if (tree !== undefined) await rm(tree.path, { recursive: true, force: true }).catch(() => undefined);
      throw new Retry(`cannot stage the files to check in ${root}: ${error.message}`, { cause: error });
    }
  }
}
