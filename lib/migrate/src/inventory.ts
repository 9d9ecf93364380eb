import type { KubeObject } from '@haptic/core/contract';
import type { Resource } from '@haptic/kube';
import type { Unread } from './report.ts';

const NETWORKING = 'networking.k8s.io/v1';

export const RESOURCES = {
  Ingress: { apiVersion: NETWORKING, kind: 'Ingress', resource: 'ingresses', namespaced: true },
  IngressClass: {
    apiVersion: NETWORKING,
    kind: 'IngressClass',
    resource: 'ingressclasses',
    namespaced: false,
  },
  Service: { apiVersion: 'v1', kind: 'Service', resource: 'services', namespaced: true },
  Secret: { apiVersion: 'v1', kind: 'Secret', resource: 'secrets', namespaced: true },
  ConfigMap: { apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps', namespaced: true },
  Deployment: { apiVersion: 'apps/v1', kind: 'Deployment', resource: 'deployments', namespaced: true },
  DaemonSet: { apiVersion: 'apps/v1', kind: 'DaemonSet', resource: 'daemonsets', namespaced: true },
  HorizontalPodAutoscaler: {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    resource: 'horizontalpodautoscalers',
    namespaced: true,
  },
  ServiceMonitor: {
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'ServiceMonitor',
    resource: 'servicemonitors',
    namespaced: true,
  },
} as const satisfies Record<string, Resource>;
export type Kind = keyof typeof RESOURCES;

type Fetch = (kind: Kind, namespace: string, name: string) => Promise<KubeObject | undefined>;

/** The Kubernetes objects of a migration report. Secrets and ConfigMaps of a cluster are fetched only on demand. */
export class Inventory {
  /** Notes about objects that could not be read, for the report. */
  readonly gaps = new Set<string>();
  readonly unread: Unread[] = [];
  readonly #objects = new Map<string, KubeObject | undefined>();
  readonly #wanted: Parameters<Fetch>[] = [];
  readonly #fetch: Fetch | undefined;

  constructor(fetch?: Fetch) {
    this.#fetch = fetch;
  }

  get isCluster(): boolean {
    return this.#fetch !== undefined;
  }

  /** Whether the inventory has all objects, so that an absent one does not exist. Folders often leave out Secrets and Services. */
  get isComplete(): boolean {
    return this.isCluster && this.gaps.size === 0;
  }

  /** Notes a file that is left out. @param matters Whether it may have an Ingress or settings of the controller. */
  skip(file: string, reason: string, matters: boolean): void {
    this.unread.push({ file, reason, matters });
  }

  add(object: KubeObject): void {
    this.#objects.set([object.kind, object.metadata.namespace, object.metadata.name].join('/'), object);
  }

  /** All objects of a kind, sorted by namespace and name. */
  list(kind: Kind): KubeObject[] {
    const keys = [...this.#objects.keys()].filter((key) => key.startsWith(`${kind}/`));
    return keys.toSorted().flatMap((key) => this.#objects.get(key) ?? []);
  }

  readonly find = (...name: Parameters<Fetch>): KubeObject | undefined => {
    const key = name.join('/');
    if (!this.#objects.has(key)) {
      this.#objects.set(key, undefined);
      this.#wanted.push(name);
    }
    return this.#objects.get(key);
  };

  /** Calls `read`, fetches the objects that it looked up from the cluster, and repeats until it looks up no new ones. */
  async settle<T>(read: () => T): Promise<T> {
    for (;;) {
      const result = read();
      if (this.#fetch === undefined || this.#wanted.length === 0) return result;
      for (const name of this.#wanted.splice(0))
        this.#objects.set(name.join('/'), await this.#fetch(...name));
    }
  }
}
