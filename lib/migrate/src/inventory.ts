import {
  Refused,
  type KubeObject,
  OBJECT_FILES,
  RESOURCE_SOURCE,
  type WatchContent,
} from '@haptic/core/contract';
import type { Controller } from '@haptic/core/runtime';
import { collectionPath, getObject, isApiError, listAll, type KubeApi, type Resource } from '@haptic/kube';

const NETWORKING = 'networking.k8s.io/v1';
/** API versions that Kubernetes has removed. Their objects are reported as skipped. */
const REMOVED = ['networking.k8s.io/v1beta1', 'extensions/v1beta1'];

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
} as const satisfies Record<string, Resource>;
export type Kind = keyof typeof RESOURCES;

/** The label by which the Helm charts of the ingress controllers being replaced mark their ConfigMaps. */
export const NAME_LABEL = 'app.kubernetes.io/name';
export const CHART_NAMES: ReadonlyMap<string | undefined, string> = new Map([
  ['ingress-nginx', 'ingress-nginx'],
  ['haproxy-ingress', 'haproxy-ingress'],
  ['kubernetes-ingress', 'haproxytech'],
]);

type Fetch = (kind: Kind, namespace: string, name: string) => Promise<KubeObject | undefined>;

/** The Kubernetes objects of a migration report. Secrets and ConfigMaps of a cluster are fetched only on demand. */
export class Inventory {
  /** Notes about objects that could not be read, for the report. */
  readonly gaps = new Set<string>();
  readonly #objects = new Map<string, KubeObject | undefined>();
  readonly #wanted: Parameters<Fetch>[] = [];
  readonly #fetch: Fetch | undefined;

  constructor(fetch?: Fetch) {
    this.#fetch = fetch;
  }

  /** Whether the inventory has all objects, so that an absent one does not exist. Folders often leave out Secrets and Services. */
  get isComplete(): boolean {
    return this.#fetch !== undefined && this.gaps.size === 0;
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

/** @throws Refused if a file cannot be read, or an object is in two files */
export async function readFolders({ host }: Controller, signal: AbortSignal): Promise<Inventory> {
  const inventory = new Inventory();
  const everything = {
    optional: false,
    indexBy: [],
    namespaces: [],
    ignoreFields: [],
    admission: false,
    debounce: 0,
  };
  const watches = Object.values(RESOURCES).map(({ apiVersion, resource }): [string, WatchContent] => [
    resource,
    { ...everything, apiVersions: [apiVersion, ...REMOVED], resources: resource },
  ]);
  const replace = (_: string, objects: readonly KubeObject[]): void =>
    objects.forEach((object) => inventory.add(object));
  await host
    .use(RESOURCE_SOURCE)
    .watch(Object.fromEntries(watches), { replace, apply() {}, notServed() {} }, signal);
  const problems = host.use(OBJECT_FILES).problems();
  if (problems.length > 0) throw new Refused(problems);
  return inventory;
}

/** Reads the objects of a cluster. Only permission to list Ingresses is required. @throws Refused */
export async function readCluster(
  api: KubeApi,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<Inventory> {
  const forbidden =
    (kind: Kind) =>
    (error: unknown): undefined => {
      if (!isApiError(error, 403)) throw error;
      if (kind === 'Ingress')
        throw new Refused(`${(error as Error).message}; --namespace reads one namespace only`);
      inventory.gaps.add(`No right to read some ${RESOURCES[kind].resource}; the report does without them.`);
    };
  const inventory = new Inventory((kind, namespace, name) =>
    getObject(api, { resource: RESOURCES[kind], namespace, name }, { signal }).catch(forbidden(kind)),
  );
  const list = async (kind: Kind, within?: string, labelSelector?: string): Promise<void> => {
    const request = {
      path: collectionPath(RESOURCES[kind], within),
      labelSelector,
      pageSize: 500,
      timeout: 60_000,
    };
    const take = (raw: object): undefined => {
      inventory.add({ apiVersion: RESOURCES[kind].apiVersion, kind, ...raw } as KubeObject);
    };
    await listAll(api, request, take, signal).catch(forbidden(kind));
  };
  await list('Ingress', namespace);
  await list('Service', namespace);
  await list('IngressClass');
  await list('ConfigMap', undefined, `${NAME_LABEL} in (${[...CHART_NAMES.keys()].join(',')})`);
  return inventory;
}
