import type { KubeObject, StoreView, WatchView } from '@haptic/core/contract';
import { changedKeys, joined, sameItems } from '@haptic/collections';
import { namespaceOf } from '../api/common.ts';
import type { LastGood } from '@haptic/routing';
import type { Settings } from '../settings.ts';

/** The watched objects and the settings of one render. */
export interface Cluster {
  readonly view: StoreView;
  readonly settings: Settings;
  readonly lastGood?: LastGood | undefined;
  /** By a field of a policy's `clients`, the operator's copy of a snippet that does not read it. */
  readonly ignoringSnippets?: Readonly<Record<'trustedProxies' | 'tls', string | undefined>>;
}

const NONE: readonly KubeObject[] = [];
const ABSENT: WatchView = {
  served: false,
  list: () => NONE,
  get: () => undefined,
  by: () => NONE,
  unavailable: () => NONE,
};

/** The objects of a watch; empty if the cluster does not serve the kind. */
export function watchOf({ view }: Cluster, name: string): WatchView {
  return view.watches.includes(name) ? view.watch(name) : ABSENT;
}

/** The watches in which a translation looks up single objects, and those from which it reads whole namespaces. */
export interface ReadWatches {
  readonly byName: readonly string[];
  readonly byNamespace: readonly string[];
}

/**
 * The objects that changed between two renders, as `namespace/name`, or as the namespace for the watches in `byNamespace`. Only what has
 * read one of them is rechecked. Undefined if all must be: the settings or the objects in quarantine differ.
 */
export function changedObjects(
  now: Cluster,
  before: Cluster,
  { byName, byNamespace }: ReadWatches,
): readonly string[] | undefined {
  const held = (cluster: Cluster) =>
    joined([...byName, ...byNamespace].map((name) => watchOf(cluster, name).unavailable()));
  if (
    now.settings !== before.settings ||
    now.lastGood !== before.lastGood ||
    !sameItems(held(now), held(before))
  )
    return undefined;
  const keys = [
    ...byName.map((name) => changedKeys(watchOf(now, name), watchOf(before, name))),
    ...byNamespace.map((name) => changedKeys(watchOf(now, name), watchOf(before, name), namespaceOf)),
  ];
  return keys.every((some) => some !== undefined) ? joined(keys) : undefined;
}
