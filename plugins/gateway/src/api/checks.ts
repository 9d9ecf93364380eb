import { objectCheck } from '@haptic/routing';
import { z } from 'zod';
import { backendTlsSpec } from '../policies/backend-tls.ts';
import { POLICY_KIND, checkedPolicySpec } from '../policies/route-policy.ts';
import { GROUP, withoutNulls } from './common.ts';
import { classSpec, gatewaySpec, grantSpec, listenerSetSpec } from './gateway.ts';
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

/** Schema checks for Gateway API objects read from files, where no API server validates them. */
export const objectChecks = [
  ...Object.entries(specs).flatMap(([kind, spec]) => {
    const schema = z.object({ spec: z.preprocess(withoutNulls, spec) });
    return API_VERSIONS.map((apiVersion) => objectCheck(apiVersion, kind, schema));
  }),
  objectCheck(POLICY_KIND.apiVersion, POLICY_KIND.kind, z.object({ spec: checkedPolicySpec })),
];
