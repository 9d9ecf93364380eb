import type { HostPattern } from '../host.ts';
import type { Listener, Route } from '../route.ts';
import type { Table } from '../table.ts';

/** Whether `settings.ssl` is for this route. Listeners of Gateways bring their own certificates. */
export function isOnSharedListener({ listener }: Pick<Route, 'listener'>): boolean {
  return listener.fallThrough === 'namespace';
}

/** The port keys of such routes, and those in the names of binds. */
export function sharedPorts(listeners: readonly Listener[], binds: readonly string[]): readonly string[] {
  const keys = listeners.filter((listener) => isOnSharedListener({ listener })).map(({ portKey }) => portKey);
  return [...new Set([...keys, ...binds.map((name) => name.split('-')[0]!)])].toSorted();
}

/** `shop.test`, `*.shop.test` or `*`. */
export function hostName(host: HostPattern): string {
  if (host.kind === 'any') return '*';
  return host.kind === 'exact' ? host.name : `*.${host.parent}`;
}

/** The hosts with rules in force. The index is built on first use, because most renders need none. */
export class RuleHosts {
  readonly tables: readonly Table[];
  #byHost: Map<string, Table> | undefined;

  constructor(tables: readonly Table[]) {
    this.tables = tables;
  }

  readonly all = (): Iterable<string> => this.#index().keys();

  readonly has = (host: string): boolean => this.#index().has(host);

  /** With `strict` tenancy, a host's table has only routes of the namespace that owns it. */
  readonly isOpenTo = (host: string, namespace: string): boolean =>
    this.#index().get(host)?.namespaces.has(namespace) !== false;

  #index(): ReadonlyMap<string, Table> {
    if (this.#byHost !== undefined) return this.#byHost;
    this.#byHost = new Map();
    for (const table of this.tables) {
      const route = table.routes.find((one) => isOnSharedListener(one.route))?.route;
      if (route !== undefined) this.#byHost.set(hostName(route.host), table);
    }
    return this.#byHost;
  }
}
