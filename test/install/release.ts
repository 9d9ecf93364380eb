import { chart, helm } from '../chart/helm.ts';
import { until } from '../haproxy/until.ts';
import type { NodeCluster } from './node-cluster.ts';

/** An installation by `helm install haptic chart/ --namespace …`. */
export class Release {
  readonly #cluster: NodeCluster;
  readonly namespace: string;

  constructor(cluster: NodeCluster, namespace: string) {
    this.#cluster = cluster;
    this.namespace = namespace;
  }

  async helm(command: string, values?: object, args: readonly string[] = []): Promise<string> {
    const place = ['install', 'upgrade'].includes(command) ? ['haptic', chart] : ['haptic'];
    return helm([command, ...place, `--namespace=${this.namespace}`], {
      args,
      kubeconfig: this.#cluster.kubeconfig,
      ...(values === undefined ? {} : { values }),
    });
  }

  /** Runs kubectl in the namespace of the release. */
  kubectl(...args: readonly string[]): Promise<string> {
    return this.#cluster.kubectl([`--namespace=${this.namespace}`, ...args]);
  }

  /** The address of the Service that clients use. */
  async address(): Promise<string> {
    const path = 'jsonpath={.status.loadBalancer.ingress[0].ip}';
    return until(() => this.kubectl('get', 'service', 'haptic', '-o', path), {
      what: 'the Service has an address',
    });
  }

  async rolledOut(workload: string): Promise<void> {
    await this.kubectl('rollout', 'status', workload, '--timeout=300s');
  }

  /** Names of the pods of a component that are not about to end. */
  async pods(component: 'controller' | 'haproxy' | 'preflight'): Promise<readonly Pod[]> {
    const selector = `--selector=app.kubernetes.io/component=${component}`;
    const list = JSON.parse(await this.kubectl('get', 'pods', selector, '-o', 'json')) as { items: Pod[] };
    return list.items;
  }

  /** Waits until the pods that were told to stop are gone. */
  async stoppedPodsGone(): Promise<void> {
    const gone = async (): Promise<boolean> => {
      const pods = [...(await this.pods('haproxy')), ...(await this.pods('controller'))];
      return pods.every(({ metadata }) => metadata.deletionTimestamp === undefined);
    };
    await until(gone, { deadlineMs: 60_000, what: 'the old pods are gone' });
  }

  /**
   * Deletes the pods first: if Kubernetes finds a pod in a deleted namespace, it waits half of the pod's grace period, which is minutes
   * for HAProxy.
   */
  async deleteNamespace(): Promise<void> {
    await this.kubectl('delete', 'deployments,jobs', '--all');
    const isEmpty = async (): Promise<boolean> => {
      await this.kubectl('delete', 'pods', '--all', '--grace-period=1');
      return (await this.kubectl('get', 'pods', '--output=name')) === '';
    };
    await until(isEmpty, { what: 'the namespace has no pods' });
    await this.#cluster.kubectl(['delete', 'namespace', this.namespace, '--ignore-not-found']);
  }

  /** Removes a pod as `kubectl drain` does: not before the disruption budget allows it. */
  async evict({ metadata: { name } }: Pod): Promise<void> {
    const path = `/api/v1/namespaces/${this.namespace}/pods/${name}/eviction`;
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
    const evicted = async (): Promise<boolean> => {
      await this.#cluster.access.api.json({ method: 'POST', path, body });
      return true;
    };
    await until(evicted, { deadlineMs: 120_000, what: `the budget allows to evict ${name}` });
  }

  /** Kills all processes of HAProxy in a pod, as the kernel does when memory is short, and waits until HAProxy serves again. */
  async killHaproxy({ metadata: { name } }: Pod): Promise<void> {
    const script = ['node', '--input-type=module', '--eval', KILL_HAPROXY];
    await this.kubectl('exec', name, '--container=haproxy', '--', ...script);
    const serves = async (): Promise<boolean> => {
      const log = await this.kubectl('logs', name, '--container=haproxy');
      return log.split('HAProxy died').at(1)?.includes('HAProxy serves') === true;
    };
    await until(serves, { deadlineMs: 60_000, what: `HAProxy of ${name} serves again` });
  }

  /** Kills process 1 of a container, and waits until kubelet has started it again. */
  async killContainer(pod: Pod, name: string): Promise<void> {
    const { restartCount, containerID } = statusOf(pod, name);
    await this.#cluster.runtimes[0]?.kill(containerID);
    const restarted = async (): Promise<boolean> => {
      const now = JSON.parse(await this.kubectl('get', 'pod', pod.metadata.name, '-o', 'json')) as Pod;
      const status = statusOf(now, name);
      return status.restartCount > restartCount && status.ready;
    };
    await until(restarted, { deadlineMs: 60_000, what: `${name} of ${pod.metadata.name} runs again` });
  }
}

/** Runs in the container, which has no shell. */
const KILL_HAPROXY = `
import { readdirSync, readFileSync } from 'node:fs';
for (const id of readdirSync('/proc').filter(Number)) {
  try {
    if (readFileSync('/proc/' + id + '/comm', 'utf8') === 'haproxy\\n') process.kill(Number(id), 'SIGKILL');
  } catch {} // it has ended meanwhile
}
`;

function statusOf({ metadata, status }: Pod, container: string): ContainerStatus {
  const { initContainerStatuses = [], containerStatuses = [] } = status;
  const found = [...initContainerStatuses, ...containerStatuses].find(({ name }) => name === container);
  if (found === undefined) throw new Error(`${metadata.name} has no container ${container}`);
  return found;
}

export interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly status: {
    readonly phase: string;
    readonly podIP?: string;
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

interface ContainerStatus {
  readonly name: string;
  readonly containerID: string;
  readonly restartCount: number;
  readonly ready: boolean;
}
