import type { HostPattern } from '../host.ts';
import { ListInput } from '../incremental/index.ts';
import type { Listener, Route } from '../route.ts';
import type { Table } from '../table.ts';
import { wildcardOf } from './wildcard.ts';

/** Whether `settings.ssl` applies to this route. Gateway listeners have their own TLS settings. */
export function isOnSharedListener({ listener }: Pick<Route, 'listener'>): boolean {
  return listener.fallThrough === 'namespace';
}

/** The port keys that `settings.ssl` applies to, from the listeners of routes and the names of binds. */
export function sharedPorts(listeners: readonly Listener[], binds: readonly string[]): readonly string[] {
  const keys = listeners.filter((listener) => isOnSharedListener({ listener })).map(({ portKey }) => portKey);
  return [...new Set([...keys, ...binds.map((name) => name.split('-')[0]!)])].toSorted();
}

/** `shop.test`, `*.shop.test` or `*`. */
export function hostName(host: HostPattern): string {
  if (host.kind === 'any') return '*';
  return host.kind === 'exact' ? host.name : `*.${host.parent}`;
}

/** Finds the hosts with rules that a wildcard covers, itself included. */
export type HostsBelow = (wildcard: string) => readonly string[];

/** Indexes the hosts that have served rules, for lookups from `List` callbacks. */
export class RuleHosts {
  readonly tables = new ListInput<Table>();
  readonly #byHost = this.tables
    .filter(({ routes }) => routes.some(({ route }) => isOnSharedListener(route)))
    .groupBy(hostOf);
  readonly #byWildcard = this.#byHost.map(([table]) => hostOf(table!)).groupBy(wildcardOf);

  readonly below: HostsBelow = (wildcard) => this.#byWildcard.get(wildcard);

  /** With `strict` tenancy a host has routes of only one namespace, which is its owner. */
  readonly isOpenTo = (host: string, namespace: string): boolean =>
    this.#byHost.get(host).at(-1)?.namespaces.includes(namespace) !== false;

  has(host: string): boolean {
    return this.#byHost.has(host);
  }
}

function hostOf({ routes }: Table): string {
  return hostName(routes[0]!.route.host);
}
