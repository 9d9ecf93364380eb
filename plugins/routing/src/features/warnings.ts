import type { WatchView } from '@haptic/core/contract';
import type { PreparedRoute } from '../prepared-route.ts';
import type { BackendRef } from '../route.ts';
import { isExternalName, servicePort } from '../service-port.ts';
import type { RouteWarning } from '../service.ts';
import { describeRoute } from '../shadow.ts';
import type { Call } from './callee.ts';

/** The settings by which the operator permits features. This file only warns about routes that lack one; it enforces nothing. */
export type Permissions = Readonly<
  Record<'snippets' | 'otherNamespaces' | 'externalNames' | 'waf' | 'watchesPods', boolean>
>;

type Services = Pick<WatchView, 'get'>;

/** A fast pre-check: false for most routes, whose features depend on no setting or other object and so cannot cause warnings. */
export function mayWarn({ features, backends }: PreparedRoute): boolean {
  return (
    features?.problem !== undefined ||
    features?.compiled.some((one) => one && (one.calls.length > 0 || one.features.waf)) === true ||
    backends.some(({ ref }) => ref.features?.snippet ?? ref.features?.podLabels ?? ref.features?.podWeights)
  );
}

/** The warnings about a route's features. @param permissions Undefined if the template library `features` is disabled. */
export function warningsOf(
  { route, features, backends }: PreparedRoute,
  permissions: Permissions | undefined,
  services: Services,
): readonly RouteWarning[] {
  const { object } = route.origin;
  const warning = (reason: string, effect: string, why: string | undefined): RouteWarning[] => {
    return why === undefined
      ? []
      : [{ object, reason, message: `${describeRoute(route)} ${effect}: ${why}` }];
  };
  if (permissions === undefined)
    return warning('FeatureUnavailable', 'cannot have features', 'the library "features" is not loaded');
  const calls = (features?.compiled ?? []).flatMap((one) => one?.calls ?? []);
  const waf = permissions.waf ? undefined : features?.compiled.find((one) => one?.features.waf)?.features.waf;
  return [
    ...warning(
      'FeatureUnavailable',
      waf === 'deny' ? 'answers 503' : 'is not inspected',
      waf && 'its firewall needs settings.features.waf.agent',
    ),
    ...warning('FeatureInvalid', 'answers 503', features?.problem),
    ...backends.flatMap(({ ref }) =>
      warning('FeatureUnavailable', 'answers 503', whyRefused(ref, permissions)),
    ),
    ...calls.flatMap((call) => {
      return warning(
        'FeatureUnavailable',
        `cannot reach its ${call.role}`,
        whyUnreachable(call, object.namespace, permissions, services),
      );
    }),
  ];
}

/** Warns that a route answers 503 because the operator's custom frontend does not include the rules for features. */
export function notIncludedWarning({ route, features }: PreparedRoute): readonly RouteWarning[] {
  if (features?.compiled.some((one) => one !== undefined) !== true) return [];
  const message = `${describeRoute(route)} answers 503: the frontend does not include "frontend-routed-*"`;
  return [{ object: route.origin.object, reason: 'FeatureUnavailable', message }];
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
  { backend, namespace }: Call,
  from: string,
  permissions: Permissions,
  services: Services,
): string | undefined {
  if (namespace !== undefined && namespace !== from && !permissions.otherNamespaces) {
    return `settings.features.otherNamespaces does not allow the namespace ${namespace}`;
  }
  const service = backend && services.get(backend.namespace, backend.service);
  if (backend === undefined || (service && isExternalName(service))) {
    return permissions.externalNames
      ? undefined
      : 'a server outside the cluster needs settings.externalNames; a Service is NAME.NAMESPACE.svc';
  }
  if (service && servicePort(service, { number: backend.port }) !== undefined) return undefined;
  return `there is no Service ${backend.namespace}/${backend.service} with port ${backend.port}`;
}
