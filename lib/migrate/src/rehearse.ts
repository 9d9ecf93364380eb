import {
  parseFieldSelector,
  parseLabelSelector,
  PREVIEWS,
  type KubeObject,
  type MergedConfig,
  type PlannedEvent,
  type RenderInput,
} from '@haptic/core/contract';
import { fixtureView, type Controller } from '@haptic/core/runtime';
import { IngressReader, type IngressModel } from '@haptic/ingress';
import { Served } from '@haptic/inspect/answers';
import { COMPILATIONS, describeRoute, type Route } from '@haptic/routing';
import type { Read } from './assess.ts';
import { asRead, backendsOf, type Candidate } from './candidates.ts';
import { RESOURCES, type Inventory } from './inventory.ts';
import { nameOf } from './report.ts';

/** The result of one render of all Ingresses, by `namespace/name`. */
export interface Rehearsal {
  readonly events: ReadonlyMap<string, readonly PlannedEvent[]>;
  readonly served: () => Served;
  readonly routes: () => ReadonlyMap<string, IngressModel['routes']>;
  /** False for a route that loses its host and path to another. */
  readonly getsTraffic: (route: Route) => boolean;
}

const controllerName = 'haproxy-haptic.org/ingress-controller';
const fleet = {
  haproxyVersion: '3.4.0',
  paths: { base: '/etc/haproxy', workerSocket: '/var/run/haproxy/worker.sock' },
};

/** Renders the Ingresses as if HAPTIC served them. That finds what no single annotation shows, such as conflicts. */
export async function rehearse(
  { pipeline, host }: Controller,
  merged: MergedConfig,
  candidates: readonly Candidate[],
  inventory: Inventory,
  signal: AbortSignal,
): Promise<Rehearsal> {
  const others = (['Service', 'Secret', 'ConfigMap'] as const).flatMap((kind) => inventory.list(kind));
  const input = { ...inputOf(pipeline, merged, [...ingressObjects(candidates), ...others]), fleet };
  const rendered = await pipeline.render(input, { signal, caller: 'validate' });
  const { plan } = rendered;
  const losers = Map.groupBy(
    host
      .use(COMPILATIONS)
      .shadowedOf(host.use(PREVIEWS).asRendered(input))!
      .filter(({ reason }) => reason === 'RouteShadowed' || reason === 'HostOwned'),
    ({ origin }) => nameOf(origin.object),
  );
  return {
    served: () =>
      new Served({
        input,
        rendered,
        compiled: host.use(COMPILATIONS).of(host.use(PREVIEWS).asRendered(input)),
      }),
    getsTraffic: (route) =>
      !losers
        .get(nameOf(route.origin.object))
        ?.some(({ message }) => message.startsWith(describeRoute(route))),
    events: Map.groupBy(
      plan.events.filter(({ object }) => object.kind === 'Ingress'),
      ({ object }) => nameOf(object),
    ),
    routes() {
      const reader = new IngressReader({ controllerName, serveWithoutClasses: false });
      const { ingresses } = reader.read({
        ...input,
        settings: input.config.settings,
        contents: { read: () => undefined },
      });
      return new Map(ingresses.map((ingress) => [nameOf(ingress), ingress.routes]));
    },
  };
}

/** The Ingresses, each in the class of its controller, and these classes. */
export function ingressObjects(candidates: readonly Candidate[]): readonly KubeObject[] {
  const { apiVersion, kind } = RESOURCES.IngressClass;
  const classes = Array.from(new Set(candidates.map(({ controller }) => controller)), (name) => ({
    apiVersion,
    kind,
    metadata: { name },
    spec: { controller: controllerName },
  }));
  return [...classes, ...candidates.map(asRead)];
}

/** The configuration and the view for a render of these objects. */
export function inputOf(
  pipeline: Controller['pipeline'],
  merged: MergedConfig,
  objects: readonly KubeObject[],
): Pick<RenderInput, 'config' | 'view'> {
  const byResource = Map.groupBy(
    objects,
    ({ kind }) => kind.toLowerCase().replace(/s$/, 'se').replace(/cy$/, 'cie') + 's',
  );
  const { config } = pipeline.prepare(merged, () => true);
  const fixtures = Object.entries(config.watchedResources).map(
    ([watch, { resources, fieldSelector = '', labelSelector = '' }]) => {
      const [byFields, byLabels] = [parseFieldSelector(fieldSelector), parseLabelSelector(labelSelector)];
      return [
        watch,
        (byResource.get(resources) ?? []).filter((one) => byFields(one) && byLabels(one.metadata.labels)),
      ] as const;
    },
  );
  return { config, view: fixtureView(config.watchedResources, Object.fromEntries(fixtures)) };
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
