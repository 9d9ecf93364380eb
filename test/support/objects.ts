import type { KubeObject } from '@haptic/core/contract';

/** Builders of Kubernetes objects as users write them. An object has only the fields that are asked for. */

type Texts = Readonly<Record<string, string>>;

export interface Metadata {
  /** None by default: the request or the folder decides. */
  readonly namespace?: string;
  readonly annotations?: object;
  /** Further fields. */
  readonly metadata?: object;
}

/** An object of any kind. */
export function kubeObject(
  apiVersion: string,
  kind: string,
  name: string,
  content: object = {},
  { namespace, annotations, metadata }: Metadata = {},
): KubeObject {
  const own = { ...(namespace !== undefined && { namespace }), name, ...(annotations && { annotations }) };
  return { apiVersion, kind, metadata: { ...own, ...metadata }, ...content } as KubeObject;
}

export const ingressClass = kubeObject('networking.k8s.io/v1', 'IngressClass', 'haptic', {
  spec: { controller: 'haproxy-haptic.org/ingress-controller' },
});

export interface IngressOptions extends Metadata {
  /** One rule for each. Default: `NAME.test`. */
  readonly host?: string | readonly string[];
  /** The Service of the path `/`. Default: the name of the Ingress. */
  readonly service?: string;
  /** Paths with their Services, instead of `/`. */
  readonly paths?: Texts;
  readonly pathType?: string;
  /** Fields that are added to the spec or replace some of it, such as `tls` or `ingressClassName`. */
  readonly spec?: object | undefined;
}

/** The port 80 of a Service, as an Ingress names it. */
export const ingressBackend = (name: string) => ({ service: { name, port: { number: 80 } } });

/** An Ingress of the class `haptic`. */
export function ingress(name: string, options: IngressOptions = {}): KubeObject {
  const { host = `${name}.test`, service = name, paths = { '/': service }, pathType = 'Prefix' } = options;
  const entries = Object.entries(paths).map(([path, to]) => ({
    path,
    pathType,
    backend: ingressBackend(to),
  }));
  const rules = [host].flat().map((one) => ({ host: one, http: { paths: entries } }));
  const spec = { ingressClassName: 'haptic', rules, ...options.spec };
  return kubeObject('networking.k8s.io/v1', 'Ingress', name, { spec }, options);
}

/** A Service with the port 80. */
export function service(name: string, options: Metadata & { readonly spec?: object } = {}): KubeObject {
  const spec = { ports: [{ port: 80, targetPort: 8080 }], ...options.spec };
  return kubeObject('v1', 'Service', name, { spec }, options);
}

/** The EndpointSlice of a Service, with ready endpoints. */
export function slice(
  serviceName: string,
  addresses: readonly string[],
  port: number,
  options: Metadata = {},
): KubeObject {
  const content = {
    addressType: 'IPv4',
    ports: [{ name: '', port, protocol: 'TCP' }],
    endpoints: addresses.map((address) => ({ addresses: [address], conditions: { ready: true } })),
  };
  const metadata = { labels: { 'kubernetes.io/service-name': serviceName }, ...options.metadata };
  return kubeObject('discovery.k8s.io/v1', 'EndpointSlice', `${serviceName}-1`, content, {
    ...options,
    metadata,
  });
}

/** A Secret. The texts are encoded here. */
export function secret(
  name: string,
  texts: Texts,
  { type, ...options }: Metadata & { readonly type?: string } = {},
): KubeObject {
  const encoded = Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')]);
  const content = { ...(type !== undefined && { type }), data: Object.fromEntries(encoded) as object };
  return kubeObject('v1', 'Secret', name, content, options);
}

export function configMap(name: string, data: object, options: Metadata = {}): KubeObject {
  return kubeObject('v1', 'ConfigMap', name, { data }, options);
}

/** Objects as the documents of one file. */
export function asYaml(objects: readonly object[]): string {
  return objects.map((one) => `${JSON.stringify(one)}\n`).join('---\n');
}
