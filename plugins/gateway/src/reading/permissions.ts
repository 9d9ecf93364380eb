import type { KubeObject } from '@haptic/core/contract';
import { Fault, namespaceOf, withoutFaults, type Reference } from '../api/common.ts';
import { readGrant, type AllowedNamespaces } from '../api/gateway.ts';
import { find, inNamespace, type Lookups } from './lookups.ts';

/** Refuses a reference into another namespace without a ReferenceGrant. The answer does not reveal whether the object exists. */
export function missingGrant(owner: KubeObject, ref: Reference, lookups: Lookups): Fault | undefined {
  const home = namespaceOf(owner);
  const { namespace = home } = ref;
  if (namespace === home) return undefined;
  const isGranted = withoutFaults(inNamespace(lookups, 'referencegrants', namespace).map(readGrant)).some(
    ({ from, to }) =>
      from.some(
        (one) =>
          one.group === owner.apiVersion.split('/')[0] && one.kind === owner.kind && one.namespace === home,
      ) &&
      to.some(
        ({ group, kind, name = ref.name }) => group === ref.group && kind === ref.kind && name === ref.name,
      ),
  );
  if (isGranted) return undefined;
  return new Fault(
    'RefNotPermitted',
    `no ReferenceGrant in namespace ${namespace} lets a ${owner.kind} of namespace ${home} use ${ref.kind} ${ref.name}`,
  );
}

/** Whether the namespace of `guest` may attach objects to `owner`. */
export function mayAttach(
  guest: KubeObject,
  owner: KubeObject,
  { from, selector }: AllowedNamespaces,
  lookups: Lookups,
): boolean {
  const name = namespaceOf(guest);
  if (from === 'Same') return name === namespaceOf(owner);
  if (from !== 'Selector' || selector === undefined) return from === 'All';
  const labels = new Map(Object.entries(find(lookups, 'gatewayNamespaces', '', name)?.metadata.labels ?? {}));
  // Add the label that the API server would set: local manifests rarely include Namespace objects.
  labels.set('kubernetes.io/metadata.name', name);
  return (
    Object.entries(selector.matchLabels).every(([key, value]) => labels.get(key) === value) &&
    selector.matchExpressions.every(({ key, operator, values }) => holds(labels.get(key), operator, values))
  );
}

function holds(value: string | undefined, operator: string, values: readonly string[]): boolean {
  if (value === undefined) return operator === 'DoesNotExist' || operator === 'NotIn';
  return operator === 'Exists' || operator === (values.includes(value) ? 'In' : 'NotIn');
}
