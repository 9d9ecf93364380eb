import type { KubeObject, ObjectProblem } from '@haptic/core/contract';
import { perObject } from '@haptic/collections';
import { z } from 'zod';
import { withoutNulls } from '../common.ts';
import { backendTlsPolicy, gateway, gatewayClass, listenerSet, referenceGrant } from './gateways.ts';
import { grpcRoute, httpRoute, portRoute, tlsRoute } from './routes.ts';
import { anyText, fields, textsByName } from './values.ts';

/** The schema of `spec` for an API version, by kind. */
export const SPECS: Readonly<Record<string, (version: string) => z.ZodType>> = {
  GatewayClass: () => gatewayClass,
  Gateway: () => gateway,
  ListenerSet: () => listenerSet,
  ReferenceGrant: () => referenceGrant,
  BackendTLSPolicy: () => backendTlsPolicy,
  HTTPRoute: () => httpRoute,
  GRPCRoute: () => grpcRoute,
  TLSRoute: tlsRoute,
  TCPRoute: portRoute,
  UDPRoute: portRoute,
};

const anything = (names: string) => Object.fromEntries(names.split(' ').map((name) => [name, z.unknown()]));

const metadata = fields({
  labels: textsByName(anyText),
  annotations: textsByName(anyText),
  ...anything(
    'name generateName namespace uid resourceVersion generation selfLink creationTimestamp deletionTimestamp',
  ),
  ...anything('deletionGracePeriodSeconds ownerReferences finalizers managedFields'),
});

const schemas = new Map<string, z.ZodType>();

function schemaOf({ apiVersion, kind }: KubeObject): z.ZodType {
  const key = `${apiVersion} ${kind}`;
  if (!schemas.has(key)) {
    const spec = SPECS[kind]!(apiVersion.split('/')[1]!);
    schemas.set(key, fields({ ...anything('apiVersion kind status'), metadata, spec }, 'spec'));
  }
  return schemas.get(key)!;
}

export interface Violation extends ObjectProblem {
  /** True if the meaning of the object is clear nevertheless, as with a list that is too long. */
  readonly isTolerated: boolean;
}

/** Why an API server would refuse an object of Gateway API. */
export const violationsOf = perObject((object: KubeObject): readonly Violation[] =>
  (schemaOf(object).safeParse(withoutNulls(object)).error?.issues ?? []).map((issue) => ({
    path: [
      ...issue.path,
      ...(issue.code === 'unrecognized_keys' ? issue.keys.slice(0, 1) : []),
    ] as ObjectProblem['path'],
    message: issue.message,
    isTolerated: isTolerated(issue),
  })),
);

function isTolerated(issue: z.core.$ZodIssue): boolean {
  if (issue.code === 'too_big' || issue.code === 'too_small')
    return issue.origin === 'array' || issue.origin === 'string';
  return (
    issue.code === 'invalid_format' || (issue.code === 'custom' && issue.params?.['isTolerated'] === true)
  );
}
