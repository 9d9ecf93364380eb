import { isIP } from 'node:net';
import { compareText, flatText } from '@haptic/collections';
import type { Server } from '@haptic/core/contract';
import { digest } from '../model/digest.ts';
import type { Endpoint, EndpointSlice, Service } from '../model/kube-objects.ts';
import type { ServicePort } from '../model/service-port.ts';

/** HAProxy's limit for a guid. */
const longestGuid = 127;
const serverName = /^[A-Za-z0-9_.:-]{1,253}$/;

/** An endpoint that may become a server. */
interface ServerCandidate {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly ready: boolean;
}

/**
 * The servers of a backend: all ready endpoints, and terminating ones that still serve. The latter drain while another endpoint is
 * ready. Endpoints of Services with `publishNotReadyAddresses` are ready until they are gone. Servers are named after pods, so that
 * a pod keeps its server when it moves to another EndpointSlice.
 */
export function serversOf(
  backend: string,
  service: Service,
  port: ServicePort,
  slices: readonly EndpointSlice[],
  keywords: readonly string[],
): readonly Server[] {
  const candidates = ofOneFamily(service, port, slices);
  const anyReady = candidates.some(({ ready }) => ready);
  const servers = new Map<string, Server>();
  for (const { name, address, port, ready } of candidates.toSorted(preferredFirst)) {
    if (servers.has(name)) continue;
    const state = ready || !anyReady ? 'ready' : 'drain';
    const guid = serverGuid(backend, name);
    servers.set(name, Object.freeze({ name, address, port, state, keywords, guid }));
  }
  return Object.freeze([...servers.values()].toSorted((a, b) => compareText(a.name, b.name)));
}

/** The cluster IP as the only endpoint; undefined for a headless Service. */
export function clusterIpSlices({ spec }: Service, port: ServicePort): readonly EndpointSlice[] | undefined {
  const address = spec.clusterIP ?? '';
  if (isIP(address) === 0) return undefined;
  return [
    {
      addressType: `IPv${isIP(address)}`,
      endpoints: [{ addresses: [address], conditions: {} }],
      ports: [port],
    },
  ];
}

/** A Service with two address families lists each pod twice. Only its first family with endpoints is used. */
function ofOneFamily(
  service: Service,
  port: ServicePort,
  slices: readonly EndpointSlice[],
): readonly ServerCandidate[] {
  const families = new Set([...(service.spec.ipFamilies ?? []), 'IPv4', 'IPv6']);
  for (const family of families) {
    const candidates = slices
      .filter(({ addressType }) => addressType === family)
      .flatMap((slice) => candidatesOf(slice, port));
    if (candidates.length > 0) return candidates;
  }
  return [];
}

function candidatesOf(slice: EndpointSlice, servicePort: ServicePort): readonly ServerCandidate[] {
  const wanted = servicePort.name ?? '';
  const protocol = servicePort.protocol ?? 'TCP';
  const port = (slice.ports ?? []).find(
    (candidate) => (candidate.name ?? '') === wanted && (candidate.protocol ?? 'TCP') === protocol,
  )?.port;
  if (port === undefined || port === null) return [];
  return (slice.endpoints ?? []).flatMap((endpoint) => candidateOf(endpoint, port) ?? []);
}

function candidateOf(
  { addresses, conditions, targetRef }: Endpoint,
  port: number,
): ServerCandidate | undefined {
  const [address] = addresses;
  if (address === undefined || isIP(address) === 0) return undefined;
  const ready = conditions.ready ?? true;
  // If `serving` is absent, assume that an unready endpoint still serves only if it is terminating.
  const isEnding = conditions.serving ?? conditions.terminating === true;
  if (!ready && !isEnding) return undefined;
  const pod = targetRef?.kind === 'Pod' ? targetRef.name : undefined;
  const name = pod !== undefined && serverName.test(pod) ? pod : `${address}-${port}`;
  return { name, address, port, ready };
}

/** Orders the endpoints of a pod that is listed twice: ready before terminating, then by address. */
function preferredFirst(a: ServerCandidate, b: ServerCandidate): number {
  return (
    Number(b.ready) - Number(a.ready) ||
    compareText(a.name, b.name) ||
    compareText(a.address, b.address) ||
    a.port - b.port
  );
}

function serverGuid(backend: string, name: string): string {
  const guid = flatText('srv:', backend, ':', name);
  return guid.length <= longestGuid ? guid : `srv:${digest(guid)}`;
}
