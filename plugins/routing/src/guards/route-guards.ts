import { perObject } from '@haptic/collections';
import { digest } from '../model/digest.ts';
import type { CompiledFeatures } from '../features/compile.ts';
import { guardsOf } from '../features/guards.ts';
import type { PreparedRoute } from '../match/prepared-route.ts';

/** The guards of a route as `name:digest`. Guards with equal values have equal keys. */
export interface RouteGuards {
  /** The guards that every request passes, whichever target it gets. */
  readonly has: readonly string[];
  /** The guards of any target. */
  readonly needs: readonly string[];
}

const NO_GUARDS: RouteGuards = { has: [], needs: [] };

export function isGuarded({ route, features }: Pick<PreparedRoute, 'route' | 'features'>): boolean {
  return (route.security ?? features?.protects) === true;
}

export function routeGuards(prepared: PreparedRoute): RouteGuards {
  return isGuarded(prepared) ? ofGuarded(prepared) : NO_GUARDS;
}

const ofGuarded = perObject(({ id, pathKey, features }: PreparedRoute): RouteGuards => {
  const ofTargets = (features?.compiled ?? []).map((one) => (one ? keysOf(one, id) : []));
  const needs = [...new Set(ofTargets.flat())];
  if (needs.length > 0)
    return { has: needs.filter((key) => ofTargets.every((keys) => keys.includes(key))), needs };
  // A route that is closed, or that its source marks as guarded, equals no other.
  const own = [shortKey('closed', id + pathKey)];
  return { has: own, needs: own };
});

function keysOf({ features, enforced, secrets }: CompiledFeatures, id: string): readonly string[] {
  const { enforced: _, ...own } = features;
  // No file may hold the digest of a secret, so a guard beside one equals only itself.
  const hasSecrets = secrets.length > enforced.flatMap((scope) => scope.secrets).length;
  return [
    ...enforced.filter(({ protects }) => protects).map(({ program }) => shortKey('enforced', program.id)),
    ...guardsOf(own).map(({ name, key }) => shortKey(name, hasSecrets ? id : key)),
  ];
}

/** Keys are compared within one namespace only, so nobody gains from a collision. */
function shortKey(name: string, value: string): string {
  return `${name}:${digest(value).slice(0, 12)}`;
}

/** Whether `other` has a guard that requests for `chosen` may not pass. */
export function lacksGuardOf(chosen: PreparedRoute, other: PreparedRoute): boolean {
  const { has } = routeGuards(chosen);
  return chosen !== other && routeGuards(other).needs.some((key) => !has.includes(key));
}

/** One guarded route for each namespace and set of guards, and each value of `detail`. */
export function distinctGuarded(
  routes: readonly PreparedRoute[],
  detail: (route: PreparedRoute) => unknown = () => '',
): readonly PreparedRoute[] {
  const keyOf = (one: PreparedRoute): string =>
    JSON.stringify([namespaceOf(one), routeGuards(one).needs, detail(one)]);
  return [...new Map(routes.filter(isGuarded).map((one) => [keyOf(one), one])).values()];
}

export function namespaceOf({ route }: PreparedRoute): string {
  return route.origin.object.namespace;
}
