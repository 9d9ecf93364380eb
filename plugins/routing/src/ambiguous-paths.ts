import type { PreparedRoute } from './prepared-route.ts';

/** Whether a host must refuse paths such as `/a%2Fb`, which a server may read differently than HAProxy, bypassing an access rule. */
export function refusesAmbiguousPaths(routes: readonly PreparedRoute[]): boolean {
  return (
    routes.some(({ route, features }) => route.security ?? features?.protects) &&
    !routes.every(treatsPathsAlike)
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
  return !features?.compiled.some(
    (one) => one && (one.features.rules ?? one.features.externalAuth ?? one.features.rewrites),
  );
}
