import type { KubeObject, ObjectRef } from './object.ts';

/** The objects of one watch in a snapshot, sorted by namespace and name in code units. */
export interface WatchView {
  /** False for an optional watch that the source cannot provide. */
  readonly served: boolean;
  list(): readonly KubeObject[];
  /** Lists all objects without subscribing to them. In contrast, once `list` is called, every change in the watch triggers a render. */
  peek?(): readonly KubeObject[];
  get(namespace: string, name: string): KubeObject | undefined;
  /**
   * Objects whose fields equal `keys`. `index` is one of the watch's `indexBy` paths, or several joined by `,`.
   * @throws Refused for a missing index
   */
  by(index: string, ...keys: readonly string[]): readonly KubeObject[];
  /**
   * Quarantined objects that have no valid revision to serve, sorted by namespace and name. The other methods leave them out.
   * Plugins that build routes make the routes of these objects answer 503, and ignore their other settings.
   */
  unavailable(): readonly KubeObject[];
  /**
   * The objects that were added, updated or deleted since the snapshot `other`, for invalidating caches. An update yields the old and
   * the new object. Takes time proportional to the changes. Undefined if the snapshots cannot be compared: anything may have changed.
   */
  changedSince?(other: WatchView): readonly KubeObject[] | undefined;
}

/** A frozen snapshot of the store, which is the input of a render. It is cheap to take, and later changes do not affect it. */
export interface StoreView {
  /** Rises with every change of the store. A copy with hypothetical changes, as for admission, keeps the number of its original. */
  readonly revision: number;
  /** An opaque cache key, shared by all snapshots of one object store and their modified copies. Undefined for test fixtures. */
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
