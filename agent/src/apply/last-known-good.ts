import type { Log } from '@haptic/core/contract';
import type { Tree } from '../files/tree.ts';
import type { TreeStore } from '../files/tree-store.ts';
import type { ApplyRequest } from '../protocol/index.ts';

/** Marks the running file tree as last known good. A failure, as on a full disk, is only logged: the previous one stays. */
export function keepAsLastKnownGood(trees: TreeStore, tree: Tree, log: Log): void {
  try {
    trees.point('lkg', tree);
  } catch (error) {
    log.error({ err: error }, 'cannot mark the files as last known good');
  }
}

/**
 * Advances the last known good by the controller's verdicts. Under steady changes a plan is replaced before its check ends, so its file
 * tree is kept for the verdict. A restart forgets that tree, and the next check makes up for it.
 */
export class Verdicts {
  readonly #trees: TreeStore;
  readonly #log: Log;
  #kept: { readonly tree: Tree; readonly lkg: string | undefined } | undefined;

  constructor(trees: TreeStore, log: Log) {
    this.#trees = trees;
    this.#log = log;
  }

  /** The file tree whose check is running, unless a newer one has become the last known good. */
  get awaited(): Tree | undefined {
    return this.#kept && this.#kept.lkg === this.#trees.pointer('lkg')?.id ? this.#kept.tree : undefined;
  }

  /** @param applied The file tree at `current`, unless it waits for a reload. */
  note({ validated, checking }: ApplyRequest, applied: Tree | undefined): void {
    const oldestFirst = [this.awaited, applied];
    this.#kept = undefined;
    for (const tree of oldestFirst) {
      if (tree === undefined || this.#trees.drift(tree).length > 0) continue;
      const { planId } = tree.record;
      if (planId === validated) keepAsLastKnownGood(this.#trees, tree, this.#log);
      else if (planId === checking) this.#kept = { tree, lkg: this.#trees.pointer('lkg')?.id };
    }
  }
}
