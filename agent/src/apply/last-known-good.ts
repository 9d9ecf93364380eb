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
 * Marks a file tree as last known good when the controller reports that its plan passed validation. Under steady changes a plan is replaced
 * before its validation ends, so its tree is kept until the verdict arrives. An agent restart forgets the kept tree; the last known good
 * then advances with the next validated plan.
 */
export class Verdicts {
  readonly #trees: TreeStore;
  readonly #log: Log;
  #kept: { readonly tree: Tree; readonly lkg: string | undefined } | undefined;

  constructor(trees: TreeStore, log: Log) {
    this.#trees = trees;
    this.#log = log;
  }

  /** The file tree that the controller is still validating. Undefined if the last known good has changed since that was reported. */
  get awaited(): Tree | undefined {
    return this.#kept && this.#kept.lkg === this.#trees.pointer('lkg')?.id ? this.#kept.tree : undefined;
  }

  /** @param applied The active file tree; undefined if there is none or it still waits for a reload. */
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
