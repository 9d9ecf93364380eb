import { prepareRoute, refusesAmbiguousPaths, type Route } from '@haptic/routing';
import { nameOf, remark, type Item } from './report.ts';

/**
 * Warnings, by `namespace/name`, for Ingresses on hosts where HAPTIC answers 400 to paths with `%2F`, `;` or a backslash. Such paths could
 * bypass an access rule; other controllers forward them.
 */
export function ambiguousPathRemarks(routes: readonly Route[]): ReadonlyMap<string, Item> {
  const item = remark(
    'ambiguousPaths',
    'differs',
    'paths with %2F, ";" or a backslash get 400, because they could lead around an access rule of the host',
  );
  // Skips routes that answer 503, which the report lists already.
  const prepared = routes
    .filter(({ security }) => !security)
    .map(prepareRoute)
    .flatMap((one) => ('problem' in one ? [] : one));
  const hosts = [...Map.groupBy(prepared, ({ table }) => table).values()].filter(refusesAmbiguousPaths);
  return new Map(hosts.flat().map(({ route }) => [nameOf(route.origin.object), item]));
}
