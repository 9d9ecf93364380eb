import type { KubeObject, ObjectInterest, ObjectName } from '@haptic/core/contract';
import { API_VERSIONS } from './checks.ts';
import { isFault, namespaceOf } from './common.ts';
import { readRoute, ROUTE_WATCHES } from './route.ts';

function services(route: KubeObject): readonly ObjectName[] {
  const spec = readRoute(route);
  if (isFault(spec)) return [];
  return spec.rules
    .flatMap(({ backendRefs }) => backendRefs)
    .filter(({ group, kind }) => group === '' && kind === 'Service')
    .map(({ namespace = namespaceOf(route), name }) => ({ namespace, name }));
}

/** Tells the resource source which Services each kind of route names. */
export const routeInterests: readonly ObjectInterest[] = API_VERSIONS.flatMap((apiVersion) =>
  Object.values(ROUTE_WATCHES).map((resources) => ({ apiVersion, resources, services })),
);
