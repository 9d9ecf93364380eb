/** Cluster-scoped kinds. Every other kind counts as namespaced: custom kinds that matter for routing are rarely cluster-scoped. */
const CLUSTER_SCOPED = new Set([
  'APIService',
  'ClusterRole',
  'ClusterRoleBinding',
  'CustomResourceDefinition',
  'GatewayClass',
  'IngressClass',
  'MutatingWebhookConfiguration',
  'Namespace',
  'Node',
  'PersistentVolume',
  'PriorityClass',
  'RuntimeClass',
  'StorageClass',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding',
  'ValidatingWebhookConfiguration',
]);

/** Kinds related to routing, for detecting misspellings. Unwatched kinds are listed too, so that they are not taken for typos. */
export const ROUTE_KINDS: readonly string[] = [
  'BackendTLSPolicy',
  'ConfigMap',
  'EndpointSlice',
  'Endpoints',
  'GRPCRoute',
  'Gateway',
  'GatewayClass',
  'HTTPRoute',
  'Ingress',
  'IngressClass',
  'ListenerSet',
  'Namespace',
  'ReferenceGrant',
  'Secret',
  'Service',
  'TCPRoute',
  'TLSRoute',
  'UDPRoute',
];

const IRREGULAR: Readonly<Record<string, string>> = { Endpoints: 'endpoints' };

export function isClusterScoped(kind: string): boolean {
  return CLUSTER_SCOPED.has(kind);
}

/** The resource name of a kind, such as `ingresses`. Without an API server it follows the English plural, as in Kubernetes. */
export function pluralOf(kind: string): string {
  const irregular = Object.hasOwn(IRREGULAR, kind) ? IRREGULAR[kind] : undefined;
  if (irregular !== undefined) return irregular;
  const singular = kind.toLowerCase();
  if (/(?:s|x|z|ch|sh)$/.test(singular)) return `${singular}es`;
  return /[^aeiou]y$/.test(singular) ? `${singular.slice(0, -1)}ies` : `${singular}s`;
}
