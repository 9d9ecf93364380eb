import type { AccessRule } from '@haptic/kube';

/** RBAC rules in the installation's namespace. */
export function accessRules(): readonly AccessRule[] {
  return [{ apiGroups: [''], resources: ['pods'], verbs: ['list', 'watch'] }];
}
