import { POD_DISCOVERY, type FoundPod, type PluginContext } from '@haptic/core/contract';
import { endpointsOfPods } from './endpoints.ts';
import type { DiscoverOptions } from '../options.ts';
import type { PodRegistry } from './pod-registry.ts';

/** Updates the registry when other pods are discovered or the port of the agents changes. */
export class DiscoveredPods {
  readonly #registry: PodRegistry;
  readonly #endpoints: ReturnType<typeof endpointsOfPods>;
  #found: readonly FoundPod[] | undefined;
  #port: number | undefined;

  constructor(options: DiscoverOptions, context: PluginContext, registry: PodRegistry) {
    this.#registry = registry;
    this.#endpoints = endpointsOfPods(options, context);
    const stop = context.use(POD_DISCOVERY).follow((found) => {
      this.#found = found;
      this.#update();
    });
    context.onDispose(stop);
  }

  listenAt(port: number): void {
    if (port === this.#port) return;
    this.#port = port;
    this.#update();
  }

  #update(): void {
    if (this.#found === undefined || this.#port === undefined) return;
    this.#registry.set(this.#endpoints(this.#found, this.#port));
  }
}
