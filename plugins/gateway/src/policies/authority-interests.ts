import type { KubeObject, ObjectInterest, ObjectName } from '@haptic/core/contract';
import { API_VERSIONS } from '../api/checks.ts';
import { isFault, namespaceOf, specReader, type Reference } from '../api/common.ts';
import { readGateway } from '../api/gateway.ts';
import { backendTlsSpec } from './backend-tls.ts';

const readPolicy = specReader(backendTlsSpec);

function configMapsOf(owner: KubeObject, refs: readonly Reference[]): readonly ObjectName[] {
  return refs
    .filter(({ group, kind }) => group === '' && kind === 'ConfigMap')
    .map(({ namespace = namespaceOf(owner), name }) => ({ namespace, name }));
}

function ofGateway(gateway: KubeObject): readonly ObjectName[] {
  const spec = readGateway(gateway);
  if (isFault(spec)) return [];
  const { default: all, perPort } = spec.tls.frontend;
  const refs = [all, ...perPort.map(({ tls }) => tls)].flatMap(
    ({ validation }) => validation?.caCertificateRefs ?? [],
  );
  return configMapsOf(gateway, refs);
}

function ofPolicy(policy: KubeObject): readonly ObjectName[] {
  const spec = readPolicy(policy);
  return isFault(spec) ? [] : configMapsOf(policy, spec.validation.caCertificateRefs);
}

/** Tells the resource source which ConfigMaps have the authorities of Gateways and BackendTLSPolicies. */
export const authorityInterests: readonly ObjectInterest[] = API_VERSIONS.flatMap((apiVersion) => [
  { apiVersion, resources: 'gateways', configMaps: ofGateway },
  { apiVersion, resources: 'backendtlspolicies', configMaps: ofPolicy },
]);
