import type { PreparedRoute } from '../match/prepared-route.ts';
import { distinctGuarded, isGuarded, lacksGuardOf, namespaceOf } from './route-guards.ts';

/** What the route says about paths that applications read in several ways; empty if the setting decides. */
export function modeOf({ features }: PreparedRoute): string {
  return features?.compiled.find((one) => one?.features.ambiguousPaths)?.features.ambiguousPaths ?? '';
}

/** Whether a host may refuse paths such as `/a%2Fb`, which a server may read differently than HAProxy, bypassing an access rule. */
export function refusesAmbiguousPaths(routes: readonly PreparedRoute[]): boolean {
  return (
    (routes.some(isGuarded) && !routes.every(treatsPathsAlike)) ||
    routes.some((route) => modeOf(route) === 'refuse')
  );
}

/** The routes of a host that refuse some readings of their paths, because they lack a guard that their namespace has there. */
export function refusingReadings(routes: readonly PreparedRoute[]): readonly PreparedRoute[] {
  const guarded = refusesAmbiguousPaths(routes) ? distinctGuarded(routes) : [];
  return routes.filter(
    (route) =>
      modeOf(route) !== 'allow' &&
      guarded.some((other) => namespaceOf(other) === namespaceOf(route) && lacksGuardOf(route, other)),
  );
}

function treatsPathsAlike({
  route: { host, declaredHost, path, security },
  features,
}: PreparedRoute): boolean {
  // Only the prefix `/` on an exact host can treat all paths alike. Hosts below a wildcard may have rules for single paths.
  if (
    security ||
    features?.isClosed ||
    (declaredHost ?? host).kind !== 'exact' ||
    path.kind !== 'prefix' ||
    path.value !== '/'
  )
    return false;
  const scopes = (features?.compiled ?? []).flatMap((one) => (one ? [one, ...one.enforced] : []));
  return !scopes.some((one) => one.features.rules ?? one.features.externalAuth ?? one.features.rewrites);
}
