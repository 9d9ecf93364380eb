import type { KubeApi } from '@haptic/kube';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AddressBlock } from './address-block.ts';

interface Service {
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: { readonly type: string; readonly loadBalancerIP?: string };
  readonly status: { readonly loadBalancer?: { readonly ingress?: readonly unknown[] } };
}

const PAUSE_MS = 500;

/** Gives each Service of the type LoadBalancer an address, as a cloud does. kube-proxy on the nodes accepts the traffic to it. */
export class LoadBalancers {
  readonly #api: KubeApi;
  readonly #block: AddressBlock;
  readonly #stopped = new AbortController();
  readonly #running: Promise<void>;
  #given = 0;

  constructor(api: KubeApi, block: AddressBlock) {
    this.#api = api;
    this.#block = block;
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopped;
    while (!signal.aborted) {
      // The API server may be stopped by a test; the next round asks again.
      await this.#giveAddresses().catch(() => undefined);
      await sleep(PAUSE_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #giveAddresses(): Promise<void> {
    const list = (await this.#api.json({ path: '/api/v1/services' })) as { items: readonly Service[] };
    for (const { metadata, spec, status } of list.items) {
      if (spec.type !== 'LoadBalancer' || (status.loadBalancer?.ingress ?? []).length > 0) continue;
      const ip = spec.loadBalancerIP ?? this.#block.loadBalancer(++this.#given);
      // A Service that asks for an address of another network gets none.
      if (ip.replace(/\d+$/, '0') !== this.#block.loadBalancer(0)) continue;
      await this.#api.json({
        method: 'PATCH',
        path: `/api/v1/namespaces/${metadata.namespace}/services/${metadata.name}/status`,
        contentType: 'application/merge-patch+json',
        body: { status: { loadBalancer: { ingress: [{ ip }] } } },
      });
    }
  }
}
