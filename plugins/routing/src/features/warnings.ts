import type { WatchView } from '@haptic/core/contract';
import type { PreparedRoute } from '../match/prepared-route.ts';
import type { BackendRef } from '../model/route.ts';
import { isExternalName, servicePort } from '../model/service-port.ts';
import type { RouteWarning } from '../service.ts';
import { describeRoute } from '../match/shadow.ts';
import { hostCallOf, type CalledRoute } from './called-routes.ts';
import type { Call } from './callee.ts';
import type { CompiledFeatures } from './compile.ts';
import { cacheObstacle } from './shipped/cache/obstacles.ts';
import { firewallObstacle, type Firewall } from './shipped/waf/settings.ts';

/** The settings by which the operator permits features. This file only warns about routes that lack one; it enforces nothing. */
export type Permissions = Readonly<Record<'snippets' | 'externalNames' | 'watchesPods', boolean>> & {
  readonly waf: Firewall;
  readonly otherNamespaces: boolean | readonly string[];
  readonly limitStore: boolean;
  /** Why no route can have a cache. */
  readonly cacheObstacle?: string | undefined;
};

type Services = Pick<WatchView, 'get'>;

/** A fast pre-check: false for most routes, whose features depend on no setting or other object and so cannot cause warnings. */
export function mayWarn({ features, backends }: PreparedRoute): boolean {
  return (
    features?.problem !== undefined ||
    features?.compiled.some(hasSharedLimit) === true ||
    features?.compiled.some((one) => one && (one.calls.length > 0 || one.features.waf)) === true ||
    features?.compiled.some(isCached) === true ||
    backends.some(({ ref }) => ref.features?.snippet ?? ref.features?.podLabels ?? ref.features?.podWeights)
  );
}

function hasSharedLimit(one: CompiledFeatures | undefined): boolean {
  return (
    one?.features.limits?.rates?.some(({ shared }) => shared) === true ||
    one?.enforced.some(hasSharedLimit) === true
  );
}

/** The warnings about a route's features. @param permissions Undefined if the template library `features` is disabled. */
export function warningsOf(
  prepared: PreparedRoute,
  permissions: Permissions | undefined,
  services: Services,
  called: { get(key: string): readonly CalledRoute[] },
): readonly RouteWarning[] {
  const { route, features, backends } = prepared;
  const { object } = route.origin;
  const warning = (reason: string, effect: string, why: string | undefined): RouteWarning[] => {
    return why === undefined
      ? []
      : [{ object, reason, message: `${describeRoute(route)} ${effect}: ${why}` }];
  };
  if (permissions === undefined)
    return warning('FeatureUnavailable', 'cannot have features', 'the library "features" is not loaded');
  const calls = (features?.compiled ?? []).flatMap((one) => one?.calls ?? []);
  const hindered = features?.compiled.find((one) => one && firewallObstacle(permissions.waf, one.features));
  const unless = permissions.waf.isOn ? 'is inspected in the usual way' : 'is not inspected';
  return [
    ...warning(
      'FeatureUnavailable',
      hindered?.features.waf === 'deny' ? 'answers 503' : unless,
      hindered && firewallObstacle(permissions.waf, hindered.features),
    ),
    ...warning(
      'FeatureUnavailable',
      'is limited by each pod alone',
      !permissions.limitStore && features?.compiled.some(hasSharedLimit)
        ? 'a shared limit needs settings.features.limitStore.url'
        : undefined,
    ),
    ...warning('FeatureUnavailable', 'is not cached', whyNotCached(prepared, permissions)),
    ...warning('FeatureInvalid', 'answers 503', features?.problem),
    ...backends.flatMap(({ ref }) =>
      warning('FeatureUnavailable', 'answers 503', whyRefused(ref, permissions)),
    ),
    ...calls.flatMap((call) => {
      const key = hostCallOf(prepared, call)?.key;
      const [own] = key === undefined ? [] : called.get(key);
      if (own && 'route' in own)
        return warning(
          'CallContested',
          `takes ${describeRoute(own.route.route)} for its ${call.role}`,
          own.doubt,
        );
      const why = whyUnreachable(call, object.namespace, permissions, services);
      return warning('FeatureUnavailable', `cannot reach its ${call.role}`, why && (own?.problem ?? why));
    }),
  ];
}

/** Warns that a route answers 503 because the operator's custom frontend does not include the rules for features. */
export function notIncludedWarning({ route, features }: PreparedRoute): readonly RouteWarning[] {
  if (features?.compiled.some((one) => one !== undefined) !== true) return [];
  const message = `${describeRoute(route)} answers 503: the frontend does not include "frontend-routed-*"`;
  return [{ object: route.origin.object, reason: 'FeatureUnavailable', message }];
}

function isCached(compiled: CompiledFeatures | undefined): boolean {
  return compiled?.needs.includes('cached') === true;
}

function whyNotCached({ route, features }: PreparedRoute, permissions: Permissions): string | undefined {
  return route.targets
    .map(({ to }, index) =>
      to.kind === 'backend' && isCached(features?.compiled[index])
        ? (permissions.cacheObstacle ?? cacheObstacle(to.backend.features))
        : undefined,
    )
    .find((why) => why !== undefined);
}

function whyRefused(
  { features = {} }: BackendRef,
  { snippets, watchesPods }: Permissions,
): string | undefined {
  if (features.snippet && !snippets)
    return 'it has a snippet, which settings.features.snippets does not allow';
  if ((features.podLabels ?? features.podWeights) && !watchesPods)
    return 'it selects pods by label, but there is no watch "pods"';
  return undefined;
}

function whyUnreachable(
  { backend, namespace, byOperator, hosts }: Call,
  from: string,
  permissions: Permissions,
  services: Services,
): string | undefined {
  if (hosts !== undefined) return 'no route for the same hosts has a path other than / for its URL';
  const { otherNamespaces: others } = permissions;
  const name = `${namespace}/${backend?.service}`;
  const isAllowed = byOperator ?? (typeof others === 'boolean' ? others : others.includes(name));
  if (namespace !== undefined && namespace !== from && !isAllowed)
    return `settings.features.otherNamespaces does not allow the Service ${name}`;
  const service = backend && services.get(backend.namespace, backend.service);
  if (backend === undefined || (service && isExternalName(service))) {
    return permissions.externalNames
      ? undefined
      : 'no route serves its URL, and a server outside the cluster needs settings.externalNames; a Service is NAME.NAMESPACE.svc';
  }
  if (service && servicePort(service, { number: backend.port }) !== undefined) return undefined;
  return `there is no Service ${backend.namespace}/${backend.service} with port ${backend.port}`;
}
