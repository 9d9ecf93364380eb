import { Refused } from '@haptic/core/contract';
import { unlessAborted } from '@haptic/core/tools';
import { isApiError, type KubeApi } from '@haptic/kube';
import { connect } from '@haptic/upgrade/connect';
import { Remote, type RemoteStatus } from './remote.ts';
import type { Target } from './target.ts';

const SELECTOR = 'app.kubernetes.io/name=haptic,app.kubernetes.io/component=controller';
/** Timeout of a status request, since a pod on a lost node never answers. */
const STATUS_MS = 10_000;

interface Pod {
  readonly metadata: {
    readonly namespace: string;
    readonly name: string;
    readonly labels: Readonly<Record<string, string>>;
  };
  readonly spec: {
    readonly containers: readonly {
      readonly image: string;
      readonly args?: readonly string[];
      readonly ports?: readonly { readonly name?: string; readonly containerPort: number }[];
    }[];
  };
  readonly status: {
    readonly phase: string;
    readonly containerStatuses?: readonly {
      readonly state: { readonly waiting?: { readonly reason?: string } };
    }[];
  };
}

export interface ControllerPod {
  readonly namespace: string;
  readonly name: string;
  readonly configName: string;
  /** The name of the Helm release. */
  readonly release: string;
  readonly image: string;
  readonly port: number;
  /** `Running`, or the reason why the controller pod is not running. */
  readonly state: string;
}

/** Controller pods exist, but none of them is running. */
export class NoController extends Error {
  override readonly name = 'NoController';
  readonly pods: readonly ControllerPod[];

  constructor(pods: readonly ControllerPod[]) {
    super(`no controller runs: ${pods.map(({ name, state }) => `${name} is ${state}`).join(', ')}`);
    this.pods = pods;
  }
}

/** The leading controller, through the API server. Without a leader it is any controller that answers. */
export async function inCluster(flags: Target, signal: AbortSignal): Promise<Remote> {
  const api = apiOf(flags);
  try {
    const pods = await findControllers(api, flags, signal);
    const remotes = pods
      .filter(({ state }) => state === 'Running')
      .map(
        ({ namespace, name, port }) =>
          new Remote(
            `pod ${namespace}/${name}`,
            () => api.portForward(namespace, name, port),
            () => api.close(),
          ),
      );
    if (remotes.length === 0) throw new NoController(pods);
    return remotes.length === 1 ? remotes[0]! : await leaderOf(remotes, signal);
  } catch (error) {
    await api.close();
    throw error;
  }
}

function apiOf(flags: Target): KubeApi {
  try {
    return connect(flags);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    throw new Refused(
      `${error.message}\n  without a cluster, give --resources DIR, or --controller with the page of "haptic up"`,
    );
  }
}

async function leaderOf(remotes: readonly Remote[], signal: AbortSignal): Promise<Remote> {
  const found = new AbortController();
  const limit = AbortSignal.any([signal, found.signal, AbortSignal.timeout(STATUS_MS)]);
  const answers = remotes.map(async (remote) => ({
    remote,
    ...(await unlessAborted(remote.ask<RemoteStatus>('status', {}, limit), limit)),
  }));
  const leaders = answers.map(async (answer) =>
    (await answer).isLeader ? await answer : Promise.reject(new Error('a standby')),
  );
  try {
    return (await Promise.any(leaders).catch(() => Promise.any(answers))).remote;
  } catch (error) {
    throw (error as AggregateError).errors[0] as Error;
  } finally {
    found.abort();
  }
}

/** The controllers of one installation: in the given namespace, else in that of the context, else anywhere. @throws Refused */
export async function findControllers(
  api: KubeApi,
  { namespace, configName }: Target,
  signal: AbortSignal,
): Promise<readonly ControllerPod[]> {
  const list = async (within: string | undefined): Promise<readonly ControllerPod[]> => {
    const path = `/api/v1/${within ? `namespaces/${encodeURIComponent(within)}/` : ''}pods`;
    try {
      // List from the API server's cache, which spares etcd a scan of all pods.
      const { items } = (await api.json({
        path,
        query: { labelSelector: SELECTOR, resourceVersion: '0' },
        signal,
      })) as { items: Pod[] };
      return items.map(controllerPod).filter((pod) => (configName ?? pod.configName) === pod.configName);
    } catch (error) {
      if (namespace === undefined && isApiError(error, 403)) return [];
      throw error;
    }
  };
  const near = await list(namespace ?? api.namespace ?? 'default');
  const pods = near.length > 0 || namespace !== undefined ? near : await list(undefined);
  const choices = new Set(pods.map((pod) => `--namespace ${pod.namespace} --config-name ${pod.configName}`));
  if (choices.size === 1) return pods;
  if (choices.size > 1)
    throw new Refused(`there are several installations; choose one:\n  ${[...choices].join('\n  ')}`);
  const where = namespace === undefined ? 'the namespaces that you may list' : `the namespace ${namespace}`;
  throw new Refused(
    `no controller of HAPTIC in ${where} at ${api.server}; name its namespace with -n, or folders with --resources`,
  );
}

function controllerPod({
  metadata: { namespace, name, labels },
  spec: { containers },
  status,
}: Pod): ControllerPod {
  const {
    image,
    args = [],
    ports = [],
  } = containers.find((container) => container.args?.[0] === 'run') ?? containers[0]!;
  return {
    namespace,
    name,
    image,
    release: labels['app.kubernetes.io/instance'] ?? 'haptic',
    configName: /.*--config-name[= ](\S+)/.exec(args.join(' '))?.[1] ?? 'haptic',
    port: ports.find((port) => port.name === 'health')?.containerPort ?? 8080,
    state:
      status.containerStatuses?.find(({ state }) => state.waiting)?.state.waiting?.reason ?? status.phase,
  };
}
