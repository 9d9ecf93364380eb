import { admittedRanges, guardsOf, type BackendFeatures, type Features } from '@haptic/routing';
import type { Effective } from './precedence.ts';

/** The fields of a policy that also hold for TCPRoutes, TLSRoutes and UDPRoutes. */
export const CONNECTION_FIELDS = new Set(['closed', 'allow', 'deny', 'backend.proxyProtocol']);

const allOf = ({ features, scopes }: Effective): readonly Features[] => [
  ...scopes.flatMap(({ enforced }) => enforced ?? []),
  features,
];

/** The guards among these features that need HTTP. */
export function httpGuards(features: Features): readonly string[] {
  return guardsOf(features).flatMap(({ name }) => (CONNECTION_FIELDS.has(name) ? [] : name));
}

/** @param direct The policies that name the route or its listener, and so mean its connections. */
export function closesConnections(all: Effective, direct: Effective): boolean {
  return (
    allOf(all).some(({ closed }) => closed !== undefined) || allOf(direct).flatMap(httpGuards).length > 0
  );
}

/** The clients that may connect, as ranges of addresses. Undefined if all may. */
export function admittedClients(ofRules: readonly Effective[]): string | undefined {
  const lists = ofRules.flatMap(allOf).filter(({ allow, deny }) => allow ?? deny);
  return lists.length === 0 ? undefined : admittedRanges(lists);
}

export function connectionBackend({ backend, enforcedBackend }: Effective): BackendFeatures {
  const { proxyProtocol = backend.proxyProtocol } = enforcedBackend;
  return proxyProtocol ? { proxyProtocol } : {};
}
