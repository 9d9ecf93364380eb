import { objectKey } from '@haptic/collections';
import type { KubeObject } from '@haptic/core/contract';
import { readAuthorities, readKeyPair } from '@haptic/routing';
import { Fault, isFault, namespaceOf, withoutFaults, type Reference } from '../api/common.ts';
import { watchOf } from './cluster.ts';
import { find, type Lookups } from './lookups.ts';
import { missingGrant } from './permissions.ts';

export interface Certificate {
  readonly secret: KubeObject;
  readonly names: readonly string[];
  readonly keyType: string;
  /** Set if the Secret is invalid, and this is its last valid revision. */
  readonly fault?: Fault;
}

/** Resolves a certificate reference. @param reason The condition reason to report if it is invalid. */
export function certificateOf(
  owner: KubeObject,
  ref: Reference,
  reason: string,
  lookups: Lookups,
  mayBeFormer = false,
): Certificate | Fault {
  const { group, kind, name, namespace = namespaceOf(owner) } = ref;
  const invalid = (problem: string): Fault => new Fault(reason, `${kind} ${namespace}/${name}: ${problem}`);
  const refusal = missingGrant(owner, ref, lookups);
  if (refusal) return refusal;
  if (group !== '' || kind !== 'Secret') return invalid('expected a Secret of the core group');
  const secret = find(lookups, 'gatewaySecrets', namespace, name);
  if (secret === undefined) return invalid('there is no such Secret of type kubernetes.io/tls');
  const pair = readKeyPair(secret);
  if (!('problem' in pair)) return { secret, ...pair };
  if (!mayBeFormer) return invalid(pair.problem);
  const former = lookups.ask(
    (cluster) => cluster.lastGood?.(watchOf(cluster, 'certificates').get(namespace, name) ?? secret),
    objectKey(namespace, name),
  );
  const valid = former && readKeyPair(former);
  if (valid === undefined || 'problem' in valid) return invalid(pair.problem);
  return {
    secret: former!,
    ...valid,
    fault: invalid(`${pair.problem}; its last valid certificate is served`),
  };
}

/** Resolves CA references to their certificates and the first error. @param kindReason The condition reason for an unknown kind. */
export function authoritiesOf(
  owner: KubeObject,
  refs: readonly Reference[],
  kindReason: string,
  lookups: Lookups,
): { readonly pem: string; readonly fault: Fault | undefined } {
  const bundles = refs.map((ref) =>
    ref.group === '' && ref.kind === 'ConfigMap'
      ? (missingGrant(owner, ref, lookups) ??
        bundleOf(ref.namespace ?? namespaceOf(owner), ref.name, lookups))
      : new Fault(kindReason, `${ref.kind} ${ref.name}: expected a ConfigMap of the core group`),
  );
  return { pem: withoutFaults(bundles).join(''), fault: bundles.find(isFault) };
}

function bundleOf(namespace: string, name: string, lookups: Lookups): string | Fault {
  const object = find(lookups, 'gatewayConfigMaps', namespace, name);
  const bundle = object
    ? readAuthorities(dataOf(object, 'ca.crt'))
    : { problem: 'there is no such ConfigMap' };
  if ('pem' in bundle) return bundle.pem;
  return new Fault(
    'InvalidCACertificateRef',
    `"ca.crt" of ConfigMap ${namespace}/${name}: ${bundle.problem}`,
  );
}

/** A text of a ConfigMap or Secret; empty if it is absent. */
export function dataOf({ kind, data }: KubeObject, key: string): string {
  const value = (data as Readonly<Record<string, unknown>> | undefined)?.[key];
  if (typeof value !== 'string') return '';
  return kind === 'Secret' ? Buffer.from(value, 'base64').toString() : value;
}
