import type { KubeObject, PluginContext } from '@haptic/core/contract';
import { countRestarts, Reflector, serviceResource, type KubeApi } from '@haptic/kube';
import { addressesOf, type Address } from './address.ts';

export interface ServiceAddressesOptions extends Pick<PluginContext, 'clock' | 'log' | 'meter'> {
  readonly api: KubeApi;
  readonly service: { readonly namespace: string; readonly name: string };
  readonly changed: () => void;
}

export class ServiceAddresses {
  readonly #reflector: Reflector;
  #current: readonly Address[] = [];

  constructor({ api, service, changed, clock, log, meter }: ServiceAddressesOptions) {
    const take = (object: KubeObject | undefined): void => {
      const addresses = addressesOf(object ?? {});
      // Keeps the last addresses: a Service that loses them for a while must not clear every Ingress.
      if (addresses.length === 0) {
        log.warn({ service }, 'the Service has no addresses to publish: those that are published stay');
        return;
      }
      this.#current = addresses;
      changed();
    };
    this.#reflector = new Reflector({
      api,
      namespace: service.namespace,
      resource: serviceResource,
      fieldSelector: `metadata.name=${service.name}`,
      observe: countRestarts(meter, 'services'),
      handler: {
        replace: ([object]) => take(object),
        apply: ({ upserts }) => take(upserts[0]),
        notServed: () => undefined,
      },
      clock,
      log,
    });
  }

  /** Empty before the Service had an address. */
  get current(): readonly Address[] {
    return this.#current;
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#reflector.run(signal);
  }
}
