import { perObject } from '@haptic/collections';
import { describeRef, refOf, type Fixtures, type KubeObject, type MergedConfig } from '@haptic/core/contract';
import { isOfOperator, type Served } from '@haptic/inspect/why';
import { isExternalName, readService, type Table } from '@haptic/routing';
import { tablesOf } from './hosts.ts';
import { objectsIn, WATCH } from './kind.ts';

const SERVICE_LABEL = 'kubernetes.io/service-name';

/** The objects of a render without the routes and Services of other hosts. Each Service gets an endpoint. */
export function objectsAbout(served: Served, hosts: ReadonlySet<string>): Fixtures {
  const tables = [...new Set(hosts.values().flatMap((host) => tablesOf(served, host)))];
  const others = originsOf(served.tables).difference(originsOf(tables));
  const isKept = (object: KubeObject): boolean =>
    !others.has(describeRef(refOf(object))) ||
    secureHostsOf(object).some((host) => host.startsWith('*') || hosts.has(host));
  const watches = Object.keys(served.input.config.watchedResources).filter((watch) => watch !== WATCH);
  const objects = Object.fromEntries(
    watches.map((watch) => [watch, objectsIn(served.input, watch).filter(isKept)]),
  );
  if (objects['services'] === undefined || objects['endpointslices'] === undefined) return objects;
  const unused = servicesOfOthers(served, tables);
  const services = objects['services']
    .filter(({ metadata }) => !unused.has(`${metadata.namespace}/${metadata.name}`))
    .map((service) => (isExternalName(service) ? asInternal(service, tables) : service));
  const slices = objects['endpointslices'].filter(
    ({ metadata }) => !unused.has(`${metadata.namespace}/${metadata.labels?.[SERVICE_LABEL]}`),
  );
  return { ...objects, services, endpointslices: [...slices, ...services.map(sliceOf)] };
}

/** `namespace/name` of the Services that the routes of other hosts use, and neither these tables nor the operator's text names. */
function servicesOfOthers(served: Served, own: readonly Table[]): ReadonlySet<string> {
  const named = wordsOfOperator(served.input.config);
  const usedBy = (tables: readonly Table[]) =>
    new Set(
      tables
        .flatMap(({ claims }) => claims.flatMap(({ backends }) => backends))
        .flatMap(({ ref }) => (named.has(ref.service) ? [] : `${ref.namespace}/${ref.service}`)),
    );
  return usedBy(served.tables).difference(usedBy(own));
}

const wordsOfOperator = perObject((config: MergedConfig): ReadonlySet<string> => {
  const { settings, haproxyConfig, templateSnippets, maps, files } = config;
  const texts = [haproxyConfig, ...[templateSnippets, maps, files].flatMap((all) => Object.values(all))]
    .filter(({ origin }) => isOfOperator(origin))
    .map(({ template }) => template);
  return new Set([JSON.stringify(settings), ...texts].join(' ').match(/[a-z\d]+(?:-+[a-z\d]+)*/g));
});

function originsOf(tables: readonly Table[]): ReadonlySet<string> {
  return new Set(tables.flatMap(({ claims }) => claims.map(({ route }) => describeRef(route.origin.object))));
}

/** An Ingress may bring the certificate of a host for which it has no rule. */
function secureHostsOf({ spec }: KubeObject): readonly string[] {
  const { tls } = (spec ?? {}) as { readonly tls?: unknown };
  return Array.isArray(tls) ? (tls as { hosts?: string[] }[]).flatMap(({ hosts }) => hosts ?? []) : [];
}

function portsOf(service: KubeObject) {
  return readService(service)?.spec.ports ?? [];
}

/** A Service of the type ExternalName need not list the ports that routes name. */
function asInternal(service: KubeObject, tables: readonly Table[]): KubeObject {
  const { namespace, name } = service.metadata;
  const used = tables
    .flatMap(({ routes }) => routes.flatMap(({ backends }) => backends))
    .flatMap(({ ref }) => (ref.namespace === namespace && ref.service === name ? ref.port : []));
  const listed = portsOf(service);
  const added = [...new Set(used)].filter((number) => !listed.some(({ port }) => port === number));
  return {
    ...service,
    spec: { ports: [...listed, ...added.map((port) => ({ name: `port-${port}`, port }))] },
  };
}

function sliceOf(service: KubeObject): KubeObject {
  const { namespace = '', name } = service.metadata;
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { namespace, name: `${name}.stand-in`, labels: { [SERVICE_LABEL]: name } },
    addressType: 'IPv4',
    ports: portsOf(service).map((port) => ({
      name: port.name ?? '',
      protocol: port.protocol ?? 'TCP',
      port: 1,
    })),
    endpoints: [{ addresses: ['127.0.0.1'], conditions: { ready: true } }],
  };
}
