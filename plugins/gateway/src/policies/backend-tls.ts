import type { KubeObject } from '@haptic/core/contract';
import { NONE } from '@haptic/collections';
import { backendFeaturesProblem, readService, type BackendTls } from '@haptic/routing';
import { z } from 'zod';
import { Fault, isFault, list, namespaceOf, oldestFirst, reference, specReader } from '../api/common.ts';
import { authoritiesOf } from '../reading/certificates.ts';
import { watchOf, type Cluster } from '../reading/cluster.ts';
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
  options: z.record(z.string(), z.string()).default({}),
});
const readPolicy = specReader(backendTlsSpec);

/** A BackendTLSPolicy that selects a port of a Service. */
export interface TlsPolicy {
  readonly object: KubeObject;
  /** The TLS settings, or the reason why the policy is not accepted. */
  readonly tls: BackendTls | Fault;
  readonly unresolved: Fault | undefined;
  readonly notice?: Fault | undefined;
}

export interface TlsPolicies {
  /** The oldest that names the port, or else the oldest for the whole Service. */
  readonly inForce: TlsPolicy | undefined;
  /** Also those that lose, and those that name a port which the Service lacks. */
  readonly all: readonly TlsPolicy[];
}

const NO_POLICIES: TlsPolicies = { inForce: undefined, all: NONE };
const QUARANTINED = new Fault('Invalid', 'the policy is in quarantine');
const IGNORED_OPTIONS = new Fault('Ignored', 'spec.options has no effect');

const heldPolicies = (cluster: Cluster) => watchOf(cluster, 'backendtlspolicies').unavailable();

export function tlsPoliciesOf(service: KubeObject, portName: string, lookups: Lookups): TlsPolicies {
  const namespace = namespaceOf(service);
  // Quarantined policies count too. Otherwise their Services would get unencrypted traffic.
  const held = lookups.ask(heldPolicies).filter((object) => namespaceOf(object) === namespace);
  const targets = oldestFirst([...inNamespace(lookups, 'backendtlspolicies', namespace), ...held]).flatMap(
    (object) => {
      const spec = readPolicy(object);
      if (isFault(spec)) return [];
      const own = spec.targetRefs.filter(
        ({ group, kind, name }) => group === '' && kind === 'Service' && name === service.metadata.name,
      );
      return Array.from(new Set(own.map(({ sectionName }) => sectionName)), (section) => ({
        object,
        spec,
        section,
      }));
    },
  );
  if (targets.length === 0) return NO_POLICIES;
  const forPort = [portName, undefined].flatMap((wanted) => {
    const rivals = targets.filter(({ section }) => section === wanted);
    return rivals.map(({ object, spec }, index): TlsPolicy => {
      const policy = held.includes(object)
        ? { object, unresolved: undefined, tls: QUARANTINED }
        : {
            ...resolve(object, spec, lookups),
            notice: Object.keys(spec.options).length > 0 ? IGNORED_OPTIONS : undefined,
          };
      const winner = rivals[0]!.object.metadata.name;
      return index === 0
        ? policy
        : { ...policy, tls: new Fault('Conflicted', `the older policy ${winner} has the same target`) };
    });
  });
  const names = readService(service)?.spec.ports.map(({ name }) => name) ?? [];
  const astray = targets
    .filter(({ section }) => section !== undefined && !names.includes(section))
    .map(({ object, section }) => {
      const fault = new Fault(
        'TargetNotFound',
        `Service ${service.metadata.name} has no port with the name ${section}`,
      );
      return { object, tls: fault, unresolved: fault };
    });
  return { inForce: forPort[0], all: [...forPort, ...astray] };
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
