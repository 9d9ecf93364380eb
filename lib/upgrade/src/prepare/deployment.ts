import { Retry } from '@haptic/core/contract';
import { systemClock } from '@haptic/core/host';
import {
  getObject,
  objectPath,
  type KubeApi,
  type ObjectKey,
  type Resource,
  PatchStrategy,
  type Manifest,
} from '@haptic/kube';
import type { Container, Workload } from '../preflight/installation.ts';
import { controllerPods, type ControllerPod } from './controller-pods.ts';
import { fieldManager, releaseFields } from './field-owner.ts';

export interface DeploymentOptions {
  readonly api: KubeApi;
  readonly progress: (text: string) => void;
  readonly signal: AbortSignal;
}

const resource: Resource = {
  apiVersion: 'apps/v1',
  resource: 'deployments',
  kind: 'Deployment',
  namespaced: true,
};
const POLL_MS = 500;
/**
 * Time limit for patching the image and then giving up ownership of the patched fields. These writes ignore cancellation, so the limit is
 * below the termination grace period of a pod.
 */
const CLEAN_UP_MS = 20_000;

export const keyOf = ({ metadata: { namespace, name } }: Workload): ObjectKey => ({
  resource,
  namespace,
  name,
});

export async function getDeployment(
  named: Workload,
  { api, signal }: DeploymentOptions,
): Promise<Workload | undefined> {
  return (await getObject(api, keyOf(named), { signal })) as Workload | undefined;
}

/** Reads the Deployment again. @throws Retry if more than its status has changed */
async function unchanged(known: Workload, options: DeploymentOptions): Promise<Workload> {
  const { name, uid, generation } = known.metadata;
  const live = await getDeployment(known, options);
  if (live && live.metadata.uid === uid && live.metadata.generation === generation) return live;
  throw new Retry(`Deployment ${name} was changed during the preparation; try again`);
}

/** Sets a container's image and pull policy. @throws Retry if more than the Deployment's status has changed since `known` was read */
export async function setImage(
  known: Workload,
  { name, image, imagePullPolicy }: Container,
  options: DeploymentOptions,
): Promise<Workload> {
  const { uid, resourceVersion } = (await unchanged(known, options)).metadata;
  const containers = [{ name, image, imagePullPolicy }];
  const signal = AbortSignal.timeout(CLEAN_UP_MS);
  const patched = (await options.api.json({
    method: 'PATCH',
    path: objectPath(resource, known.metadata.namespace, known.metadata.name),
    query: { fieldManager },
    contentType: PatchStrategy.StrategicMergePatch,
    body: {
      metadata: { uid, resourceVersion },
      spec: { template: { spec: { containers } } },
    } satisfies Manifest['Deployment'],
    signal,
  })) as Workload;
  await releaseFields(keyOf(patched), patched, { ...options, signal });
  return patched;
}

/** Waits until all replicas are new and available, and no old pod is left. Returns the pods. */
export async function rolledOut(
  known: Workload,
  options: DeploymentOptions,
): Promise<readonly ControllerPod[]> {
  const { api, progress, signal } = options;
  let reported = 'the API server';
  try {
    for (;;) {
      const live = await unchanged(known, options);
      const pods = await controllerPods(api, live, signal);
      const awaited = awaitedOf(live, pods);
      if (awaited === undefined) return pods;
      if (awaited !== reported) progress(`waiting for ${awaited}`);
      reported = awaited;
      await systemClock.sleep(POLL_MS, signal);
    }
  } catch (error) {
    if (!signal.aborted) throw error;
    const remedy =
      'if the new image needs other values of this release to start, set preRolloutValidation.prepare=false';
    throw new Retry(`the rollout still waits for ${reported}\n${remedy}`);
  }
}

function awaitedOf(
  { metadata, spec, status = {} }: Workload,
  pods: readonly ControllerPod[],
): string | undefined {
  const { replicas = 1 } = spec;
  const { observedGeneration, updatedReplicas = 0, availableReplicas = 0 } = status;
  if (observedGeneration !== metadata.generation) return 'Kubernetes to see the change';
  // `availableReplicas` includes old pods, so subtract the replicas that are not updated yet.
  const available = Math.max(0, availableReplicas - ((status.replicas ?? 0) - updatedReplicas));
  if (available < replicas) {
    const reasons = pods.flatMap(({ name, waiting }) => (waiting ? [`; ${name}: ${waiting}`] : []));
    return `new controllers: ${available} of ${replicas} are available${reasons.join('')}`;
  }
  const old = pods.filter(({ isOld }) => isOld).map(({ name }) => name);
  if (old.length > 0) return `old pods to end: ${old.join(', ')}`;
  return pods.filter(({ address }) => address).length < replicas ? 'all controllers to run' : undefined;
}
