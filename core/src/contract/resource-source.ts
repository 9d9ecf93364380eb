import type { WatchContent } from './config.ts';
import type { KubeObject } from './object.ts';
import { serviceKey, type ServiceKey } from './service-key.ts';
import type { StoreView } from './view.ts';

/** Receives objects from a resource source and freezes them. */
export interface StoreSink {
  /** Sets all objects of a watch and marks it as synced. Missing objects are deleted. */
  replace(watch: string, objects: readonly KubeObject[]): void;
  /** Applies several changes at once. */
  apply(
    watch: string,
    changes: {
      readonly upserts: readonly KubeObject[];
      readonly deletes: readonly { namespace: string; name: string }[];
    },
  ): void;
  /** Marks an optional watch as unavailable. */
  notServed(watch: string): void;
  /** The objects received so far. */
  view?(): StoreView;
}

/** Provides the watched objects. Exactly one plugin provides it. */
export interface ResourceSource {
  /**
   * Starts watching until `signal` aborts. Resolves when every watch has its first objects or is unavailable. A new
   * configuration with other watches means another call with another sink. Fill both sinks until their signals abort: the old
   * configuration serves while the new one waits for its objects.
   */
  watch(watches: Readonly<Record<string, WatchContent>>, sink: StoreSink, signal: AbortSignal): Promise<void>;
  /** Why watches wait for now, as for a missing right. The source goes on trying. */
  readonly refusals?: readonly string[];
}
export const RESOURCE_SOURCE: ServiceKey<ResourceSource> = serviceKey('resource-source');
