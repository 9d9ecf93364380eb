import type { PreparedRoute } from './prepared-route.ts';

/** Whether a path that a server reads differently, such as one with `%2F`, could bypass an access rule of a host's routes. */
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
  // Only the prefix `/` of an exact host treats all paths alike: under a wildcard, more specific hosts may have per-path rules.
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
