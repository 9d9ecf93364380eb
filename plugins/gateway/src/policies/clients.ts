import { perObject } from '@haptic/collections';
import { textInForce, type MergedConfig } from '@haptic/core/contract';
import { handshakeWords, type PortProxies } from '@haptic/routing';
import { isFault } from '../api/common.ts';
import type { GatewayListener } from '../gateways/listener.ts';
import { keyOfParent } from '../gateways/route-parents.ts';
import type { Topology } from '../gateways/topology.ts';
import type { Lookups } from '../reading/lookups.ts';
import { servicesOn } from '../routes/references.ts';
import type { Clients } from './policy-spec.ts';
import { NO_POLICIES, within } from './precedence.ts';
import { policyOf } from './route-policies.ts';
import { levelsOf, policiesOn } from './targets.ts';

/** What the field `clients` of all policies makes of ports and listeners. */
export interface ClientOptions {
  readonly proxies: readonly PortProxies[];
  /** Options of a listener's lines in the crt-list. */
  readonly handshakes: ReadonlyMap<GatewayListener, string>;
}

export const NO_CLIENT_OPTIONS: ClientOptions = { proxies: [], handshakes: new Map() };

/** By a field of `clients`, the snippets that apply it, and what such a snippet has. */
const READERS = {
  trustedProxies: { 'client-address': /portProxies/ },
  tls: {
    'frontend-bind-gateway': /gateway-crt-lines|\.options/,
    'section-gateway-ports': /gateway-crt-lines|\.options/,
  },
};

export const ignoringSnippets = perObject((config: MergedConfig) => {
  const lacking = (readers: Readonly<Record<string, RegExp>>): string | undefined =>
    Object.keys(readers).find((name) => !readers[name]!.test(textInForce(config, name) ?? ''));
  return { trustedProxies: lacking(READERS.trustedProxies), tls: lacking(READERS.tls) };
});

export function clientOptions(topology: Topology): ClientOptions {
  const lookups: Lookups<Topology> = { ask: (question) => question(topology) };
  const clientsOf = (listener: GatewayListener): Clients => {
    const { gateway } = topology.parents.get(keyOfParent(listener.owner))!;
    const { clients, enforcedClients } = levelsOf(gateway, listener)
      .map(([target, section]) =>
        policiesOn(target, section, lookups).map((one) => policyOf(one, servicesOn(gateway), lookups)),
      )
      .reduce(within, NO_POLICIES);
    return { ...clients, ...enforcedClients };
  };
  const proxies = new Map<string, PortProxies>();
  const handshakes = new Map<GatewayListener, string>();
  for (const [{ transport, listeners }, socket] of topology.sockets) {
    if (isFault(socket) || socket.isShared || (transport !== 'http' && transport !== 'tls')) continue;
    for (const listener of listeners.values()) {
      const { trustedProxies: networks, ...tls } = clientsOf(listener);
      if (networks) proxies.set(socket.key, { portKey: socket.key, networks });
      if (Object.keys(tls).length > 0)
        handshakes.set(listener, handshakeWords(tls, topology.settings.ssl.minVersion));
    }
  }
  return { proxies: [...proxies.values()], handshakes };
}
