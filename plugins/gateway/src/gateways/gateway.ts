import { isIP } from 'node:net';
import type { KubeObject } from '@haptic/core/contract';
import { hostKey, quoted } from '@haptic/routing';
import { Fault, GROUP, isFault, namespaceOf, oldestFirst } from '../api/common.ts';
import { readGateway, readListenerSet, type GatewaySpec, type ListenerSpec } from '../api/gateway.ts';
import { certificateOf, type Certificate } from '../reading/certificates.ts';
import { watchOf } from '../reading/cluster.ts';
import type { Lookups } from '../reading/lookups.ts';
import { mayAttach } from '../reading/permissions.ts';
import { ownsHosts, withConflicts } from './conflicts.ts';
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

export function resolveGateway(object: KubeObject, lookups: Lookups): Gateway | Fault {
  const spec = readGateway(object);
  if (isFault(spec)) return spec;
  const all: GatewayListener[] = [];
  const add = (owner: KubeObject, specs: readonly ListenerSpec[]): readonly GatewayListener[] => {
    const listeners = withConflicts(
      specs.map((one) => resolveListener(one, owner, { object, spec }, lookups)),
      all,
    );
    all.push(...listeners);
    return listeners;
  };
  const refusal = refusalOf(spec);
  const listeners = add(object, spec.listeners);
  const sets = setsOf(object, lookups).map(([set, specs]): Parent => {
    const why = mayAttach(set, object, spec.allowedListeners.namespaces, lookups)
      ? refusal && new Fault('ParentNotAccepted', 'the Gateway is not accepted')
      : new Fault('NotAllowed', 'spec.allowedListeners of the Gateway does not allow this namespace');
    return { object: set, refusal: why, listeners: why ? [] : add(set, specs) };
  });
  const { clientCertificateRef: ref } = spec.tls.backend;
  const clientCertificate = ref && certificateOf(object, ref, 'InvalidClientCertificateRef', lookups);
  return { object, spec, refusal, listeners, sets, clientCertificate, ports: refusal ? [] : portsOf(all) };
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

function setsOf(
  gateway: KubeObject,
  lookups: Lookups,
): readonly (readonly [KubeObject, readonly ListenerSpec[]])[] {
  const named = lookups.ask((cluster) =>
    watchOf(cluster, 'listenersets').by('spec.parentRef.name', gateway.metadata.name),
  );
  return oldestFirst(named).flatMap((set) => {
    const spec = readListenerSet(set);
    if (isFault(spec)) return [];
    const { group, kind, namespace = namespaceOf(set) } = spec.parentRef;
    return group === GROUP && kind === 'Gateway' && namespace === namespaceOf(gateway)
      ? [[set, spec.listeners] as const]
      : [];
  });
}

function portsOf(all: readonly GatewayListener[]): readonly Port[] {
  const groups = Map.groupBy(all.filter(ownsHosts), ({ transport, port }) => `${transport}-${port}`);
  return Array.from(groups, ([name, listeners]) => ({
    name,
    number: listeners[0]!.port,
    transport: listeners[0]!.transport!,
    listeners: new Map(listeners.map((listener) => [hostKey(listener.hostname), listener])),
  }));
}
