/** A kind of object that the server serves. */
export interface Resource {
  /** Such as `v1` or `networking.k8s.io/v1`. */
  readonly apiVersion: string;
  /** Plural name, as in paths: `ingresses`. */
  readonly resource: string;
  readonly kind: string;
  readonly namespaced: boolean;
}

function coreKind(kind: string, resource: string): Resource {
  return { apiVersion: 'v1', resource, kind, namespaced: true };
}

export const configMapResource = coreKind('ConfigMap', 'configmaps');
export const podResource = coreKind('Pod', 'pods');
export const secretResource = coreKind('Secret', 'secrets');
export const serviceResource = coreKind('Service', 'services');

/** API path of all objects of a kind, or of those in one namespace. */
export function collectionPath({ apiVersion, resource }: Resource, namespace?: string): string {
  const root = apiVersion.includes('/') ? '/apis' : '/api';
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  return `${root}/${apiVersion}${scope}/${resource}`;
}

export function objectPath(resource: Resource, namespace: string | undefined, name: string): string {
  const scope = resource.namespaced ? namespace : undefined;
  return `${collectionPath(resource, scope)}/${encodeURIComponent(name)}`;
}

/** A rule of a Role or ClusterRole. */
export interface AccessRule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}
