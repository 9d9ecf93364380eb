import { ListInput, NONE } from '@haptic/collections';
import type { HostPattern } from '../model/host.ts';
import type { Listener, Route } from '../model/route.ts';
import type { Table } from '../match/table.ts';
import { wildcardOf } from './wildcard.ts';

/** Whether the route is on a port of the Ingresses, where `settings.ssl` applies. A Gateway's own ports have their own TLS settings. */
export function isOnSharedListener({ listener }: Pick<Route, 'listener'>): boolean {
  return listener.fallThrough === 'namespace';
}

/** The keys of the ports that `settings.ssl` applies to. A key is a `bind` name up to its first `-`: `i80` for `i80-tls`. */
export function sharedPorts(listeners: readonly Listener[], binds: readonly string[]): readonly string[] {
  const keys = listeners.filter((listener) => isOnSharedListener({ listener })).map(({ portKey }) => portKey);
  return [...new Set([...keys, ...binds.map((name) => name.split('-')[0]!)])].toSorted();
}

/** `shop.test`, `*.shop.test` or `*`. */
export function hostName(host: HostPattern): string {
  if (host.kind === 'any') return '*';
  return host.kind === 'exact' ? host.name : `*.${host.parent}`;
}

/** Given `*.shop.test`, finds the hosts with routing rules that it covers, such as `a.shop.test` and `*.shop.test` itself. */
export type HostsBelow = (wildcard: string) => readonly string[];

/** The namespaces that have served routes for exactly this host, such as `shop.test` or `*.shop.test`. */
export type NamespacesOn = (host: string) => readonly string[];

/** An index of the hosts that have served routes. An incremental `List` that looks a host up here is updated when the answer changes. */
export class RuleHosts {
  readonly tables = new ListInput<Table>();
  readonly #byHost = this.tables
    .filter(({ routes }) => routes.some(({ route }) => isOnSharedListener(route)))
    .groupBy(hostOf);
  readonly #byWildcard = this.#byHost.map(([table]) => hostOf(table!)).groupBy(wildcardOf);

  readonly below: HostsBelow = (wildcard) => this.#byWildcard.get(wildcard);

  readonly namespacesOn: NamespacesOn = (host) => this.#byHost.get(host).at(-1)?.namespaces ?? NONE;

  /** Whether a host is unclaimed or has routes of this namespace. For `strict` tenancy, where only one namespace has routes on a host. */
  readonly isOpenTo = (host: string, namespace: string): boolean =>
    this.#byHost.get(host).at(-1)?.namespaces.includes(namespace) !== false;

  has(host: string): boolean {
    return this.#byHost.has(host);
  }
}

function hostOf({ routes }: Table): string {
  return hostName(routes[0]!.route.host);
}
