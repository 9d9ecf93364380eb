import {
  Cancelled,
  type ResourceSource,
  type StoreSink,
  type WatchContent,
  type PluginContext,
} from '@haptic/core/contract';
import { countRestarts, type KubeConnection } from '@haptic/kube';
import type { Interests } from './interests.ts';
import { Subscription } from './subscription.ts';
import { WatchPool } from './watch-pool.ts';

export interface ClusterResourcesOptions extends Pick<PluginContext, 'clock' | 'log' | 'meter' | 'signal'> {
  readonly kube: KubeConnection;
  readonly interests: Interests;
}

/** Provides objects of the Kubernetes API as watched resources. */
export class ClusterResources implements ResourceSource {
  readonly #options: ClusterResourcesOptions;
  readonly #pool: WatchPool;
  readonly #subscriptions = new Set<Subscription>();

  constructor(parts: ClusterResourcesOptions) {
    this.#options = parts;
    const { kube, clock, log, meter } = parts;
    this.#pool = new WatchPool({
      api: kube.api,
      clock,
      log,
      notServed: () => this.#refreshKinds(),
      observe: ({ resource }, event) => countRestarts(meter, resource.resource)(event),
    });
  }

  async watch(
    watches: Readonly<Record<string, WatchContent>>,
    sink: StoreSink,
    signal: AbortSignal,
  ): Promise<void> {
    if (signal.aborted) throw new Cancelled();
    const { kube, interests, clock, log } = this.#options;
    const common = { api: kube.api, discovery: kube.discovery, pool: this.#pool, interests, clock, log };
    const subscription = new Subscription({ ...common, watches, sink, signal });
    const end = Promise.withResolvers<never>();
    signal.addEventListener('abort', () => {
      this.#subscriptions.delete(subscription);
      subscription.stop();
      end.reject(new Cancelled());
    });
    this.#subscriptions.add(subscription);
    await Promise.race([subscription.fill(), end.promise]);
  }

  kindsChanged(): void {
    for (const subscription of this.#subscriptions) subscription.resolve();
  }

  /** The authentication and RBAC errors of all watches. */
  get refusals(): readonly string[] {
    return this.#pool.refusals;
  }

  async idle(): Promise<void> {
    await this.#pool.idle();
  }

  /** Refreshes API discovery early, because a watch found that its kind is gone. */
  #refreshKinds(): void {
    const { kube, log, signal } = this.#options;
    kube.refreshKinds(signal).catch((error: unknown) => {
      if (!signal.aborted) log.debug({ err: error }, 'discovery failed and is tried again');
    });
  }
}
