import type { ObjectRef } from '@haptic/core/contract';
import { joined, orBefore } from '@haptic/collections';
import { decisionList, type DecisionList } from './decision-list.ts';
import { fastList } from './fast-lists.ts';
import { refusesAmbiguousPaths } from '../guards/ambiguous-paths.ts';
import { isGuarded, namespaceOf } from '../guards/route-guards.ts';
import { isStandIn, mergedStandIn, standIn } from '../guards/stand-ins.ts';
import { uniqueEntries, type MapEntry } from '../model/map-entry.ts';
import { parentPrefix } from '../model/path.ts';
import { compareAge, compareConditions, compareRegexes, isLate } from './precedence.ts';
import { ruleOf, type PreparedRoute } from './prepared-route.ts';
import { describeRoute, dropped, type Shadowed } from './shadow.ts';

/** Limits for the rules that HAProxy searches for one request. */
const mostRulesOfPath = 1000;
const mostRegexes = 200;

/** The compiled routes of one host. */
export interface Table {
  readonly name: string;
  /** This table, then the tables of all wider host patterns, from most to least specific. */
  readonly covering: readonly string[];
  /** Routes that can get traffic. */
  readonly routes: readonly PreparedRoute[];
  /** All routes for the host, also those that get no traffic. */
  readonly claims: readonly PreparedRoute[];
  readonly namespaces: readonly string[];
  readonly security: boolean;
  readonly paths: readonly MapEntry[];
  readonly lists: readonly MapEntry[];
  readonly fastLists: readonly MapEntry[];
  readonly weights: readonly MapEntry[];
  readonly redirects: readonly MapEntry[];
  /** Entries of `ids.map` from a `paths.map` key to the route's name in logs, for routes whose map value carries no route id. */
  readonly keyIds: readonly MapEntry[];
  /** Entries of `ids.map` for routes whose map value carries a route id. Several tables may have the same ones. */
  readonly routeIds: readonly MapEntry[];
  readonly shadowed: readonly Shadowed[];
}

/** The routes of a table by path key, each list in order of precedence. */
interface Keyed {
  readonly paths: ReadonlyMap<string, readonly PreparedRoute[]>;
  readonly regexes: readonly PreparedRoute[];
  /** The regexes that follow all prefixes but `/`. */
  readonly late: readonly PreparedRoute[];
}

/** Compiles the routes of one host, or the subset that requests for a more specific host may fall through to. */
export function compileTable(name: string, routes: readonly PreparedRoute[]): Table {
  const { kept, shadowed } = withoutDuplicates(routes);
  const keyed = keyedRoutes(kept, shadowed);
  const inForce = orBefore(joined([keyed.regexes, keyed.late, ...keyed.paths.values()]), routes);
  const { paths, lists, fastLists, keyIds, routeIds } = pathEntries(name, keyed);
  return {
    name,
    covering: inForce[0]?.covering ?? [],
    routes: inForce,
    claims: shadowed.length === 0 ? inForce : routes,
    namespaces: [...new Set(inForce.map(({ route }) => route.origin.object.namespace))],
    security: refusesAmbiguousPaths(routes),
    paths,
    lists,
    fastLists,
    keyIds,
    routeIds,
    weights: uniqueEntries(inForce.map(({ weights }) => weights)),
    redirects: uniqueEntries(inForce.map(({ redirects }) => redirects)),
    shadowed: orBefore(shadowed),
  };
}

/** Of routes with equal paths and conditions, keeps the oldest. */
function withoutDuplicates(routes: readonly PreparedRoute[]): {
  readonly kept: readonly PreparedRoute[];
  readonly shadowed: Shadowed[];
} {
  const first = new Map<string, PreparedRoute>();
  const shadowed: Shadowed[] = [];
  for (const candidate of routes.toSorted(compareAge)) {
    const key = `${candidate.route.path.kind} ${candidate.conditions} ${candidate.pathKey}`;
    const winner = first.get(key);
    if (winner === undefined) first.set(key, candidate);
    else shadowed.push(shadowedBy(candidate, winner));
  }
  return { kept: [...first.values()], shadowed };
}

function shadowedBy({ route }: PreparedRoute, winner: PreparedRoute): Shadowed {
  const by = winner.route.origin;
  const rule = describeRoute(route);
  const message = `${rule} gets no traffic: ${describeRoute(winner.route)} has the same host, path and conditions and is older`;
  return { origin: route.origin, reason: 'RouteShadowed', message, by };
}

/** Groups routes by path key. Beyond the limit of rules, the newest routes are added to `shadowed`. */
function keyedRoutes(byAge: readonly PreparedRoute[], shadowed: Shadowed[]): Keyed {
  const paths = new Map<string, PreparedRoute[]>();
  const regexes: PreparedRoute[] = [];
  for (const candidate of byAge) {
    if (candidate.route.path.kind === 'regex') regexes.push(candidate);
    else if (paths.has(candidate.pathKey)) paths.get(candidate.pathKey)!.push(candidate);
    else paths.set(candidate.pathKey, [candidate]);
  }
  for (const [key, rules] of paths)
    paths.set(key, limited(rules, mostRulesOfPath, compareConditions, shadowed));
  const ordered = limited(regexes, mostRegexes, compareRegexes, shadowed);
  return { paths, regexes: ordered.filter((one) => !isLate(one)), late: ordered.filter(isLate) };
}

/**
 * The oldest `limit` routes and the stand-ins of the other guarded ones, in order of precedence. A namespace has up to `limit` stand-ins;
 * the last one then covers all further routes.
 */
function limited(
  byAge: PreparedRoute[],
  limit: number,
  compare: (a: PreparedRoute, b: PreparedRoute) => number,
  shadowed: Shadowed[],
): PreparedRoute[] {
  if (byAge.length <= limit) return byAge.sort(compare);
  const served = byAge.filter((one) => !isStandIn(one));
  const beyond = served.splice(limit);
  for (const one of beyond) shadowed.push(oneTooMany(one, limit));
  const standIns = byAge.filter(isStandIn).concat(beyond.filter(isGuarded).map(standIn));
  for (const own of Map.groupBy(standIns.sort(compareAge), namespaceOf).values()) {
    if (own.length > limit) own.push(mergedStandIn(own.splice(limit - 1).sort(compare)));
    served.push(...own);
  }
  return served.sort(compare);
}

function oneTooMany(prepared: PreparedRoute, limit: number): Shadowed {
  const what =
    prepared.route.path.kind === 'regex' ? 'regular expressions of one host' : 'rules of one host and path';
  return dropped(prepared.route, 'TooManyRules', `there are ${limit} older ${what}`, isGuarded(prepared));
}

function pathEntries(
  table: string,
  keyed: Keyed,
): Pick<Table, 'paths' | 'lists' | 'fastLists' | 'keyIds' | 'routeIds'> {
  const regexes = sharedRegexes(keyed.regexes);
  const paths: MapEntry[] = [];
  const lists: (readonly MapEntry[])[] = [];
  const fastLists: (readonly MapEntry[])[] = [];
  const keyIds: MapEntry[] = [];
  const routeIds: (readonly MapEntry[])[] = [];
  const keys = new Set(keyed.paths.keys());
  // Add a catch-all path key, so that requests that match no path are still tested against the regex routes.
  if (regexes !== undefined || keyed.late.length > 0) keys.add('/');
  for (const pathKey of keys) {
    const key = `${table}${pathKey}`;
    const candidates = candidatesOf(pathKey, keyed);
    const first = candidates.find((candidate) => candidate !== 'regexes');
    const plain = first && candidates[0] === first && isUnconditional(first) ? first : undefined;
    if (plain !== undefined) {
      paths.push({ key, value: plain.value, objects: objectsOf([plain]) });
      // Logs find a route's name in `ids.map`: by the route id if the map value carries one (it then has a `|`), else by the path key.
      if (plain.value.includes('|')) routeIds.push([taggedId(plain)]);
      else keyIds.push({ key, value: plain.name, objects: objectsOf([plain]) });
      continue;
    }
    const { list, routes } = listOf(candidates, keyed, regexes);
    const value = `?${list.id}|`;
    paths.push({
      key,
      value,
      objects: objectsOf(keyed.paths.get(pathKey) ?? [...keyed.regexes, ...keyed.late]),
    });
    lists.push(list.entries);
    fastLists.push(fastList(value, routes));
    routeIds.push(routes.map(taggedId));
  }
  if (regexes !== undefined) lists.push(regexes.entries);
  return {
    paths: frozen(paths),
    lists: uniqueEntries(lists),
    fastLists: uniqueEntries(fastLists),
    keyIds: frozen(keyIds),
    routeIds: uniqueEntries(routeIds),
  };
}

function frozen(entries: readonly MapEntry[]): readonly MapEntry[] {
  return orBefore(entries.map((entry) => Object.freeze(entry)));
}

type Contender = PreparedRoute | 'regexes';

/** The routes that may answer a request for this key, in order, up to the first one without conditions. */
function candidatesOf(pathKey: string, { paths, regexes, late }: Keyed): readonly Contender[] {
  const at = (key: string): readonly PreparedRoute[] =>
    key === '/' && late.length > 0 ? [...late, ...(paths.get(key) ?? [])] : (paths.get(key) ?? []);
  const known = late.length === 0 ? paths : { has: (key: string) => key === '/' || paths.has(key) };
  const own = at(pathKey);
  const patterns: readonly Contender[] = regexes.length === 0 ? [] : ['regexes'];
  const exact = pathKey.endsWith('?');
  const candidates: Contender[] = exact ? [...own, ...patterns] : [...patterns, ...own];
  let key = parentPrefix(pathKey, known);
  while (key !== undefined && !candidates.some(isUnconditional)) {
    candidates.push(...at(key));
    key = parentPrefix(key, known);
  }
  const end = candidates.findIndex(isUnconditional);
  return end < 0 ? candidates : candidates.slice(0, end + 1);
}

function isUnconditional(candidate: Contender): boolean {
  return candidate !== 'regexes' && candidate.conditions === '' && !isLate(candidate);
}

/** Builds one rule list for all regex routes of a host. The rule lists of its paths refer to it. */
function sharedRegexes(regexes: readonly PreparedRoute[]): DecisionList | undefined {
  if (regexes.length === 0) return undefined;
  return decisionList(regexes.map(ruleOf), objectsOf(regexes));
}

function listOf(
  candidates: readonly Contender[],
  keyed: Keyed,
  regexes: DecisionList | undefined,
): { readonly list: DecisionList; readonly routes: readonly PreparedRoute[] } {
  const routes = candidates.flatMap((candidate) => (candidate === 'regexes' ? keyed.regexes : [candidate]));
  const rules = candidates.map((candidate) => {
    return candidate === 'regexes' ? `@${regexes?.id ?? ''}` : ruleOf(candidate);
  });
  return { list: decisionList(rules, objectsOf(routes)), routes };
}

function taggedId(candidate: PreparedRoute): MapEntry {
  return { key: candidate.id, value: candidate.name, objects: objectsOf([candidate]) };
}

export function objectsOf(routes: readonly PreparedRoute[]): readonly ObjectRef[] {
  if (routes.length === 1) return routes[0]!.objects;
  return [...new Set(routes.map(({ route }) => route.origin.object))];
}
