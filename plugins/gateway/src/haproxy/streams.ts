import type { ObjectRef, Server } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import {
  coveringKeys,
  hostKey,
  objectRef,
  readEndpointSlice,
  readService,
  serversOf,
  tlsFiles,
  tlsKeywords,
  type BackendRef,
  type MapEntry,
} from '@haptic/routing';
import { ageOf } from '../api/common.ts';
import { isUsable, terminatesTls, type GatewayListener } from '../gateways/listener.ts';
import type { Topology } from '../gateways/topology.ts';
import { watchOf } from '../reading/cluster.ts';
import type { Stream } from '../routes/stream-rule.ts';
import { isStream, ownSockets } from './ports.ts';

const NOWHERE = '-';
const BY_SERVICE = 'metadata.namespace,metadata.labels.kubernetes\\.io/service-name';

export interface StreamBackend extends ReturnType<typeof tlsFiles> {
  readonly name: string;
  readonly servers: readonly Server[];
  readonly objects: readonly ObjectRef[];
}

/** For each port and host, the route with the most specific hostname, and of those the oldest. */
export function winners(streams: readonly Stream[]): readonly Stream[] {
  const depth = ({ declared }: Stream): number => coveringKeys(declared).length;
  const ranked = streams.toSorted((a, b) => depth(b) - depth(a) || ageOf(a.object) - ageOf(b.object));
  const groups = Map.groupBy(ranked, (stream) => `${stream.port.transport} ${keyOf(stream)}`);
  return Array.from(groups.values(), ([first]) => first!);
}

/**
 * Map entries `<name of the bind>/<host>` → `<backend>=<weight>,…`. Each listener has an entry, so that its hosts never fall through to
 * a less specific listener.
 */
export function streamEntries(streams: readonly Stream[], topology: Topology): readonly MapEntry[] {
  const entries = new Map<string, MapEntry>();
  const put = (key: string, value: string, object: Stream['object']): void =>
    void entries.set(key, { key, value, objects: [objectRef(object)] });
  for (const [port, { key }] of ownSockets(topology).filter(([one]) => isStream(one))) {
    for (const [host, listener] of port.listeners) {
      put(`${key}/${host}`, nextHop(listener, key), listener.owner);
      if (port.transport === 'tls') put(`${key}-tls/${host}`, NOWHERE, listener.owner);
    }
  }
  for (const stream of streams) {
    const shares = stream.targets.map(
      ({ backend, weight }) => `${backend ? nameOf(backend) : NOWHERE}=${weight}`,
    );
    put(keyOf(stream), shares.join() || NOWHERE, stream.object);
  }
  return [...entries.values()];
}

export function streamBackends(streams: readonly Stream[], topology: Topology): readonly StreamBackend[] {
  const uses = streams.flatMap(({ targets, object }) =>
    targets.flatMap(({ backend }) => (backend ? [{ backend, object }] : [])),
  );
  return Array.from(
    Map.groupBy(uses, ({ backend }) => nameOf(backend)),
    ([name, users]) => {
      const { backend } = users[0]!;
      return {
        name,
        servers: serversFor(backend, 'TCP', topology),
        ...tlsFiles(backend.features?.tls ?? {}),
        objects: [...new Set(users.map(({ object }) => objectRef(object)))],
      };
    },
  );
}

/** The content of udp.json, which configures the agent's UDP forwarder. */
export function udpForwards(streams: readonly Stream[], topology: Topology): readonly object[] {
  const sockets = new Map(ownSockets(topology));
  return streams.flatMap((stream) => {
    const targets = stream.targets.map(({ backend, weight }) => {
      const servers = backend ? serversFor(backend, 'UDP', topology) : [];
      return {
        weight,
        servers: servers
          .filter(({ state }) => state === 'ready')
          .map(({ address, port }) => ({ address, port })),
      };
    });
    const { addresses, port } = sockets.get(stream.port)!;
    return addresses.map((address) => ({ address: address || '0.0.0.0', port, targets }));
  });
}

function keyOf({ portKey, listener, host }: Stream): string {
  return `${portKey}${terminatesTls(listener) ? '-tls' : ''}/${hostKey(host)}`;
}

function nextHop(listener: GatewayListener, key: string): string {
  return isUsable(listener) && terminatesTls(listener)
    ? `_${key}-${listener.protocol.toLowerCase()}=1`
    : NOWHERE;
}

export function nameOf({ namespace, service, port, features }: BackendRef): string {
  return `_stream_${namespace}_${service}_${port}${features ? `_${sha256(JSON.stringify(features)).slice(0, 16)}` : ''}`;
}

function serversFor(ref: BackendRef, protocol: string, topology: Topology): readonly Server[] {
  // The Service and its port exist: translating the route resolved them in the same snapshot.
  const service = readService(watchOf(topology, 'services').get(ref.namespace, ref.service)!)!;
  const port = service.spec.ports.find(
    (one) => one.port === ref.port && (one.protocol ?? 'TCP') === protocol,
  )!;
  const slices = watchOf(topology, 'endpointslices').by(BY_SERVICE, ref.namespace, ref.service);
  const tls = ref.features?.tls;
  const keywords = topology.settings.serverKeywords.match(/\S+/g) ?? [];
  return serversOf(
    nameOf(ref),
    service,
    port,
    slices.flatMap((slice) => readEndpointSlice(slice) ?? []),
    [...keywords, ...(tls ? tlsKeywords(tls) : [])],
  );
}
