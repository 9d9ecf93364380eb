import type { KubeObject, ObjectRef } from './object.ts';

/** The objects of one watch in a snapshot, sorted by namespace and name in code units. */
export interface WatchView {
  /** False for an optional watch that the source cannot provide. */
  readonly served: boolean;
  list(): readonly KubeObject[];
  /** Like `list`, but records no dependency. After `list`, every change in the watch triggers a render. */
  peek?(): readonly KubeObject[];
  get(namespace: string, name: string): KubeObject | undefined;
  /**
   * Objects whose fields equal `keys`. `index` is one of the watch's `indexBy` paths, or several joined by `,`.
   * @throws Refused for a missing index
   */
  by(index: string, ...keys: readonly string[]): readonly KubeObject[];
  /**
   * Quarantined objects without an accepted revision, sorted as `list`. The other methods leave them out. A route source gives
   * them their routes with the answer 503, and reads nothing else of them.
   */
  unavailable(): readonly KubeObject[];
  /**
   * The objects that differ from another state of this watch, for invalidating caches; of an updated object both revisions. The cost
   * follows their number. Undefined if the two states cannot be compared: then every object may have changed.
   */
  changedSince?(other: WatchView): readonly KubeObject[] | undefined;
}

/** A frozen snapshot of the store, which is the input of a render. It is cheap to take, and later changes do not affect it. */
export interface StoreView {
  /** Rises with every change of the store. Equal revisions mean equal snapshots. An overlay keeps the revision of its base. */
  readonly revision: number;
  /** The same object for all snapshots of one store and their overlays: a key for caches. Undefined for fixtures. */
  readonly store?: object | undefined;
  readonly watches: readonly string[];
  /** @throws Refused for an undeclared watch */
  watch(name: string): WatchView;
}

/** A change in the store. Updates with equal content are left out. */
export interface StoreChange {
  readonly watch: string;
  readonly type: 'added' | 'updated' | 'deleted';
  readonly object: ObjectRef;
  readonly before?: KubeObject;
  readonly after?: KubeObject;
}
