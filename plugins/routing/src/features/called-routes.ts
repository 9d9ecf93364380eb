import { RE2JS } from 're2js';
import { NONE, perObject } from '@haptic/collections';
import { backendName } from '../backends/backend.ts';
import { coveringKeys } from '../model/host.ts';
import { canonicalPath, prefixKey } from '../model/path.ts';
import { compareAge, compareRegexes } from '../match/precedence.ts';
import type { PreparedRoute } from '../match/prepared-route.ts';
import type { BackendRef, Target } from '../model/route.ts';
import { fixedPath, hasVariablePath, serverName, type Call } from './callee.ts';
import { featuredValue } from './route-features.ts';

/** The settings that decide where calls may go. */
export interface CallPolicy {
  /** `namespace/name` of the Services in `settings.features.otherNamespaces`. */
  readonly listedServices: readonly string[];
  readonly externalNames: boolean;
}

/** A call of one route to a URL whose host HAPTIC may serve. Calls with the same key get the same route. */
export interface HostCall {
  readonly key: string;
  readonly host: string;
  readonly call: Call;
  readonly caller: PreparedRoute;
}

/** The route that answers a call, and its value for Lua; or why the host's routes do not. */
export type CalledRoute = { readonly key: string } & (
  | { readonly route: PreparedRoute; readonly value: string; readonly doubt?: string }
  | { readonly problem: string }
);

const namespaceOf = ({ route }: PreparedRoute): string => route.origin.object.namespace;

export function routeOfCall(called: CalledRoute): PreparedRoute | undefined {
  return 'route' in called ? called.route : undefined;
}

export function hostCallOf(caller: PreparedRoute, call: Call): HostCall | undefined {
  const { host: own } = caller.route;
  const name = serverName(call);
  const host = typeof name === 'string' ? name : own.kind === 'exact' ? own.name : undefined;
  if (call.served === undefined || host === undefined) return undefined;
  const shown = call.hosts?.replace('~', '*') ?? host;
  return { key: `@${namespaceOf(caller)}|${host}|${call.served}`, host: shown, call, caller };
}

export function hostCallsOf(caller: PreparedRoute): readonly HostCall[] {
  const compiled = caller.features?.compiled ?? NONE;
  if (!compiled.some((one) => one?.calls.length)) return NONE;
  return compiled.flatMap((one) => one?.calls ?? NONE).flatMap((call) => hostCallOf(caller, call) ?? []);
}

/**
 * Chooses among the routes of the caller's namespace and those to listed Services only, so that no other tenant can take the calls over.
 * Undefined if HAPTIC does not serve the URL.
 *
 * @param routesOf The routes for a host pattern, also those that another route shadows.
 */
export function calledRoute(
  calls: readonly HostCall[],
  routesOf: (hostKey: string) => readonly PreparedRoute[],
  policy: CallPolicy,
): CalledRoute | undefined {
  const { key, host, call, caller } = calls[0]!;
  const path = canonicalPath(fixedPath(call.uri));
  // A catch-all rule is no sign that the URL means it, and its application might answer 200 to every question.
  const [exact = NONE, ...wider] =
    call.hosts === undefined
      ? coveringKeys({ kind: 'exact', name: host }).slice(0, -1).map(routesOf)
      : [
          NONE,
          ...coveringKeys(caller.route.host)
            .filter((one) => one !== '*' || one === call.hosts)
            .map(routesOf),
        ];
  const tables = [exact, ...wider.map((routes) => routes.filter(({ pathKey }) => pathKey !== '/'))];
  const isListed = (one: PreparedRoute): boolean => leadsToListed(one, policy);
  const isOwn = (one: PreparedRoute): boolean => namespaceOf(one) === namespaceOf(caller);
  const matching = tables.flatMap((routes) =>
    routes.filter((one) => matches(one, path, isOwn(one) || isListed(one))).sort(comparePaths),
  );
  const [first] = matching;
  if (first === undefined) return undefined;
  const mayUseOwn = !call.byOperator || operatorMeansOwn(calls[0]!, exact, policy);
  const route =
    (call.byOperator && matching.find(isListed)) ||
    matching.find((one) => isListed(one) || (mayUseOwn && isOwn(one)));
  if (route === undefined || (route !== first && !isListed(route) && isMeantInstead(first, route, calls)))
    return {
      key,
      problem: `${host}${path} leads to the Service ${serviceOf(first)}, which settings.features.otherNamespaces does not list`,
    };
  const isBelow = (one: PreparedRoute): boolean =>
    namespaceOf(one) === namespaceOf(route) && one.pathKey !== route.pathKey && liesBelow(one, path);
  // One route for all calls would lead them round the guards of the others.
  if (hasVariablePath(call.uri) && tables.flat().some(isBelow))
    return { key, problem: `its path has a variable, and ${host} has further routes below ${path}` };
  if (callsItself(route, key, path)) return { key, problem: `the route of ${host}${path} would call itself` };
  const value = valueOf(route);
  if (value === undefined) return { key, problem: `the route of ${host}${path} is closed or has no Service` };
  if (route === first || isListed(route) || route.pathKey === first.pathKey) return { key, route, value };
  return { key, route, value, doubt: `clients reach a route of another namespace at ${host}${path}` };
}

/** A tenant must not escape the operator's auth service by a route of its own for that service's host. */
function operatorMeansOwn(
  { call, caller }: HostCall,
  routes: readonly PreparedRoute[],
  policy: CallPolicy,
): boolean {
  // The operator's route may be for some of a wildcard's hosts only.
  if (typeof call.external?.name !== 'string') return call.hosts === undefined;
  const [oldest] = routes.toSorted(compareAge);
  return !policy.externalNames && oldest !== undefined && namespaceOf(oldest) === namespaceOf(caller);
}

/**
 * Whether the URL seems to mean another namespace's route, which hides the own one from clients. The call then fails, since the own route
 * may be the application, which answers 200 to everything.
 */
function isMeantInstead(foreign: PreparedRoute, own: PreparedRoute, calls: readonly HostCall[]): boolean {
  if (foreign.pathKey === own.pathKey) return false;
  const service = serviceOf(own);
  return (
    (foreign.route.age ?? Infinity) < (own.route.age ?? Infinity) ||
    calls.some(
      ({ caller }) => serviceOf(caller) === service || (caller.table === own.table && own.pathKey === '/'),
    )
  );
}

function leadsToListed(one: PreparedRoute, { listedServices }: CallPolicy): boolean {
  // The route must be the Service's own: another one could rewrite the call to a path that needs no login.
  return backendOf(one)?.namespace === namespaceOf(one) && listedServices.includes(serviceOf(one));
}

function callsItself(route: PreparedRoute, key: string, path: string): boolean {
  const open = route.features?.compiled
    .flatMap((one) => [one, ...(one?.enforced ?? NONE)])
    .flatMap((one) => one?.features.externalAuth?.exceptPaths ?? NONE);
  if (open?.some((prefix) => `${path}/`.startsWith(prefix.replace(/\/?$/, '/')))) return false;
  return hostCallsOf(route).some((one) => one.key === key);
}

/** Calls take no part in traffic splits: they go to the target with the largest weight. */
function mainTarget({ route }: PreparedRoute): Target | undefined {
  return route.targets.filter(({ weight }) => weight > 0).toSorted((a, b) => b.weight - a.weight)[0];
}

function backendOf(one: PreparedRoute): BackendRef | undefined {
  const to = mainTarget(one)?.to;
  return to?.kind === 'backend' ? to.backend : undefined;
}

function serviceOf(one: PreparedRoute): string {
  const backend = backendOf(one);
  return backend ? `${backend.namespace}/${backend.service}` : '';
}

function valueOf(one: PreparedRoute): string | undefined {
  const [target, ref] = [mainTarget(one), backendOf(one)];
  if (target === undefined || ref === undefined || one.features?.isClosed) return undefined;
  const backend = backendName(ref);
  const compiled = one.features?.compiled[one.route.targets.indexOf(target)];
  // Without flags, since the rules that they switch on belong to the frontend of clients.
  return compiled
    ? featuredValue(one.route, target, { id: one.id, backend }, { ...compiled, flags: '' })
    : backend;
}

/** Exact paths first, then regular expressions, then the longest prefix, as for clients. */
function comparePaths(a: PreparedRoute, b: PreparedRoute): number {
  const rank = ({ route: { path }, pathKey }: PreparedRoute): number =>
    path.followsPrefixes
      ? 3
      : pathKey === '/' && path.kind === 'prefix'
        ? 4
        : ['exact', 'regex', 'prefix'].indexOf(path.kind);
  if (rank(a) !== rank(b)) return rank(a) - rank(b);
  return a.route.path.kind === 'regex'
    ? compareRegexes(a, b)
    : b.pathKey.length - a.pathKey.length || compareAge(a, b);
}

/** Limits for matching in the controller, whose time all tenants share. */
const LONGEST_REGEX = 200;
const LONGEST_PATH = 200;

/** The regular expression of a route. Undefined if it needs PCRE, or may take long: RE2 unrolls a counted repeat. */
const regexOf = perObject(({ pathKey }: PreparedRoute): RE2JS | undefined => {
  try {
    return pathKey.length > LONGEST_REGEX || /\{\d/.test(pathKey) ? undefined : RE2JS.compile(pathKey);
  } catch {
    return undefined;
  }
});

/**
 * Whether a route takes the path without conditions. A regular expression counts by its literal start if the controller cannot run it, or
 * if it is that of another tenant, who must not make the controller work for this one.
 */
function matches(one: PreparedRoute, path: string, isTrusted: boolean): boolean {
  const { route, pathKey } = one;
  if (route.conditions.length > 0) return false;
  if (route.path.kind !== 'regex') return `${path}/?`.startsWith(pathKey);
  const regex = isTrusted && path.length <= LONGEST_PATH ? regexOf(one) : undefined;
  if (regex) return regex.matcher(path).lookingAt();
  const start = literalStart(pathKey);
  return start.length > 1 && path.toLowerCase().startsWith(start);
}

function liesBelow({ route, pathKey }: PreparedRoute, path: string): boolean {
  const prefix = prefixKey(path);
  if (route.path.kind !== 'regex') return pathKey.startsWith(prefix);
  const [start, folded] = [literalStart(pathKey), prefix.toLowerCase()];
  return start.startsWith(folded) || folded.startsWith(start);
}

/** In lower case, and after the lookahead by which a path spares guarded prefixes. */
function literalStart(regex: string): string {
  const start = /^(?:\(\?!.*?\(\?:\/\|\$\)\))?(?:\(\?i\)|\(\?:|\^)*(\/[\w/-]*)?/.exec(regex)?.[1] ?? '';
  return start.toLowerCase();
}
