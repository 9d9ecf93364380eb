import {
  parseFieldSelector,
  type KubeObject,
  type MergedConfig,
  type PlannedEvent,
} from '@haptic/core/contract';
import { fixtureView, type Controller } from '@haptic/core/runtime';
import { IngressReader, type IngressModel } from '@haptic/ingress';
import type { Read } from './assess.ts';
import { asRead, backendsOf, type Candidate } from './candidates.ts';
import { RESOURCES, type Inventory } from './inventory.ts';
import { nameOf } from './report.ts';

/** The result of one render of all Ingresses, by `namespace/name`. */
export interface Rehearsal {
  readonly events: ReadonlyMap<string, readonly PlannedEvent[]>;
  readonly routes: () => ReadonlyMap<string, IngressModel['routes']>;
}

const controllerName = 'haproxy-haptic.org/ingress-controller';
const fleet = {
  haproxyVersion: '3.4.0',
  paths: { base: '/etc/haproxy', workerSocket: '/var/run/haproxy/worker.sock' },
};

/** Renders the Ingresses as if HAPTIC served them. That finds what no single annotation shows, such as conflicts. */
export async function rehearse(
  { pipeline }: Controller,
  merged: MergedConfig,
  candidates: readonly Candidate[],
  inventory: Inventory,
  signal: AbortSignal,
): Promise<Rehearsal> {
  const classes = [...new Set(candidates.map(({ controller }) => controller))];
  const { apiVersion, kind } = RESOURCES.IngressClass;
  const objects: Readonly<Record<string, readonly KubeObject[]>> = {
    ingresses: candidates.map(asRead),
    ingressclasses: classes.map((name) => ({
      apiVersion,
      kind,
      metadata: { name },
      spec: { controller: controllerName },
    })),
    services: inventory.list('Service'),
    secrets: inventory.list('Secret'),
    configmaps: inventory.list('ConfigMap'),
  };
  const { config } = pipeline.prepare(merged, () => true);
  const fixtures = Object.entries(config.watchedResources).map(
    ([watch, { resources, fieldSelector = '' }]) =>
      [watch, (objects[resources] ?? []).filter(parseFieldSelector(fieldSelector))] as const,
  );
  const input = { config, fleet, view: fixtureView(config.watchedResources, Object.fromEntries(fixtures)) };
  const { plan } = await pipeline.render(input, { signal, caller: 'validate' });
  return {
    events: Map.groupBy(
      plan.events.filter(({ object }) => object.kind === 'Ingress'),
      ({ object }) => nameOf(object),
    ),
    routes() {
      const reader = new IngressReader({ controllerName, serveWithoutClasses: false });
      const { ingresses } = reader.read({
        ...input,
        settings: config.settings,
        contents: { read: () => undefined },
      });
      return new Map(ingresses.map((ingress) => [nameOf(ingress), ingress.routes]));
    },
  };
}

/** Adds a stub for each Service that Ingresses refer to but the inventory lacks, if all references give the port by number. */
export function assumeServices(candidates: readonly Candidate[], inventory: Inventory): void {
  const named = candidates.flatMap(({ namespace, spec }) =>
    backendsOf(spec).flatMap((service) => (service ? { namespace, ...service } : [])),
  );
  for (const uses of Map.groupBy(named, nameOf).values()) {
    const { namespace, name } = uses[0]!;
    const ports = uses.map(({ port }) => ({ port: port?.number }));
    if (inventory.find('Service', namespace, name) === undefined && ports.every(({ port }) => port))
      inventory.add({ apiVersion: 'v1', kind: 'Service', metadata: { namespace, name }, spec: { ports } });
  }
}

/** Assumes that the password Secrets exist. Without them the routes would only answer 503. */
export function assumePasswords(ingresses: readonly Read[], inventory: Inventory): void {
  const data = { auth: btoa('nobody:{PLAIN}assumed') };
  for (const { namespace, readings } of ingresses) {
    for (const { spelling } of readings.values()) {
      const name = spelling['auth-secret']?.split('/').at(-1);
      if (name && !inventory.find('Secret', namespace, name))
        inventory.add({ apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name }, data });
    }
  }
}
