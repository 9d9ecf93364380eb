import { perObject } from '@haptic/collections';
import { routeFeatures } from '../features/route-features.ts';
import { prepareRoute, type PreparedRoute } from '../match/prepared-route.ts';
import type { PathPattern, Route } from '../model/route.ts';
import { isGuarded } from './route-guards.ts';

// A guarded route that cannot be served keeps its place: a stand-in answers 503, so that its requests reach no other route.

const CLOSED: Route['targets'] = [{ to: { kind: 'status', status: 503, cause: 'closed' }, weight: 1 }];
/** A condition that always holds. With it, a stand-in for a wider match is no duplicate of an open route. */
const ALWAYS = 'p~%5E';

function closed(
  { features: _features, ...route }: Route,
  change?: Partial<Route>,
): PreparedRoute | undefined {
  const prepared = prepareRoute(Object.freeze({ ...route, ...change, targets: CLOSED, security: true }));
  return 'problem' in prepared ? undefined : prepared;
}

export function isStandIn({ route }: PreparedRoute): boolean {
  return route.targets === CLOSED;
}

/** A stand-in with the route's own match. */
export const standIn = perObject(({ route }: PreparedRoute): PreparedRoute => closed(route)!);

/** A stand-in for an invalid route, with a wider match if its own is invalid. Undefined if it has no guard or no request can match. */
export function standInForInvalid(route: Route): PreparedRoute | undefined {
  if (!isGuarded({ route, features: routeFeatures(route) })) return undefined;
  const same = closed(route);
  if (same !== undefined) return same;
  const count = (kind: string): number => route.conditions.filter((one) => one.kind === kind).length;
  const mayMatch = route.path.kind === 'regex' ? route.path.value !== '' : route.path.value.startsWith('/');
  const wider =
    closed(route, { conditions: [] }) ??
    (mayMatch ? closed(route, { conditions: [], path: covering([route.path]) }) : undefined);
  const counts = { method: count('method'), header: count('header'), query: count('query') };
  return wider && { ...wider, conditions: ALWAYS, counts };
}

/** One stand-in for several routes with one path, or with regular expressions. `routes` are in the order of their precedence. */
export function mergedStandIn(routes: readonly PreparedRoute[]): PreparedRoute {
  const { route, counts } = routes[0]!;
  const path = route.path.kind === 'regex' ? covering(routes.map((one) => one.route.path)) : route.path;
  return { ...closed(route, { path, conditions: [] })!, conditions: ALWAYS, counts };
}

/** A regular expression for the literal start that all paths share, with the precedence of the first. */
function covering(paths: readonly PathPattern[]): PathPattern {
  const { value, writtenLength = value.length } = paths[0]!;
  const start = paths.map(literalStart).reduce((common, next) => {
    while (!next.startsWith(common)) common = common.slice(0, -1);
    return common;
  });
  return { kind: 'regex', value: `(?i)${start}`, writtenLength };
}

function literalStart({ kind, value }: PathPattern): string {
  if (kind === 'regex' && hasAlternatives(value)) return '';
  return /^(?:\(\?i\)|\^)*([\w/-]{0,500})(?![*?{])/.exec(value)?.[1]?.replace(/\/+/g, '/') ?? '';
}

/** Whether the pattern may have a `|` outside all groups. */
function hasAlternatives(pattern: string): boolean {
  if (/\\Q|\(\?[#x]/.test(pattern)) return pattern.includes('|');
  let depth = 0;
  for (const token of pattern.match(/\\.|\[\^?\]?(?:\\.|[^\]])*\]|[(|)]/gs) ?? []) {
    if (token === '|' && depth <= 0) return true;
    depth += Number(token === '(') - Number(token === ')');
  }
  return false;
}
