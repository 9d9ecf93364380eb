import {
  CONFIG_CHANGES,
  definePlugin,
  RESOURCE_SOURCE,
  z,
  type ConfigSource,
  type ConfigVersion,
  type Hooks,
  type KubeObject,
  type StoreSink,
} from '../../core/src/contract/index.ts';
import type { EnabledPlugin } from '../../core/src/host/index.ts';

/** A source of configuration and objects that a test controls. */
export interface MemorySource {
  spec: unknown;
  /** Version of the object that holds the config, if any. */
  version?: ConfigVersion;
  /** Runs during a load. Without it the load ends at once. */
  load?: (signal: AbortSignal) => Promise<void>;
  objects: Record<string, readonly KubeObject[] | 'not served'>;
  readonly watching: {
    readonly sink: StoreSink;
    readonly signal: AbortSignal;
    readonly watches: readonly string[];
  }[];
  /** Runs before a watch is filled. Without it the watch is filled at once. */
  filled?: (signal: AbortSignal) => Promise<void>;
  refusals?: readonly string[];
  changed(): void;
  /** Adds an object to the newest store. */
  put(watch: string, object: KubeObject): void;
}

/** A configuration with required and optional watches. */
export function rigSpec(template = 'x', more: object = {}): object {
  return {
    haproxyConfig: { template },
    controller: { debounce: '50ms' },
    watchedResources: {
      ingresses: { apiVersion: 'networking.k8s.io/v1', resources: 'ingresses' },
      slices: { apiVersion: 'discovery.k8s.io/v1', resources: 'endpointslices', debounce: '0s' },
      gateways: { apiVersion: 'gateway.networking.k8s.io/v1', resources: 'gateways', optional: true },
    },
    ...more,
  };
}

export function memorySource(): MemorySource {
  const source: MemorySource = {
    spec: rigSpec(),
    objects: { gateways: 'not served' },
    watching: [],
    changed() {},
    put(watch, object) {
      source.watching.at(-1)!.sink.apply(watch, { upserts: [object], deletes: [] });
    },
  };
  return source;
}

export function sourcePlugin(source: MemorySource): EnabledPlugin<Hooks> {
  const plugin = definePlugin({
    name: 'source',
    apiVersion: 1,
    options: z.strictObject({}),
    setup({ name, hooks, use, provide }) {
      const changes = use(CONFIG_CHANGES);
      source.changed = () => changes.changed();
      hooks.load.tapPromise(name, async (collector, { signal }) => {
        const { spec, version } = source;
        if (version !== undefined) collector.version(version);
        await source.load?.(signal);
        const config: ConfigSource = { kind: 'config', name: 'main', spec };
        collector.provide([config]);
      });
      provide(RESOURCE_SOURCE, {
        get refusals() {
          return source.refusals ?? [];
        },
        async watch(watches, sink, signal) {
          source.watching.push({ sink, signal, watches: Object.keys(watches) });
          for (const watch of Object.keys(watches)) {
            const objects = source.objects[watch] ?? [];
            if (objects === 'not served') sink.notServed(watch);
            else sink.replace(watch, objects);
          }
          await source.filled?.(signal);
        },
      });
    },
  });
  return { plugin };
}
