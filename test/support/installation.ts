import { execa } from 'execa';
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { ClusterAccess } from '../cluster/index.ts';
import {
  jsonLines,
  place,
  root,
  start,
  untilServing,
  type LogLine,
  type Place,
  type Running,
} from '../e2e/haptic-process.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { request } from '../haproxy/raw-request.ts';
import { until } from '../haproxy/until.ts';
import { hapticCommand } from '../program/index.ts';
import { controllerRules, type ControllerRules } from '../kube/rbac/controller-rules.ts';
import { configObjects, type Watched } from './config-objects.ts';

export interface HaproxyPod {
  readonly name: string;
  /** Port of the HTTP listener. */
  readonly port: number;
  readonly socketPath: string;
  readonly tokenFile: string;
  readonly agent: Running;
  readonly haproxy: Running;
  /** Starts another agent, after the former has ended. */
  startAgent(): Promise<Running>;
}

export interface Controller extends Running {
  /** Requests a page of the health port. */
  health(page: '/livez' | '/readyz' | '/build'): Promise<{ readonly status: number; readonly body: string }>;
  log(): readonly LogLine[];
  /** @throws Error with the whole log if the process ends first or takes too long */
  untilLogged(message: string | RegExp): Promise<void>;
}

/** CA certificates of the clusters that have the CustomResourceDefinitions. */
const defined = new Set<string>();

/** An installation: a namespace with HAProxy pods and controllers. Everything stops when the test ends. */
export class Installation {
  readonly cluster: ClusterAccess;
  readonly kubectl: string;
  readonly namespace: string;
  readonly at: Place;
  readonly kubeconfig: string;
  /** Port of all pods, which share one address, unlike pods of a cluster. */
  readonly port: number;
  #users = 0;

  private constructor(
    parts: Pick<Installation, 'cluster' | 'kubectl' | 'namespace' | 'at' | 'kubeconfig' | 'port'>,
  ) {
    this.cluster = parts.cluster;
    this.kubectl = parts.kubectl;
    this.namespace = parts.namespace;
    this.at = parts.at;
    this.kubeconfig = parts.kubeconfig;
    this.port = parts.port;
  }

  static async open(cluster: ClusterAccess, kubectl: string, namespace: string): Promise<Installation> {
    const at = await place();
    const kubeconfig = join(at.dir, 'kubeconfig');
    await writeFile(kubeconfig, cluster.adminKubeconfig);
    return new Installation({ cluster, kubectl, namespace, at, kubeconfig, port: await freePort() });
  }

  /** Runs kubectl. */
  async kubectlRun(args: readonly string[], input?: string): Promise<string> {
    const flags = [
      `--kubeconfig=${this.kubeconfig}`,
      `--namespace=${this.namespace}`,
      `--cache-dir=${this.at.dir}/kube-cache`,
    ];
    const { stdout } = await execa(this.kubectl, [...flags, ...args], {
      env: this.at.env,
      extendEnv: false,
      timeout: 60_000,
      ...(input === undefined ? {} : { input }),
    });
    return stdout;
  }

  apply(...objects: readonly object[]): Promise<string> {
    return this.kubectlRun(
      ['apply', '-f', '-'],
      // Folding breaks templates whose first line is indented.
      objects.map((object) => stringify(object, { version: '1.1', lineWidth: 0 })).join('---\n'),
    );
  }

  /** Applies the CustomResourceDefinitions, the libraries and the config. */
  async install(settings: object = {}, watched?: Watched): Promise<void> {
    await this.#define();
    const listeners = { i80: { bind: `127.0.0.1:${this.port}` } };
    await this.apply(...configObjects(this.namespace, { listeners, ...settings }, watched));
  }

  /** Applies the CustomResourceDefinitions once for each cluster. */
  async #define(): Promise<void> {
    const { cert } = this.cluster.address.ca;
    if (defined.has(cert)) return;
    const crds = join(root, 'chart/crds');
    await this.kubectlRun(['apply', '--server-side', '--force-conflicts', '-f', crds]);
    await this.kubectlRun(['wait', '--for=condition=Established', '--timeout=60s', '-f', crds]);
    defined.add(cert);
  }

  /**
   * Starts HAProxy and its agent like the two containers of a pod. With `ofSeveral` the pod gets its own mount namespace, since plans
   * contain absolute paths that are equal in all pods. This needs root.
   */
  async startPod(
    name: string,
    haproxyBinary: string,
    { ofSeveral = false, haptic = hapticCommand } = {},
  ): Promise<HaproxyPod> {
    const [dir, tokenFile] = [join(this.at.dir, name), join(this.at.dir, 'token')];
    await writeFile(tokenFile, 'a token that is long enough');
    const seen = ofSeveral ? join(this.at.dir, 'pod') : dir;
    await Promise.all([dir, seen].map((folder) => mkdir(folder, { recursive: true })));
    const mounting = [
      'unshare',
      '--mount',
      'sh',
      '-c',
      'mount --bind "$0" "$1" && shift && exec "$@"',
      dir,
      seen,
    ];
    const launcher = ofSeveral ? mounting : [];
    const folders = [`--base-dir=${join(seen, 'base')}`, `--socket-dir=${join(seen, 'run')}`];
    const socketPath = join(dir, 'run/api.sock');
    const haproxy = await this.#start(['haproxy', ...folders, `--haproxy=${haproxyBinary}`, '--drain=0s'], {
      launcher,
    });
    // The agent is stopped with SIGTERM: HAProxy survives a killed agent.
    onCleanup(async () => {
      process.kill(haproxy.pid, 'SIGTERM');
      await haproxy.ended;
    });
    const listen = `--listen=unix:${join(seen, 'run/api.sock')}`;
    const args = ['agent', ...folders, listen, `--token-file=${tokenFile}`, '--reload-interval-min=0s'];
    const agent = await this.#start(args, { launcher, haptic });
    const startAgent = async (): Promise<Running> => {
      const next = await this.#start(args, { launcher, haptic });
      await untilServing(next, () => (next.stdout() + next.stderr()).includes('the agent runs'));
      return next;
    };
    await untilServing(
      haproxy,
      () => haproxy.stderr().includes('HAProxy serves') || haproxy.stdout().includes('HAProxy serves'),
    );
    await untilServing(agent, () => existsSync(socketPath));
    return { name, port: this.port, socketPath, tokenFile, agent, haproxy, startAgent };
  }

  /** Sends a request to a pod. Returns the address of the origin that answered, or the status of an error. */
  async answer({ port }: HaproxyPod, host: string): Promise<string | number> {
    const response = await request(port, { host, path: '/' });
    return response.status === 200 ? response.body.toString() : response.status;
  }

  async untilAnswers(
    pod: HaproxyPod,
    host: string,
    wanted: string | number,
    controller?: Running,
  ): Promise<void> {
    const condition = async (): Promise<boolean> => {
      const answer = await this.answer(pod, host);
      if (answer !== wanted) throw new Error(`it answers ${answer}`);
      return true;
    };
    await until(condition, { deadlineMs: 60_000, what: `${host} answers ${wanted}` }).catch(
      (error: Error) => {
        throw new Error(`${error.message}\n${controller?.stdout()}\n${controller?.stderr()}`, {
          cause: error,
        });
      },
    );
  }

  /** A kubeconfig for a new user with the rights of a controller in the chart or with other rights, optionally through a proxy. */
  async controllerKubeconfig(
    rules: ControllerRules = controllerRules(),
    cluster = this.cluster,
  ): Promise<string> {
    const { namespace, at } = this;
    const user = await cluster.user({ cluster: rules.cluster, namespaces: { [namespace]: rules.namespace } });
    const file = join(at.dir, `controller-${(this.#users += 1)}.kubeconfig`);
    await writeFile(file, user);
    return file;
  }

  async startController(
    pods: readonly Pick<HaproxyPod, 'name' | 'socketPath' | 'tokenFile'>[],
    {
      haproxy,
      kubeconfig,
      args = [],
      nodeArgs = [],
      haptic = hapticCommand,
      deployAgent,
      plugins: more = [],
    }: {
      haproxy: string;
      /** By default of a user with exactly the rights in the chart. */
      kubeconfig?: string;
      args?: readonly string[];
      nodeArgs?: readonly string[];
      haptic?: typeof hapticCommand;
      /** Options of `deploy-agent` if the controller discovers its pods. */
      deployAgent?: object;
      /** Plugins in the host configuration. */
      plugins?: readonly object[];
    },
  ): Promise<Controller> {
    const hostConfig = join(this.at.dir, 'haptic.config.yaml');
    const named = pods.map(({ name, socketPath, tokenFile }) => ({ name, socketPath, tokenFile }));
    const plugins = [
      { use: '@haptic/deploy-agent', options: deployAgent ?? { mode: 'static', pods: named } },
      { use: '@haptic/health', options: { host: '127.0.0.1', port: 0 } },
      { use: '@haptic/metrics', options: { host: '127.0.0.1', port: 0 } },
      ...more,
    ];
    await writeFile(hostConfig, stringify({ plugins }));
    const user = kubeconfig ?? (await this.controllerKubeconfig());
    const flags = [`--namespace=${this.namespace}`, `--host-config=${hostConfig}`, `--haproxy=${haproxy}`];
    const running = await this.#start(['run', `--kubeconfig=${user}`, ...flags, ...args], {
      nodeArgs,
      haptic,
    });
    const log = jsonLines(() => running.stdout()) as () => readonly LogLine[];
    const untilLogged = (message: string | RegExp): Promise<void> =>
      untilServing(running, () => log().some(({ msg }) => matches(msg, message)));
    const health = async (page: string): Promise<{ status: number; body: string }> => {
      const told = log().find(({ msg }) => msg === 'answers probes');
      const response = await fetch(`http://127.0.0.1:${String(told?.['port'])}${page}`);
      return { status: response.status, body: await response.text() };
    };
    return { ...running, log, untilLogged, health };
  }

  /** Each process has its own folder, because stopping one waits for all processes of its folder. */
  async #start(
    args: readonly string[],
    {
      nodeArgs = [],
      launcher = [],
      haptic = hapticCommand,
    }: {
      readonly nodeArgs?: readonly string[];
      readonly haptic?: typeof hapticCommand;
      readonly launcher?: readonly string[];
    } = {},
  ): Promise<Running> {
    const [node, ...program] = haptic;
    const [command = '', ...words] = [...launcher, node, ...nodeArgs, ...program, ...args];
    return start(command, words, await place());
  }
}

function matches(text: unknown, wanted: string | RegExp): boolean {
  return typeof wanted === 'string' ? text === wanted : wanted.test(String(text));
}
