import type { KubeObject } from '@haptic/core/contract';
import { collectionPath, podResource, type KubeApi, type Resource } from '@haptic/kube';
import { CONTROLLER, controllerOf, type PodSpec, type Workload } from '../preflight/installation.ts';

export interface ControllerPod {
  readonly name: string;
  /** Whether the pod runs another image than the Deployment specifies. */
  readonly isOld: boolean;
  /** The address of the health server. Undefined if the controller does not run or is terminating. */
  readonly address: { readonly host: string; readonly port: number } | undefined;
  /** Why the container waits, such as `ImagePullBackOff`. */
  readonly waiting: string | undefined;
}

interface Pod extends KubeObject {
  readonly spec: PodSpec;
  readonly status: {
    readonly phase: string;
    readonly podIP?: string;
    readonly containerStatuses?: readonly {
      readonly name: string;
      readonly state: { readonly running?: object; readonly waiting?: { readonly reason?: string } };
    }[];
  };
}

const replicaSets: Resource = {
  apiVersion: 'apps/v1',
  resource: 'replicasets',
  kind: 'ReplicaSet',
  namespaced: true,
};

export const imageOf = ({ spec }: Workload): string => controllerOf(spec.template.spec).image;

function ownerOf({ metadata }: KubeObject): string | undefined {
  const { ownerReferences = [] } = metadata as {
    readonly ownerReferences?: readonly { readonly uid: string; readonly controller?: boolean }[];
  };
  return ownerReferences.find(({ controller }) => controller)?.uid;
}

/** The pods of the Deployment's ReplicaSets. Includes terminating pods, but not finished ones such as evicted pods. */
export async function controllerPods(
  api: KubeApi,
  deployment: Workload,
  signal: AbortSignal,
): Promise<readonly ControllerPod[]> {
  const { namespace, uid } = deployment.metadata;
  const labels = Object.entries(deployment.spec.selector.matchLabels ?? {});
  const query = { labelSelector: labels.map((label) => label.join('=')).join() };
  const list = async (resource: Resource): Promise<unknown> =>
    ((await api.json({ path: collectionPath(resource, namespace), query, signal })) as { items: unknown })
      .items;
  // Pods are listed first, so that the second list has the ReplicaSet of every pod.
  const found = (await list(podResource)) as readonly Pod[];
  const sets = ((await list(replicaSets)) as readonly Workload[]).filter((set) => ownerOf(set) === uid);
  return found.flatMap((pod) => {
    const set = sets.find(({ metadata }) => metadata.uid === ownerOf(pod));
    if (set === undefined || ['Failed', 'Succeeded'].includes(pod.status.phase)) return [];
    // Compare the ReplicaSet's image, because a mutating webhook may rewrite that of the pod.
    return [{ ...describe(pod), isOld: imageOf(set) !== imageOf(deployment) }];
  });
}

function describe({ metadata, spec, status }: Pod): Omit<ControllerPod, 'isOld'> {
  const state = status.containerStatuses?.find(({ name }) => name === CONTROLLER)?.state;
  const port = controllerOf(spec).ports?.find(({ name }) => name === 'health')?.containerPort ?? 8080;
  const host = state?.running && !('deletionTimestamp' in metadata) ? status.podIP : undefined;
  return { name: metadata.name, address: host ? { host, port } : undefined, waiting: state?.waiting?.reason };
}
