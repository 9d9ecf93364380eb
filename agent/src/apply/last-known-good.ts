import type { Log } from '@haptic/core/contract';
import type { Tree } from '../files/tree.ts';
import type { TreeStore } from '../files/tree-store.ts';

/** Marks the running file tree as last known good. A failure, as on a full disk, is only logged: the previous one stays. */
export function keepAsLastKnownGood(trees: TreeStore, tree: Tree, log: Log): void {
  try {
    trees.point('lkg', tree);
  } catch (error) {
    log.error({ err: error }, 'cannot mark the files as last known good');
  }
}
