import { prepareRoute, refusingReadings, type Route } from '@haptic/routing';
import { nameOf, remark, type Item } from './report.ts';

/**
 * Warnings, by `namespace/name`, for Ingresses that answer 400 to some paths with `%2F`, `;` or a backslash. Such paths could bypass an
 * access rule; other controllers forward them.
 */
export function ambiguousPathRemarks(routes: readonly Route[]): ReadonlyMap<string, Item> {
  const item = remark(
    'ambiguousPaths',
    'differs',
    'a path with %2F, ";" or a backslash gets 400 if a server could read it as another path of the host with further access rules; ' +
      'haproxy-haptic.org/ambiguous-paths: allow forwards it',
  );
  // Skips routes that answer 503, which the report lists already.
  const prepared = routes
    .filter(({ security }) => !security)
    .map(prepareRoute)
    .flatMap((one) => ('problem' in one ? [] : one));
  const hosts = [...Map.groupBy(prepared, ({ table }) => table).values()];
  return new Map(hosts.flatMap(refusingReadings).map(({ route }) => [nameOf(route.origin.object), item]));
}
