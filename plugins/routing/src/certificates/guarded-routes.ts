import { describeRef } from '@haptic/core/contract';
import type { Route } from '../model/route.ts';
import type { RouteWarning } from '../service.ts';
import { checkHostTls, type ClientCheck } from './handshake-options.ts';
import type { HostPolicies } from './host-policies.ts';
import type { HostTls } from './host-tls.ts';
import { hostName, isOnSharedListener } from './rule-hosts.ts';

const STRICTNESS = ['any', 'optional', 'required'];

/** Returns a function that applies `change` to a route. Results are cached, because the compiler compares routes by identity. */
function changing(change: Partial<Route>): (route: Route) => Route {
  const changed = new WeakMap<Route, Route>();
  return (route) => {
    if (!changed.has(route)) changed.set(route, Object.freeze({ ...route, ...change }));
    return changed.get(route)!;
  };
}

// `security` makes the host refuse ambiguous paths such as `/admin;x`, which would reach the application through a broader rule.
const closed = changing({
  targets: [{ to: { kind: 'status', status: 503, cause: 'closed' }, weight: 1 }],
  security: true,
});
const confined = changing({ ownHostOnly: true });

/**
 * Enforces the client certificate checks that objects ask for. A route answers 503 if its host does not check as strictly as its object
 * asks, unless it only redirects. The routes of a wildcard host that checks clients get no requests that fall through from other hosts.
 */
export function guardedRoutes(
  routes: readonly Route[],
  wanted: readonly HostTls[],
  policies: HostPolicies,
  warnings: RouteWarning[],
): readonly Route[] {
  const asking = wanted.filter(({ clientCertificates }) => clientCertificates !== undefined);
  if (asking.length === 0) return routes;
  const names = new Set(asking.map(({ object }) => object.name));
  const checks = new Map(asking.map((one) => [describeRef(one.object), checkHostTls(one).clients]));
  return routes.map((route) => {
    const { object } = route.origin;
    const host = hostName(route.host);
    const own = names.has(object.name) ? checks.get(describeRef(object)) : undefined;
    const inForce = isOnSharedListener(route) ? policies.get(host)?.clients : undefined;
    if (own === undefined || satisfies(inForce, own) || isRedirect(route)) {
      return inForce !== undefined && route.host.kind !== 'exact' ? confined(route) : route;
    }
    const message = `its rules for ${host} answer 503, because the host does not check client certificates as this object asks`;
    warnings.push({ object, reason: 'ClientCheckMissing', message });
    return closed(route);
  });
}

function isRedirect({ targets }: Route): boolean {
  return targets.every(({ to }) => to.kind === 'redirect');
}

function satisfies(inForce: ClientCheck | undefined, wanted: ClientCheck): boolean {
  if (inForce === undefined) return false;
  if (inForce.verify === 'closed') return true;
  return (
    inForce.ca?.name === wanted.ca?.name &&
    (wanted.crl === undefined || inForce.crl?.name === wanted.crl.name) &&
    (wanted.subject === '' || inForce.subject === wanted.subject) &&
    STRICTNESS.indexOf(inForce.verify) >= STRICTNESS.indexOf(wanted.verify)
  );
}
