import type { KubeObject, PluginContext } from '@haptic/core/contract';
import {
  configResource,
  countRestarts,
  keepByName,
  libraryResource,
  Reflector,
  type KubeConnection,
} from '@haptic/kube';

export interface ConfigObjectsOptions extends Pick<PluginContext, 'clock' | 'log' | 'meter'> {
  readonly kube: KubeConnection;
  /** Name of the HAProxyTemplateConfig. */
  readonly config: string;
  readonly changed: () => void;
}

/** The current config and all libraries of its namespace. Changes of their status are ignored. */
export class ConfigObjects {
  readonly libraries = new Map<string, KubeObject>();
  readonly #config: Reflector;
  readonly #libraries: Reflector;
  #current: KubeObject | undefined;
  #notServed = false;
  readonly #refused = Promise.withResolvers<void>();

  constructor({ kube, config, changed, clock, log, meter }: ConfigObjectsOptions) {
    const common = { api: kube.api, namespace: kube.namespace, ignoreFields: ['status'], clock, log };
    this.#config = new Reflector({
      ...common,
      resource: configResource,
      observe: countRestarts(meter, configResource.resource),
      fieldSelector: `metadata.name=${config}`,
      handler: {
        replace: ([object]) => {
          this.#current = object;
          this.#notServed = false;
          changed();
        },
        apply: ({ upserts }) => {
          [this.#current] = upserts;
          changed();
        },
        notServed: () => {
          this.#notServed = true;
          this.#refused.resolve();
          changed();
        },
      },
    });
    this.#libraries = new Reflector({
      ...common,
      resource: libraryResource,
      observe: countRestarts(meter, libraryResource.resource),
      handler: {
        ...keepByName(this.libraries, changed),
        notServed: () => changed(),
      },
    });
  }

  get config(): KubeObject | undefined {
    return this.#current;
  }

  /** Whether the CustomResourceDefinitions are missing. */
  get notServed(): boolean {
    return this.#notServed;
  }

  /** The current authentication and RBAC errors. */
  get refusals(): readonly string[] {
    return [this.#config, this.#libraries].flatMap(({ refusal }) => refusal?.message ?? []);
  }

  /** Resolves when the config and the libraries have been listed, or their CRDs turn out to be missing. */
  get answered(): Promise<unknown> {
    const both = Promise.all([this.#config.synced, this.#libraries.synced]);
    return Promise.race([both, this.#refused.promise]);
  }

  /** Retries the watches at once, because the CRDs may have just been installed. */
  kick(): void {
    this.#config.kick();
    this.#libraries.kick();
  }

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#config.run(signal), this.#libraries.run(signal)]);
  }
}
