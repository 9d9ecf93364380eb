/**
 * The fields of the map value of a target with features, separated by `|`. Operators' copies of snippets and Lua files count them from both
 * ends, so their number and order never change.
 */
export const ROUTE_FIELDS = [
  // Always `_503`. The last rule of the features replaces it by `backend`, so a request that skips these rules reaches no server.
  'target',
  'routeId',
  'flags',
  'backend',
  // The key in features.map.
  'program',
  'maxBody',
  'hsts',
  'serverTimeout',
  'tunnelTimeout',
  'requestTimeout',
  // The number of path segments that a prefix rewrite replaces.
  'segments',
  // The key of the counters of rates and connections.
  'object',
] as const;

export type RouteFields = { readonly [K in (typeof ROUTE_FIELDS)[number]]?: string | number | undefined };

export function routeValue(fields: RouteFields): string {
  return ROUTE_FIELDS.map((name) => fields[name]).join('|');
}
