import { kindGroup, type AccessRule } from '@haptic/kube';

/** RBAC rules in the installation's namespace, for the config of this name and its HAProxyCfg. */
export function namespaceRules(config: string): readonly AccessRule[] {
  const resourceNames = [config];
  return [
    { apiGroups: [kindGroup.group], resources: ['haproxytemplateconfigs'], resourceNames, verbs: ['get'] },
    {
      apiGroups: [kindGroup.group],
      resources: ['haproxytemplateconfigs/status'],
      resourceNames,
      verbs: ['patch'],
    },
    // Server-side apply needs `create` and `patch`.
    { apiGroups: [kindGroup.group], resources: ['haproxycfgs'], verbs: ['create'] },
    { apiGroups: [kindGroup.group], resources: ['haproxycfgs'], resourceNames, verbs: ['get', 'patch'] },
    { apiGroups: [kindGroup.group], resources: ['haproxycfgs/status'], resourceNames, verbs: ['patch'] },
  ];
}

/** RBAC rules in the namespaces of the watched objects. */
export const watchedRules: readonly AccessRule[] = [
  // Events need `patch` too: they are written by server-side apply, and repeats update an existing Event.
  { apiGroups: ['events.k8s.io'], resources: ['events'], verbs: ['create', 'patch'] },
];

/** Additional permissions in the watched namespaces, for writing addresses to the status of Ingresses. */
export const addressRules: readonly AccessRule[] = [
  { apiGroups: ['networking.k8s.io'], resources: ['ingresses'], verbs: ['get'] },
  { apiGroups: ['networking.k8s.io'], resources: ['ingresses/status'], verbs: ['patch'] },
];

/** RBAC rules for kinds whose conditions templates declare. */
export function conditionRules(apiGroup: string, resource: string): readonly AccessRule[] {
  return [
    { apiGroups: [apiGroup], resources: [resource], verbs: ['get'] },
    { apiGroups: [apiGroup], resources: [`${resource}/status`], verbs: ['patch'] },
  ];
}

/** RBAC rules in the namespace of the Service whose addresses are published. */
export function serviceRules(name: string): readonly AccessRule[] {
  return [{ apiGroups: [''], resources: ['services'], resourceNames: [name], verbs: ['list', 'watch'] }];
}

/** RBAC rules for kinds that templates declare in `k8sResources`, in the namespaces of these objects. */
export function declaredRules(apiGroup: string, resource: string): readonly AccessRule[] {
  return [{ apiGroups: [apiGroup], resources: [resource], verbs: ['get', 'create', 'patch', 'delete'] }];
}
