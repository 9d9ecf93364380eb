import type { KubeObject, StoreView, WatchView } from '@haptic/core/contract';
import type { Settings } from '../settings.ts';

/** The watched objects and the settings of one render. */
export interface Cluster {
  readonly view: StoreView;
  readonly settings: Settings;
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
