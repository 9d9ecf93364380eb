import type { JsonObject, KubeObject } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import type { Manifest } from '@haptic/kube';
import type { PluginResource } from '@haptic/publish';
import { GROUP, isFault, namespaceOf } from '../api/common.ts';
import { watchOf, type Cluster } from '../reading/cluster.ts';
import type { Settings } from '../settings.ts';
import { wantedAddresses, type Gateway } from './gateway.ts';
import { http3Ports } from './http3.ts';
import type { Sockets } from './sockets.ts';

const LONGEST_LABEL = 63;

type Port = { name: string; protocol: string; port: number; targetPort?: number };
type Endpoint = { addresses: string[]; conditions?: { ready?: boolean }; nodeName?: string; zone?: string };

export function serviceName({ metadata: { name } }: KubeObject, { gateway }: Settings): string {
  const digest = sha256(`${gateway.controllerName} ${name}`).slice(0, 8);
  return `haptic-${name.replaceAll('.', '-').slice(0, 40)}-${digest}`;
}

export const sliceName = (service: string, family: string): string => `${service}-${family.toLowerCase()}`;

export function liveService({ object }: Gateway, cluster: Cluster): KubeObject | undefined {
  return watchOf(cluster, 'services').get(namespaceOf(object), serviceName(object, cluster.settings));
}

/**
 * The Service that gives a Gateway its address, and its EndpointSlices. The controller writes the slices itself, because a Service's
 * selector cannot find the HAProxy pods, which are in another namespace.
 */
export function resourcesOf(gateway: Gateway, sockets: Sockets, cluster: Cluster): readonly PluginResource[] {
  const quic = http3Ports(gateway, sockets, cluster.settings);
  const ports = gateway.ports.flatMap((port) => {
    const socket = sockets.get(port);
    if (socket === undefined || isFault(socket)) return [];
    return [
      {
        name: port.name,
        protocol: port.transport === 'udp' ? 'UDP' : 'TCP',
        port: port.number,
        targetPort: socket.port,
      },
      ...(quic.includes(port)
        ? [{ name: `quic-${port.number}`, protocol: 'UDP', port: port.number, targetPort: socket.port }]
        : []),
    ];
  });
  const live = liveService(gateway, cluster);
  // If no port of the Gateway is valid, its Service keeps the last ports, without endpoints, so that the address is not lost.
  const servicePorts = ports.length > 0 ? ports : (live?.['spec'] as { ports?: Port[] } | undefined)?.ports;
  if (servicePorts === undefined) return [];
  const slicePorts = ports.map(({ targetPort, ...port }) => ({ ...port, port: targetPort }));
  const families = cluster.settings.gateway.addresses.includes('::') ? ['IPv4', 'IPv6'] : ['IPv4'];
  return [
    { object: serviceOf(gateway, servicePorts, cluster.settings), live },
    ...families.map((family) => sliceOf(gateway, family, slicePorts, cluster)),
  ];
}

function serviceOf(gateway: Gateway, ports: readonly Port[], settings: Settings): JsonObject {
  const { object, spec } = gateway;
  const { services } = settings.gateway;
  const { name } = object.metadata;
  // Use loadBalancerIP, not externalIPs, with which a Gateway's owner could intercept cluster traffic to any address.
  const [loadBalancerIP] = wantedAddresses(gateway);
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      ...ownedBy(object),
      name: serviceName(object, settings),
      labels: {
        ...spec.infrastructure.labels,
        ...(name.length <= LONGEST_LABEL && { [`${GROUP}/gateway-name`]: name }),
      },
      annotations: { ...spec.infrastructure.annotations, ...services.annotations },
    },
    spec: { loadBalancerIP, ...services.spec, ports },
  } satisfies Manifest['Service'];
}

function sliceOf(
  { object: gateway }: Gateway,
  addressType: string,
  ports: readonly Port[],
  cluster: Cluster,
): PluginResource {
  const service = serviceName(gateway, cluster.settings);
  const name = sliceName(service, addressType);
  const labels = {
    'kubernetes.io/service-name': service,
    'endpointslice.kubernetes.io/managed-by': 'gateway.haproxy-haptic.org',
  };
  const endpoints = watchOf(cluster, 'gatewayPods')
    .list()
    .filter((slice) => slice['addressType'] === addressType)
    .flatMap((slice) => (slice['endpoints'] ?? []) as readonly Endpoint[])
    .map(({ addresses, conditions, nodeName, zone }) => ({ addresses, conditions, nodeName, zone }));
  const metadata = { ...ownedBy(gateway), name, labels };
  return {
    object: {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata,
      addressType,
      ports,
      endpoints,
    } satisfies Manifest['EndpointSlice'],
    live: watchOf(cluster, 'gatewaySlices').get(namespaceOf(gateway), name),
  };
}

function ownedBy({ apiVersion, kind, metadata: { namespace, name, uid } }: KubeObject) {
  return { namespace, ownerReferences: [{ apiVersion, kind, name, uid }] };
}
