import { NONE, perObject } from '@haptic/collections';
import type { KubeObject } from '@haptic/core/contract';
import { namespaceOf, oldestFirst } from '../api/common.ts';
import { watchOf, type Cluster } from '../reading/cluster.ts';
import type { Lookups } from '../reading/lookups.ts';
import { POLICY_KIND, targetsOf } from './policy-spec.ts';

const keyOf = (kind: string, namespace: string, name: string, section = ''): string =>
  `${kind} ${namespace}/${name} ${section}`;

const withTargets = perObject((policies: readonly KubeObject[]) =>
  policies.filter((policy) => targetsOf(policy).length > 0),
);

const indexOf = perObject((policies: readonly KubeObject[]) => {
  const index = new Map<string, KubeObject[]>();
  for (const policy of oldestFirst(withTargets(policies))) {
    const keys = targetsOf(policy).map(({ kind, name, sectionName }) =>
      keyOf(kind, namespaceOf(policy), name, sectionName),
    );
    for (const key of new Set(keys)) index.set(key, [...(index.get(key) ?? NONE), policy]);
  }
  return index;
});

export function quarantinedPolicies(cluster: Cluster): readonly KubeObject[] {
  return watchOf(cluster, POLICY_KIND.plural).unavailable();
}

/** The policies with `targetRefs`. Quarantined ones count too, since their targets would be open otherwise. */
function targetingPolicies(cluster: Cluster): readonly KubeObject[] {
  const [served, held] = [watchOf(cluster, POLICY_KIND.plural).list(), quarantinedPolicies(cluster)];
  return held.length === 0 ? withTargets(served) : [...withTargets(served), ...withTargets(held)];
}

export const hasTargetingPolicies = (cluster: Cluster): boolean => targetingPolicies(cluster).length > 0;

/** The policies that name an object, or one of its listeners or rules, the oldest first. */
export function policiesOn(
  target: KubeObject,
  section: string | undefined,
  lookups: Lookups,
): readonly KubeObject[] {
  const key = keyOf(target.kind, namespaceOf(target), target.metadata.name, section);
  return lookups.ask((cluster) => {
    const served = indexOf(watchOf(cluster, POLICY_KIND.plural).list()).get(key) ?? NONE;
    const held = quarantinedPolicies(cluster);
    return held.length === 0 ? served : [...served, ...(indexOf(held).get(key) ?? NONE)];
  }, namespaceOf(target));
}

/** A target of policies: an object, or one of its listeners or rules. */
export type Level = readonly [object: KubeObject, section?: string | undefined];

export interface NamedListener {
  readonly owner: KubeObject;
  readonly name: string;
}

/** The targets whose policies hold for a listener, the widest first. */
export function levelsOf(gateway: KubeObject, { owner, name }: NamedListener): readonly Level[] {
  return [[gateway], ...(owner.kind === 'Gateway' ? [] : [[owner] as const]), [owner, name]];
}
