import { describeRef } from '@haptic/core/contract';
import { prepareRoute } from '../match/prepared-route.ts';
import type { Route } from '../model/route.ts';
import type { HostTls } from './host-tls.ts';
import { hostName } from './rule-hosts.ts';

/**
 * Returns a function that tells why a passthrough would lead around a guard: a route of its host guards the same Service. Routes of other
 * namespaces have no say.
 */
export function guardFinder(routes: readonly Route[]): (wanted: HostTls) => string | undefined {
  let byHost: ReadonlyMap<string, readonly Route[]> | undefined;
  return ({ hosts, object, passthrough }) => {
    const backend = passthrough?.backend;
    if (backend === undefined) return undefined;
    byHost ??= Map.groupBy(routes, ({ host }) => hostName(host));
    const guarded = hosts
      .flatMap((host) => byHost!.get(host) ?? [])
      .find((route) => route.origin.object.namespace === object.namespace && guards(route, backend.service));
    return guarded && `passthrough would lead around the guards of ${describeRef(guarded.origin.object)}`;
  };
}

function guards(route: Route, service: string): boolean {
  const backends = route.targets.flatMap(({ to }) => (to.kind === 'backend' ? to.backend : []));
  // A closed route does not tell its Service.
  if (backends.length > 0 && !backends.some((backend) => backend.service === service)) return false;
  const prepared = prepareRoute(route);
  return route.security ?? ('route' in prepared && prepared.features?.protects === true);
}
