import { isIP } from 'node:net';
import type { KubeObject } from '@haptic/core/contract';
import { joined } from '@haptic/collections';
import { hostKey, quoted } from '@haptic/routing';
import { Fault, isFault } from '../api/common.ts';
import { readClass, readGateway, type GatewaySpec } from '../api/gateway.ts';
import { certificateOf, type Certificate } from '../reading/certificates.ts';
import type { Cluster } from '../reading/cluster.ts';
import { find, type Lookups } from '../reading/lookups.ts';
import { Conflicts, ownsHosts, slotOf } from './conflicts.ts';
import { resolveListener, type GatewayListener, type Transport } from './listener.ts';

/** A Gateway or a ListenerSet: what routes attach to. */
export interface Parent {
  readonly object: KubeObject;
  readonly listeners: readonly GatewayListener[];
  readonly refusal: Fault | undefined;
}

/** A port of a Gateway, with its listeners indexed by hostname pattern. */
export interface Port {
  /** Such as `tls-443`. It also names the port in the Gateway's Service. */
  readonly name: string;
  readonly number: number;
  readonly transport: Transport;
  readonly listeners: ReadonlyMap<string, GatewayListener>;
}

export interface Gateway extends Parent {
  readonly spec: GatewaySpec;
  readonly sets: readonly Parent[];
  readonly ports: readonly Port[];
  /** The client certificate for TLS connections to backends. */
  readonly clientCertificate: Certificate | Fault | undefined;
}

const PARENT_NOT_ACCEPTED = new Fault('ParentNotAccepted', 'the Gateway is not accepted');

export interface ClusterWithSets extends Cluster {
  /** The ListenerSets that name a Gateway, the oldest first. */
  setsOf(gateway: KubeObject): readonly Parent[];
}

export function resolveGateway(object: KubeObject, lookups: Lookups<ClusterWithSets>): Gateway | Fault {
  const spec = readGateway(object);
  if (isFault(spec)) return spec;
  const conflicts = new Conflicts();
  const refusal = classRefusal(spec, lookups) ?? refusalOf(spec);
  const listeners = conflicts.add(
    spec.listeners.map((one) => resolveListener(one, object, { object, spec }, lookups)),
  );
  const sets = lookups
    .ask((cluster) => cluster.setsOf(object))
    .map((set): Parent => {
      if (set.refusal) return set;
      if (refusal) return { object: set.object, refusal: PARENT_NOT_ACCEPTED, listeners: [] };
      const judged = conflicts.add(set.listeners);
      return judged === set.listeners ? set : { ...set, listeners: judged };
    });
  const { clientCertificateRef: ref } = spec.tls.backend;
  const clientCertificate = ref && certificateOf(object, ref, 'InvalidClientCertificateRef', lookups);
  const ports = refusal ? [] : portsOf([listeners, ...sets.map((set) => set.listeners)]);
  return { object, spec, refusal, listeners, sets, clientCertificate, ports };
}

export function portOf({ ports }: Gateway, listener: GatewayListener): Port | undefined {
  return ports.find(({ number, transport }) => number === listener.port && transport === listener.transport);
}

/** The addresses that a Gateway asks for. */
export function wantedAddresses({ spec }: Gateway): readonly string[] {
  return [...new Set(spec.addresses.map(({ value }) => value).filter(isAddress))];
}

const isAddress = (text: string): boolean => isIP(text) !== 0 && !text.includes('%');

function refusalOf({ addresses, infrastructure }: GatewaySpec): Fault | undefined {
  if (infrastructure.parametersRef !== undefined)
    return new Fault('InvalidParameters', 'infrastructure.parametersRef is not supported');
  if (addresses.some(({ routability }) => routability !== ''))
    return new Fault('UnsupportedAddress', 'the routability of addresses is not supported');
  const wrong = addresses.find(
    ({ type, value }) => type !== 'IPAddress' || (value !== '' && !isAddress(value)),
  );
  return (
    wrong && new Fault('UnsupportedAddress', `${wrong.type} ${quoted(wrong.value)}: expected an IPAddress`)
  );
}

/** Why a GatewayClass of this controller is not accepted. */
export function refusalOfClass(object: KubeObject): Fault | undefined {
  const spec = readClass(object);
  return isFault(spec) || spec.parametersRef === undefined
    ? undefined
    : new Fault('InvalidParameters', 'parametersRef is not supported; use settings.gateway');
}

function classRefusal({ gatewayClassName: name }: GatewaySpec, lookups: Lookups): Fault | undefined {
  const named = find(lookups, 'gatewayclasses', '', name);
  const refusal = named && refusalOfClass(named);
  return refusal && new Fault(refusal.reason, `the GatewayClass ${name} is not accepted: ${refusal.message}`);
}

function portsOf(lists: readonly (readonly GatewayListener[])[]): readonly Port[] {
  const ports = new Map<number, Port & { readonly listeners: Map<string, GatewayListener> }>();
  for (const listener of joined(lists)) {
    if (!ownsHosts(listener)) continue;
    const { port: number, transport, hostname } = listener;
    const slot = slotOf(listener);
    if (!ports.has(slot))
      ports.set(slot, {
        name: `${transport}-${number}`,
        number,
        transport: transport!,
        listeners: new Map(),
      });
    ports.get(slot)!.listeners.set(hostKey(hostname), listener);
  }
  return [...ports.values()];
}
