import { Refused, type KubeObject } from '@haptic/core/contract';
import { collectionPath, getObject, isApiError, listAll, type KubeApi } from '@haptic/kube';
import { installationsIn, ownerOf } from './installation/find.ts';
import { CHART_NAMES, controllerIn, NAME_LABEL } from './installation/recognise.ts';
import { Inventory, RESOURCES, type Kind } from './inventory.ts';

interface Listing {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string;
  readonly keep?: (object: KubeObject) => unknown;
  /** The report does not depend on this kind being complete. */
  readonly isOptional?: boolean;
}

/** Reads the objects of a cluster. Only permission to list Ingresses is required. @throws Refused */
export async function readCluster(
  api: KubeApi,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<Inventory> {
  const forbidden =
    (kind: Kind, isOptional = false) =>
    (error: unknown): undefined => {
      if (isOptional && (isApiError(error, 403) || isApiError(error, 404))) return;
      if (!isApiError(error, 403)) throw error;
      if (kind === 'Ingress')
        throw new Refused(`${(error as Error).message}; --namespace reads one namespace only`);
      inventory.gaps.add(`No right to read some ${RESOURCES[kind].resource}; the report does without them.`);
    };
  const inventory = new Inventory((kind, namespace, name) =>
    getObject(api, { resource: RESOURCES[kind], namespace, name }, { signal }).catch(forbidden(kind)),
  );
  const list = async (
    kind: Kind,
    { namespace, labelSelector, keep, isOptional }: Listing = {},
  ): Promise<void> => {
    const request = {
      path: collectionPath(RESOURCES[kind], namespace),
      labelSelector,
      pageSize: 500,
      timeout: 60_000,
    };
    const take = (raw: object): undefined => {
      const object = { apiVersion: RESOURCES[kind].apiVersion, kind, ...raw } as KubeObject;
      if (keep === undefined || keep(object)) inventory.add(object);
    };
    await listAll(api, request, take, signal).catch(forbidden(kind, isOptional));
  };
  await list('Ingress', { namespace });
  await list('Service', { namespace });
  await list('IngressClass');
  await list('ConfigMap', { labelSelector: `${NAME_LABEL} in (${[...CHART_NAMES.keys()].join(',')})` });
  for (const kind of ['Deployment', 'DaemonSet'] as const)
    await list(kind, { keep: controllerIn, isOptional: true });
  if (installationsIn(inventory).length === 0) await list('ConfigMap', { keep: ownerOf, isOptional: true });
  const installations = await inventory.settle(() => installationsIn(inventory));
  for (const home of new Set(
    installations.map(({ workload, configMap }) => (workload ?? configMap)?.metadata.namespace),
  )) {
    for (const kind of ['Service', 'HorizontalPodAutoscaler', 'ServiceMonitor'] as const)
      await list(kind, { namespace: home, isOptional: true });
  }
  return inventory;
}
