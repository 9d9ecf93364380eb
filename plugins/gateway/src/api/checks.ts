import type { KubeObject, ObjectCheck } from '@haptic/core/contract';
import { ListInput } from '@haptic/collections';
import { objectCheck, objectRef, type RouteWarning } from '@haptic/routing';
import { z } from 'zod';
import { backendTlsSpec } from '../policies/backend-tls.ts';
import { POLICY_KIND, policyInFolder } from '../policies/policy-spec.ts';
import { watchOf, type Cluster } from '../reading/cluster.ts';
import { GROUP, withoutNulls } from './common.ts';
import { violationsOf } from './definitions/index.ts';
import { classSpec, gatewaySpec, grantSpec, listenerSetSpec } from './gateway.ts';
import { backendTlsOutline, listenerSetOutline, routeOutline } from './outlines.ts';
import { ROUTE_WATCHES, routeSpec } from './route.ts';

export const API_VERSIONS = ['v1', 'v1beta1', 'v1alpha3', 'v1alpha2'].map((version) => `${GROUP}/${version}`);

const specs = {
  GatewayClass: classSpec,
  Gateway: gatewaySpec,
  ListenerSet: listenerSetSpec,
  ReferenceGrant: grantSpec,
  BackendTLSPolicy: backendTlsSpec,
  ...Object.fromEntries(Object.keys(ROUTE_WATCHES).map((kind) => [kind, routeSpec])),
};

const outlines: Readonly<Record<string, (object: KubeObject) => object>> = {
  ListenerSet: listenerSetOutline,
  BackendTLSPolicy: backendTlsOutline,
  ...Object.fromEntries(Object.keys(ROUTE_WATCHES).map((kind) => [kind, routeOutline])),
};

const STAND_IN = 'haproxy-haptic.org/stand-in';

function standIn(object: KubeObject): KubeObject {
  const { apiVersion, kind, metadata } = object;
  const { namespace = '', name } = metadata;
  const spec: unknown = JSON.parse(JSON.stringify(outlines[kind]!(object)));
  return { apiVersion, kind, metadata: { namespace, name, annotations: { [STAND_IN]: 'true' } }, spec };
}

/** Schema checks for Gateway API objects read from files, where no API server validates them. */
export const objectChecks = [
  ...Object.entries(specs).flatMap(([kind, spec]) => {
    const schema = z.object({ spec: z.preprocess(withoutNulls, spec) });
    return API_VERSIONS.map((apiVersion) => asApiServer(objectCheck(apiVersion, kind, schema)));
  }),
  objectCheck(POLICY_KIND.apiVersion, POLICY_KIND.kind, policyInFolder),
];

/** @param readable Whether the translation can read the object, which the definitions' patterns ensure in a cluster. */
function asApiServer(readable: ObjectCheck): ObjectCheck {
  return {
    ...readable,
    ...(readable.kind in outlines && { standIn }),
    problems(object) {
      const violations = violationsOf(object).filter(({ isTolerated }) => !isTolerated);
      return violations.length > 0 ? violations : readable.problems(object);
    },
  };
}

const WATCHES = [
  'gatewayclasses',
  'gateways',
  'listenersets',
  'referencegrants',
  'backendtlspolicies',
  ...Object.values(ROUTE_WATCHES),
];

function reasonsOf(object: KubeObject): readonly string[] {
  if (object.metadata.annotations?.[STAND_IN]) return ['its requests get an error until its file is mended'];
  return violationsOf(object).map(({ path, message }) => `${path.join('.')}: ${message}`);
}

/** Warns of the objects that a folder serves although an API server would refuse them. */
export class ToleratedViolations {
  readonly #objects = WATCHES.map((watch) => [watch, new ListInput<KubeObject>()] as const);
  readonly #warnings = new ListInput<KubeObject>()
    .concat(...this.#objects.map(([, list]) => list))
    .flatMap((object) =>
      reasonsOf(object).map((reason) => ({
        object: objectRef(object),
        reason: 'NotStorable',
        message: `an API server would refuse this: ${reason}`,
      })),
    );

  read(cluster: Cluster): readonly RouteWarning[] {
    for (const [watch, list] of this.#objects) list.set(watchOf(cluster, watch).list());
    return this.#warnings.toArray();
  }
}
