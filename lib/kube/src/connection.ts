import { serviceKey, type ServiceKey } from '@haptic/core/contract';
import type { KubeApi } from './api.ts';
import type { Discovery } from './discovery.ts';
import type { KindGroup } from './crd/definition.ts';
import type { LibraryClient } from './library-client.ts';
import type { Resource } from './resource.ts';

/** The connection to the API server that all plugins share. */
export interface KubeConnection {
  readonly api: KubeApi;
  /** Namespace of the installation: of its configuration, its Lease and its pods. */
  readonly namespace: string;
  /** The kinds that the API server serves, kept up to date. Incomplete until `discovery.known` resolves. */
  readonly discovery: Discovery;
  /** `@kubernetes/client-node` on the same connection and identity. The first call imports it, which takes about 40 MiB. */
  client(): Promise<LibraryClient>;
  /** Calls the listener when the served kinds change. Returns a function that removes it. */
  onKindsChanged(listener: () => void): () => void;
  /** Reads the served kinds at once. @throws ApiError if the server refuses, Retry without an answer */
  refreshKinds(signal: AbortSignal): Promise<void>;
}
export const KUBE: ServiceKey<KubeConnection> = serviceKey('kube');

/** Name of the installation's HAProxyTemplateConfig. Objects of one installation are named after it, since a namespace can have several. */
export const CONFIG_NAME: ServiceKey<string> = serviceKey('config-name');

/** Field manager of all writes of the controller. */
export const FIELD_MANAGER = 'haptic';

/** API group of the kinds that the chart defines. */
export const kindGroup: KindGroup = { group: 'haproxy-haptic.org', version: 'v1alpha1' };

function ownKind(kind: string, resource: string): Resource {
  return { apiVersion: `${kindGroup.group}/${kindGroup.version}`, resource, kind, namespaced: true };
}

export const configResource = ownKind('HAProxyTemplateConfig', 'haproxytemplateconfigs');
export const libraryResource = ownKind('HAProxyTemplateLibrary', 'haproxytemplatelibraries');
export const haproxyCfgResource = ownKind('HAProxyCfg', 'haproxycfgs');
