import type { Served } from '@haptic/inspect/why';
import { coveringKeys, type Route, type Table } from '@haptic/routing';

/** The tables of all listeners with routes that may serve a host. */
export function tablesOf(served: Served, host: string): readonly Table[] {
  return coveringKeys({ kind: 'exact', name: host })
    .flatMap((key) => served.tablesOf(key))
    .filter(({ routes }) => routes.length > 0);
}

/** False for a wildcard and for a rule without a host, which serve a host only until it gets rules of its own. A listener may name it for a route. */
export function namesItsHost({ host }: Route): boolean {
  return host.kind === 'exact';
}

export function hasRuleFor(served: Served, host: string, namespace: string): boolean {
  return served.tablesOf(host).some(({ namespaces }) => namespaces.includes(namespace));
}

/** The namespace whose rules for the host of this route are older than all others. Undefined if several have the oldest. */
export function ownerOf(served: Served, host: string, { listener }: Route): string | undefined {
  const routes = tablesOf(served, host)
    .flatMap(({ claims }) => claims.map(({ route }) => route))
    .filter((route) => namesItsHost(route) && route.listener.portKey === listener.portKey);
  const oldest = routes.reduce((least, { age = Infinity }) => Math.min(least, age), Infinity);
  const namespaces = new Set(
    routes.filter(({ age }) => age === oldest).map(({ origin }) => origin.object.namespace),
  );
  return namespaces.size === 1 ? [...namespaces][0] : undefined;
}
