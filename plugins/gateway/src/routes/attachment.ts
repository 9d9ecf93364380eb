import type { KubeObject } from '@haptic/core/contract';
import { anyHost, hostKey, type HostPattern } from '@haptic/routing';
import { Fault, hostProblem, isFault, namespaceOf } from '../api/common.ts';
import type { ParentRef, RouteSpec } from '../api/route.ts';
import { portOf, type Gateway, type Parent, type Port } from '../gateways/gateway.ts';
import { intersection, listenerFor } from '../gateways/hosts.ts';
import { isUsable, type GatewayListener } from '../gateways/listener.ts';
import type { Topology } from '../gateways/topology.ts';
import type { Lookups } from '../reading/lookups.ts';
import { mayAttach } from '../reading/permissions.ts';

/** A listener and a hostname on which a route is attached. */
export interface Place {
  readonly listener: GatewayListener;
  readonly port: Port;
  readonly portKey: string;
  readonly isShared: boolean;
  /**
   * Whether an Ingress bind in `settings.ssl.listeners` has the same `portKey`, and so the same routes. The route must then refuse requests
   * over TLS, because it is attached only to an HTTP listener.
   */
  readonly hasTlsTwin: boolean;
  /** The port that clients connect to. */
  readonly publicPort: number;
  readonly host: HostPattern;
  /** The hostname as the route has it. It may be wider than `host`, and decides the precedence. */
  readonly declared: HostPattern;
}

export function hostsOf({ hostnames }: RouteSpec): readonly HostPattern[] {
  return hostnames.length === 0
    ? [anyHost]
    : [...new Map(hostnames.map((host) => [hostKey(host), host])).values()].filter(
        (host) => !hostProblem(host),
      );
}

/** The listeners that a parentRef attaches the route to, or why there is none. */
export function attach(
  route: KubeObject,
  hosts: readonly HostPattern[],
  ref: ParentRef,
  parent: Parent,
  lookups: Lookups,
): readonly GatewayListener[] | Fault {
  const named = parent.listeners.filter(
    ({ name, port }) => name === (ref.sectionName ?? name) && port === (ref.port ?? port),
  );
  if (named.length === 0)
    return new Fault(
      'NoMatchingParent',
      parent.refusal?.message ?? 'no listener has the sectionName and port of the parentRef',
    );
  const allowing = named.filter(
    ({ kinds, owner, allowedRoutes }) =>
      kinds.includes(route.kind) && mayAttach(route, owner, allowedRoutes.namespaces, lookups),
  );
  if (allowing.length === 0)
    return new Fault(
      'NotAllowedByListeners',
      `no listener allows a ${route.kind} of namespace ${namespaceOf(route)}; see its allowedRoutes`,
    );
  const matching = allowing.filter(({ hostname }) => hosts.some((host) => intersection(host, hostname)));
  return matching.length > 0
    ? matching
    : new Fault('NoMatchingListenerHostname', 'no listener has a hostname of the route');
}

export function placesOn(
  gateway: Gateway,
  listener: GatewayListener,
  hosts: readonly HostPattern[],
  lookups: Lookups<Topology>,
): readonly Place[] {
  const port = portOf(gateway, listener);
  if (port === undefined || !isUsable(listener)) return [];
  const answer = lookups.ask(socketOf(port));
  if (answer === undefined) return [];
  const [portKey, isShared, hasTlsTwin, publicPort] = answer;
  return hosts.flatMap((declared) => {
    const host = intersection(declared, listener.hostname);
    return host && listenerFor(port, host) === listener
      ? [{ listener, port, portKey, isShared, hasTlsTwin, publicPort, host, declared }]
      : [];
  });
}

/**
 * Returns a function that looks up the HAProxy socket of a Gateway's port. A route is translated again when that result changes. Arrays are
 * compared item by item, so a tuple of primitives stays equal across renders, where a new object would not.
 */
function socketOf(port: Port) {
  return ({ sockets, settings }: Topology) => {
    const socket = sockets.get(port);
    if (socket === undefined || isFault(socket)) return undefined;
    return [
      socket.key,
      socket.isShared === true,
      Object.keys(settings.ssl.listeners).some((name) => name.split('-')[0] === socket.key),
      settings.gateway.services.enabled ? port.number : socket.port,
    ] as const;
  };
}
