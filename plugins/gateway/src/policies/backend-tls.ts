import type { KubeObject } from '@haptic/core/contract';
import { backendFeaturesProblem, type BackendTls } from '@haptic/routing';
import { z } from 'zod';
import { Fault, isFault, list, namespaceOf, oldestFirst, reference, specReader } from '../api/common.ts';
import { authoritiesOf } from '../reading/certificates.ts';
import { watchOf } from '../reading/cluster.ts';
import { inNamespace, type Lookups } from '../reading/lookups.ts';

export const backendTlsSpec = z.object({
  targetRefs: z.array(reference('Service').extend({ sectionName: z.string().optional() })),
  validation: z.object({
    hostname: z.string(),
    caCertificateRefs: list(reference('ConfigMap').omit({ namespace: true })),
    wellKnownCACertificates: z.string().optional(),
    subjectAltNames: list(
      z.object({ type: z.string(), hostname: z.string().default(''), uri: z.string().default('') }),
    ),
  }),
});
const readPolicy = specReader(backendTlsSpec);

/** A BackendTLSPolicy that selects a port of a Service. */
export interface TlsPolicy {
  readonly object: KubeObject;
  /** The TLS settings, or the reason why the policy is not accepted. */
  readonly tls: BackendTls | Fault;
  readonly unresolved: Fault | undefined;
}

/** The policies for a port. The first one holds: the oldest that names the port, or else the oldest for the whole Service. */
export function tlsPoliciesOf(service: KubeObject, portName: string, lookups: Lookups): readonly TlsPolicy[] {
  const namespace = namespaceOf(service);
  // Quarantined policies count too. Otherwise their Services would get unencrypted traffic.
  const held = lookups
    .ask((cluster) => watchOf(cluster, 'backendtlspolicies').unavailable())
    .filter((object) => namespaceOf(object) === namespace);
  const all = oldestFirst([...inNamespace(lookups, 'backendtlspolicies', namespace), ...held]);
  return [portName, undefined].flatMap((section) => {
    const rivals = all.flatMap((object) => {
      const spec = readPolicy(object);
      if (isFault(spec)) return [];
      const selects = spec.targetRefs.some(
        ({ group, kind, name, sectionName }) =>
          group === '' && kind === 'Service' && name === service.metadata.name && sectionName === section,
      );
      if (!selects) return [];
      return [
        held.includes(object)
          ? { object, unresolved: undefined, tls: new Fault('Invalid', 'the policy is in quarantine') }
          : resolve(object, spec, lookups),
      ];
    });
    return rivals.map((policy, index) =>
      index === 0
        ? policy
        : {
            ...policy,
            tls: new Fault(
              'Conflicted',
              `the older policy ${rivals[0]!.object.metadata.name} has the same target`,
            ),
          },
    );
  });
}

function resolve(
  object: KubeObject,
  { validation }: z.output<typeof backendTlsSpec>,
  lookups: Lookups,
): TlsPolicy {
  const { hostname: sni, caCertificateRefs, wellKnownCACertificates: known } = validation;
  const { pem, fault: unresolved } = authoritiesOf(object, caCertificateRefs, 'InvalidKind', lookups);
  if (known && known !== 'System')
    return { object, unresolved, tls: new Fault('Invalid', 'wellKnownCACertificates: expected System') };
  const ca = known ? 'system' : pem;
  if (ca === '')
    return {
      object,
      unresolved,
      tls: new Fault('NoValidCACertificate', 'none of caCertificateRefs is valid'),
    };
  const subjectAltNames = validation.subjectAltNames.map(({ type, hostname, uri }) =>
    type === 'URI' ? { kind: 'uri' as const, value: uri } : { kind: 'dns' as const, value: hostname },
  );
  const tls = { ca, sni, ...(subjectAltNames.length > 0 && { subjectAltNames }) };
  const problem = backendFeaturesProblem({ tls });
  return { object, unresolved, tls: problem === undefined ? tls : new Fault('Invalid', problem) };
}
