import type { ObjectRef } from '@haptic/core/contract';
import { flatText, NONE, orBefore, perObject } from '@haptic/collections';
import { backendName, backendProblem } from '../backends/backend.ts';
import {
  asGuarding,
  conditionProblem,
  conditionText,
  encodeText,
  pathRegexText,
} from '../model/condition.ts';
import { digest } from '../model/digest.ts';
import type { CompiledFeatures } from '../features/compile.ts';
import { featuredValue, routeFeatures, type RouteFeatures } from '../features/route-features.ts';
import { coveringTables, hostKey, isValidHost } from '../model/host.ts';
import type { MapEntry } from '../model/map-entry.ts';
import { canonicalPath, exactKey, pathProblem, prefixKey } from '../model/path.ts';
import { quoted } from '../model/quoted.ts';
import { redirectProblem, redirectText } from '../model/redirect.ts';
import type { BackendRef, Cause, Destination, Route, Target } from '../model/route.ts';
import { routeName } from './shadow.ts';
import type { UsedBackend } from '../backends/used-backend.ts';
import { letterShares, mostTargets } from './weights.ts';

const objectName = /^[A-Za-z0-9._:-]{1,253}$/;
const portKey = /^[a-z0-9]{1,32}$/;
const longestRegex = 1024;
/** Longest text of a rule in `lists.map`. A map line has to hold at least one rule. */
const longestRule = 8000;

/** A route with everything that can be computed without the other routes. */
export interface PreparedRoute {
  readonly route: Route;
  /** `namespace/name/rule` */
  readonly name: string;
  /** The route id in map values: `=` and a digest. */
  readonly id: string;
  /** Name of the route's routing table, such as `i80/shop.test`; `i80/shop.test^*.test` if its listener narrowed the host from `*.test`. */
  readonly table: string;
  /** The names of the route's routing table and of those for all wider host patterns, most specific first. */
  readonly covering: readonly string[];
  /** The path part of the route's key in `paths.map`: `/cart/` for a prefix, `/cart` for a partial one, `/cart/?` for an exact path. For a regex, the pattern. */
  readonly pathKey: string;
  readonly conditions: string;
  readonly counts: { readonly method: number; readonly header: number; readonly query: number };
  /** The value in `paths.map` if no other route and no condition is involved. */
  readonly value: string;
  /** `value` with the route id added. */
  readonly tagged: string;
  readonly weights: readonly MapEntry[];
  readonly redirects: readonly MapEntry[];
  readonly backends: readonly UsedBackend[];
  /** The Kubernetes object that defines the route, as a list of one. */
  readonly objects: readonly ObjectRef[];
  /** Undefined for a route without features. */
  readonly features: RouteFeatures | undefined;
}

/** Prepares a route, or returns the result of the last call for the same object. */
export const prepareRoute = perObject(prepare);

/** A route as an item of a `lists.map` value, which the Lua router tries in order: `<conditions>><percent-encoded target>`. */
export function ruleOf({ route: { path, security }, conditions, features, tagged }: PreparedRoute): string {
  const tests = [path.kind === 'regex' ? pathRegexText(path.value) : '', conditions]
    .filter(Boolean)
    .join('&');
  return `${(security ?? features?.protects) ? asGuarding(tests) : tests}>${encodeText(tagged)}`;
}

function prepare(route: Route): PreparedRoute | { readonly problem: string } {
  const problem = routeProblem(route);
  if (problem !== undefined) return { problem };
  const { origin, listener, host, path, conditions } = route;
  const { object, rule } = origin;
  const objects = [object];
  const redirects = route.targets.flatMap(({ to }) => {
    return to.kind === 'redirect' ? [redirectText(to.redirect, path)] : [];
  });
  // The route id is part of the keys in redirects.map. Hash the redirects into it, so that a changed redirect gets a new key.
  const identity: unknown[] = [object.kind, object.namespace, object.name, rule, redirects];
  const features = routeFeatures(route);
  // The id is also part of the keys of the auth cache, and a verdict for one path of a rule must not open another.
  if (features?.compiled.some(cachesVerdicts)) identity.push(path, conditions);
  // Metrics tell routes apart by their ids and paths, and no key of a map holds a regex.
  else if (path.kind === 'regex') identity.push(path.value);
  const id = flatText('=', digest(JSON.stringify(identity)));
  const target = targetValue(route, id, features);
  const result: PreparedRoute = {
    route,
    name: routeName(origin),
    id,
    table: `${listener.portKey}/${hostKey(host)}${route.declaredHost ? `^${hostKey(route.declaredHost)}` : ''}`,
    covering: coveringTables(listener.portKey, host),
    pathKey: pathKeyOf(route),
    conditions: conditionText(conditions),
    counts: countsOf(route),
    value: target.value,
    tagged: target.tagged,
    weights: orBefore(target.weights),
    redirects:
      redirects.length === 0
        ? NONE
        : redirects.map((value, index) => ({ key: redirectId(id, index), value, objects })),
    backends: backendsOf(route, features).map((ref) => ({ name: backendName(ref), ref, objects })),
    objects,
    features,
  };
  // Encoding the route just to check its length is skipped for short ones. Percent-encoding turns one character into at most nine.
  const mayBeLong = conditions.length > 0 || 9 * (path.value.length + target.tagged.length) > longestRule / 2;
  if (mayBeLong && ruleOf(result).length > longestRule)
    return { problem: 'its conditions are too long together' };
  return result;
}

/** The id of one redirect of a route. It starts with the route id, so the prefix lookup in `ids.map` still finds the route. */
function redirectId(id: string, index: number): string {
  return index <= 0 ? id : `${id}.${index}`;
}

/** The backends of the targets, and those that features send requests to. */
function backendsOf({ targets }: Route, features: RouteFeatures | undefined): readonly BackendRef[] {
  const own = targets.flatMap(({ to }) => (to.kind === 'backend' ? to.backend : []));
  if (features === undefined) return own;
  if (features.isClosed) return [];
  for (const compiled of features.compiled) {
    for (const { backend } of compiled?.calls ?? []) if (backend !== undefined) own.push(backend);
  }
  return own;
}

function routeProblem(route: Route): string | undefined {
  const { origin, listener, host, path, conditions, targets } = route;
  if (!objectName.test(origin.object.name)) return `${quoted(origin.object.name)} is no object's name`;
  if (!objectName.test(origin.object.namespace)) return `${quoted(origin.object.namespace)} is no namespace`;
  if (!portKey.test(listener.portKey)) return `${quoted(listener.portKey)} is no port key`;
  if (!isValidHost(host)) return 'the host is no DNS name';
  return (
    (path.kind === 'regex' ? regexProblem(path.value) : pathProblem(path.value)) ??
    conditions.map(conditionProblem).find((problem) => problem !== undefined) ??
    targetsProblem(targets, path)
  );
}

function regexProblem(pattern: string): string | undefined {
  if (pattern === '' || !pattern.isWellFormed()) return 'the regular expression is empty or not Unicode';
  if (pattern.length > longestRegex)
    return `the regular expression is longer than ${longestRegex} characters`;
  return undefined;
}

function targetsProblem(targets: Route['targets'], path: Route['path']): string | undefined {
  if (targets.length > mostTargets) return `it has more than ${mostTargets} targets`;
  for (const { to, weight } of targets) {
    if (!Number.isInteger(weight) || weight < 0 || weight > 1_000_000) return `${weight} is no weight`;
    const problem = destinationProblem(to, path);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function destinationProblem(to: Destination, path: Route['path']): string | undefined {
  if (to.kind === 'status') return undefined;
  return to.kind === 'backend' ? backendProblem(to.backend) : redirectProblem(to.redirect, path);
}

function pathKeyOf({ path: { kind, value, partial } }: Route): string {
  if (kind === 'regex') return value;
  if (kind === 'prefix' && partial) return canonicalPath(value);
  return kind === 'exact' ? exactKey(canonicalPath(value)) : prefixKey(canonicalPath(value));
}

const NO_CONDITIONS = { method: 0, header: 0, query: 0 };

function countsOf({ conditions }: Route): PreparedRoute['counts'] {
  if (conditions.length === 0) return NO_CONDITIONS;
  const counts = { ...NO_CONDITIONS };
  for (const { kind } of conditions) counts[kind] += 1;
  return counts;
}

/** A route's map value, both without and with the route id, and its entries for `weights.map`. */
function targetValue(
  route: Route,
  id: string,
  features: RouteFeatures | undefined,
): { readonly value: string; readonly tagged: string; readonly weights: readonly MapEntry[] } {
  const { origin, targets } = route;
  const taggedValue = (target: Target, index: number): string => {
    const backend = destinationName(target.to);
    const compiled = features?.compiled[index];
    const own = redirectId(id, targets.filter(({ to }) => to.kind === 'redirect').indexOf(target));
    return compiled
      ? featuredValue(route, target, { id: own, backend }, compiled)
      : flatText(backend, '|', own, '|');
  };
  const [only, second] = targets.filter(({ weight }) => weight > 0);
  const cause = features?.isClosed ? 'closed' : !second && only && causeOf(only.to);
  // The backend _503 reads the cause. The field before it is empty, since only routes with features have flags.
  if (cause) return { value: `_503|${id}||${cause}`, tagged: `_503|${id}||${cause}`, weights: [] };
  if (only === undefined) return { value: '_500', tagged: `_500|${id}|`, weights: [] };
  if (second === undefined) {
    const index = targets.indexOf(only);
    const tagged = taggedValue(only, index);
    const needsId = only.to.kind === 'redirect' || features?.compiled[index] !== undefined;
    return { value: needsId ? tagged : destinationName(only.to), tagged, weights: [] };
  }
  const { text, letters } = letterShares(targets.map(({ weight }) => weight));
  const values = targets.flatMap((target, index) => {
    const letter = letters[index];
    return letter === undefined ? [] : [[letter, taggedValue(target, index)] as const];
  });
  const key = `%${digest(JSON.stringify([text, values]))}`;
  const objects = [origin.object];
  const weights = [
    { key, value: text, objects },
    ...values.map(([letter, value]) => ({ key: `${key}|${letter}`, value, objects })),
  ];
  return { value: `${key}|`, tagged: `${key}|`, weights };
}

function cachesVerdicts(compiled: CompiledFeatures | undefined): boolean {
  return (
    compiled?.features.externalAuth?.cache !== undefined || compiled?.enforced?.some(cachesVerdicts) === true
  );
}

function causeOf(to: Destination): Cause | undefined {
  return to.kind === 'status' && to.status === 503 ? to.cause : undefined;
}

function destinationName(to: Destination): string {
  if (to.kind === 'backend') return backendName(to.backend);
  return to.kind === 'status' ? `_${to.status}` : '_redirect';
}
