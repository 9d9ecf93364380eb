import type { AccessRule } from '@haptic/kube';

/** RBAC rules in the installation's namespace. A rule for `create` cannot be limited to a name. */
export function accessRules(name: string): readonly AccessRule[] {
  return [
    { apiGroups: [''], resources: ['secrets'], verbs: ['create'] },
    { apiGroups: [''], resources: ['secrets'], resourceNames: [name], verbs: ['get', 'patch'] },
    // Needed to migrate the ConfigMap in which earlier releases kept the state.
    { apiGroups: [''], resources: ['configmaps'], resourceNames: [name], verbs: ['get', 'delete'] },
  ];
}
