import { segmentCount } from '../model/path.ts';
import type { BackendRef, Route, Target } from '../model/route.ts';
import { backendFeaturesProblem } from './backend-schema.ts';
import { callingWithin, goesToRequestHost } from './calls-of-wildcards.ts';
import { compileFeatures, type CompiledFeatures } from './compile.ts';
import { FLAGS } from './flags.ts';
import type { Features } from './model.ts';
import { routeValue } from './route-value.ts';
import { cacheObstacle } from './shipped/cache/obstacles.ts';

/** The features of all targets of a route. */
export interface RouteFeatures {
  /** Why the features are invalid. */
  readonly problem?: string;
  /** True if the route answers 503, e.g. because its features are invalid. */
  readonly isClosed: boolean;
  readonly protects: boolean;
  /** The compiled features of each target of the route. */
  readonly compiled: readonly (CompiledFeatures | undefined)[];
}

const closed: RouteFeatures = { isClosed: true, protects: true, compiled: [] };

/** The features that requests for a target get. */
export function featuresOf({ features: shared }: Route, target: Target | undefined): Features | undefined {
  const own = target?.features;
  if (shared === undefined || own === undefined) return own ?? shared;
  const joined = (['requestHeaders', 'responseHeaders', 'mirrors'] as const).flatMap((name) => {
    return shared[name] && own[name] ? [[name, [...shared[name], ...own[name]]] as const] : [];
  });
  return { ...shared, ...own, ...Object.fromEntries(joined) };
}

/** Compiles a route's features, if any. If they are invalid, the route answers 503, so its requests cannot fall through to another. */
export function routeFeatures(route: Route): RouteFeatures | undefined {
  if (route.features === undefined && route.targets.every(isPlain)) return undefined;
  const compiled = route.targets.map((): CompiledFeatures | undefined => undefined);
  for (let index = 0; index < compiled.length; index += 1) {
    const target = route.targets[index]!;
    const features = featuresOf(route, target);
    if (features?.closed !== undefined) return closed;
    const result = features && compiledFor(route, features);
    if (result && 'problem' in result) return { ...closed, ...result };
    const ofBackend = backendOf(target)?.features;
    const problem = (ofBackend && backendFeaturesProblem(ofBackend)) ?? (result && misfit(route, result));
    if (problem !== undefined) return { ...closed, problem };
    compiled[index] = result;
  }
  if (haveSecretsInConflict(compiled))
    return { ...closed, problem: 'its targets differ only in the secret of a feature' };
  return { isClosed: false, protects: compiled.some((one) => one?.protects), compiled };
}

function compiledFor({ host }: Route, features: Features): ReturnType<typeof compileFeatures> {
  const result = compileFeatures(features);
  if (host.kind === 'exact' || !result || 'problem' in result || !result.calls.some(goesToRequestHost))
    return result;
  return compileFeatures(callingWithin(features, host));
}

/** The key of a secret names the route and the program, but not the target. */
function haveSecretsInConflict(compiled: RouteFeatures['compiled']): boolean {
  if (compiled.length < 2) return false;
  const secrets = compiled.flatMap((one) => one?.secrets ?? []);
  return secrets.some(({ key, value }) =>
    secrets.some((other) => other.key === key && other.value !== value),
  );
}

function backendOf({ to }: Target): BackendRef | undefined {
  return to.kind === 'backend' ? to.backend : undefined;
}

function isPlain(target: Target): boolean {
  return target.features === undefined && backendOf(target)?.features === undefined;
}

function misfit({ host, path }: Route, { replacesPrefix, calls }: CompiledFeatures): string | undefined {
  if (path.kind === 'regex' && replacesPrefix) return 'a regular expression has no prefix to rewrite';
  if (host.kind !== 'exact' && calls.some(goesToRequestHost)) {
    return "a URL with the request's host that cannot lead to a route needs a rule with an exact host, or clients could choose the server";
  }
  return undefined;
}

/** The map value of a route target with features such as auth or rewrites. */
export function featuredValue(
  route: Route,
  target: Target,
  names: { readonly id: string; readonly backend: string },
  compiled: CompiledFeatures,
): string {
  const { features, flags, fields, counters, replacesPrefix } = compiled;
  const { namespace, kind, name } = route.origin.object;
  const isRelayed = [features, ...(features.enforced ?? [])].some((one) =>
    needsRelay(one, backendOf(target)),
  );
  const backend = compiled.needs.includes('cached') ? backendOf(target) : undefined;
  const isCached = backend !== undefined && cacheObstacle(backend.features) === undefined;
  return routeValue({
    ...fields,
    target: '_503',
    routeId: names.id,
    flags: `F${isCached ? flags : flags.replace(FLAGS.cached.letter, '')}${isRelayed ? FLAGS.relayed.letter : ''}`,
    backend: names.backend,
    segments: replacesPrefix ? segmentCount(route.path.value) : '',
    object: counters === undefined ? '' : `${namespace}/${kind}/${name}${counters}`,
  });
}

/**
 * Whether HAProxy must proxy the requests to itself first. That is the only way to limit the total time of the queue and all retries, to replace
 * HAProxy's own 502 to 504 errors, or to run the bandwidth filter for a backend that was added at run time.
 */
function needsRelay(
  { timeouts, bandwidth, errorService, errorPages }: Features,
  backend: BackendRef | undefined,
): boolean {
  const isOwnError = (status: number | string): boolean => Number(status) >= 502 && Number(status) <= 504;
  if (errorService?.statuses.some(isOwnError) || (errorPages && Object.keys(errorPages).some(isOwnError)))
    return backend !== undefined;
  return (
    backend !== undefined &&
    (bandwidth !== undefined ||
      (Boolean(timeouts?.request) && Boolean(backend.features?.retry ?? backend.features?.maxConnections)))
  );
}
