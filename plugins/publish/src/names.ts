import { createHash } from 'node:crypto';
import type { ConfigVersion, ObjectRef } from '@haptic/core/contract';
import { configResource, kindGroup } from '@haptic/kube';

/** Label that names the installation to which an object belongs. */
export const MANAGED_BY = `${kindGroup.group}/managed-by`;

const LONGEST_LABEL = 63;

/** The value of the `MANAGED_BY` label. It stays the same while the config keeps its name. */
export function installationLabel({ namespace, name }: Pick<ConfigVersion, 'namespace' | 'name'>): string {
  const whole = `${namespace}.${name}`;
  if (whole.length <= LONGEST_LABEL) return whole;
  const hash = createHash('sha256').update(whole).digest('hex').slice(0, 16);
  return `${whole.slice(0, LONGEST_LABEL - hash.length - 1)}-${hash}`;
}

const ownKind = { apiVersion: configResource.apiVersion, kind: configResource.kind };

export function configRef({ namespace, name, uid }: ConfigVersion): ObjectRef {
  return { ...ownKind, namespace, name, uid };
}

/** Owner reference to the config, so that the objects are deleted with it. Only for objects in its namespace. */
export function ownerReference({ name, uid }: ConfigVersion): object {
  return { ...ownKind, name, uid };
}
