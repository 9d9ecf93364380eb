import { segmentCount } from '../path.ts';
import type { BackendRef, Route, Target } from '../route.ts';
import { backendFeaturesProblem } from './backend-schema.ts';
import type { Call } from './callee.ts';
import { compileFeatures, type CompiledFeatures } from './compile.ts';
import type { Features } from './model.ts';
import { longestDuration } from './value-schemas.ts';

/** The features of all targets of a route. */
export interface RouteFeatures {
  /** Why the features are invalid. */
  readonly problem?: string;
  /** The route answers 503. */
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

/** Compiles a route's features, if any. A route with invalid ones still matches, so its requests cannot fall through. */
export function routeFeatures(route: Route): RouteFeatures | undefined {
  if (route.features === undefined && route.targets.every(isPlain)) return undefined;
  const compiled: (CompiledFeatures | undefined)[] = [];
  for (const target of route.targets) {
    const features = featuresOf(route, target);
    if (features?.closed !== undefined) return closed;
    const result = features && Object.keys(features).length > 0 ? compileFeatures(features) : undefined;
    if (result && 'problem' in result) return { ...closed, ...result };
    const ofBackend = backendOf(target)?.features;
    const problem = (ofBackend && backendFeaturesProblem(ofBackend)) ?? (result && misfit(route, result));
    if (problem !== undefined) return { ...closed, problem };
    compiled.push(result);
  }
  return {
    isClosed: false,
    protects: compiled.some((one) => one?.protects),
    compiled: compiled.slice(),
  };
}

function backendOf({ to }: Target): BackendRef | undefined {
  return to.kind === 'backend' ? to.backend : undefined;
}

function isPlain(target: Target): boolean {
  return target.features === undefined && backendOf(target)?.features === undefined;
}

function misfit({ host, path }: Route, { features, calls }: CompiledFeatures): string | undefined {
  if (path.kind === 'regex' && replacesPrefix(features))
    return 'a regular expression has no prefix to rewrite';
  if (host.kind !== 'exact' && calls.some(goesToRequestHost)) {
    return "a URL with the request's host needs a rule with an exact host, or clients could choose the server";
  }
  return undefined;
}

function goesToRequestHost({ external }: Call): boolean {
  return typeof external?.name === 'object';
}

function replacesPrefix({ rewrites = [] }: Features): boolean {
  return rewrites.some(({ kind }) => kind === 'prefix');
}

/**
 * The map value of a target with features:
 * `_503|route id|flags|backend|program|largest body|HSTS|server time-out|tunnel time-out|request time-out|segments|object`.
 * The last rule of the library replaces `_503` by the backend, so a request that skips the feature rules reaches no
 * server.
 */
export function featuredValue(
  route: Route,
  target: Target,
  names: { readonly id: string; readonly backend: string },
  compiled: CompiledFeatures,
): string {
  const { features, flags, fields, calls } = compiled;
  const { namespace, kind, name } = route.origin.object;
  const { server, tunnel, request } = features.timeouts ?? {};
  const attempt =
    server === undefined || request === undefined
      ? (server ?? request)
      : Math.min(timeout(server), timeout(request));
  const isCounted = features.limits !== undefined || features.basicAuth !== undefined || calls.length > 0;
  const relay = needsRelay(features, backendOf(target)) ? 'V' : '';
  const times = `${timeText(attempt)}|${timeText(tunnel)}|${timeText(request)}`;
  const segments = replacesPrefix(features) ? segmentCount(route.path.value) : '';
  const owner = isCounted ? `${namespace}/${kind}/${name}${ratesKey(features)}` : '';
  return ['_503', names.id, `F${flags}${relay}`, names.backend, fields, times, segments, owner].join('|');
}

function timeText(milliseconds: number | undefined): number | '' {
  return milliseconds === undefined ? '' : timeout(milliseconds);
}

/** A key for the rate limit buckets, so that rules of one object with different rates do not share them. */
function ratesKey({ limits }: Features): string {
  return (limits?.rates ?? [])
    .map(({ requests, period, burst }) => `/${requests}-${period}-${burst}`)
    .join('');
}

function timeout(milliseconds: number): number {
  // At most half of HAProxy's longest time-out: it compares times by their signed difference, which must not overflow.
  return Math.min(milliseconds || Infinity, longestDuration >> 1);
}

/**
 * Whether requests must pass through HAProxy twice. That is the only way to limit the total time of all retries, to replace
 * HAProxy's own errors, or to run a filter for a backend that was added at run time.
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
    (bandwidth !== undefined || (Boolean(timeouts?.request) && backend.features?.retry !== undefined))
  );
}
