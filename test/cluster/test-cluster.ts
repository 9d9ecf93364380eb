import type { KubeApi } from '@haptic/kube';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KubePrograms } from '../../tools/kube/index.ts';
import { freePort } from '../haproxy/free-port.ts';
import { until } from '../haproxy/until.ts';
import { ClusterAccess, type ClusterAddress } from './access.ts';
import { CertificateAuthority, type KeyPair } from './certificates.ts';
import {
  apiServerArgs,
  controllerManagerArgs,
  writeControlPlaneFiles,
  type ControlPlaneFiles,
  type ServerPlace,
} from './control-plane.ts';
import { Etcd } from './etcd.ts';
import { Guard } from './guard.ts';
import { kubeconfig } from './kubeconfig.ts';
import { NodeGroup, type NodesOptions } from './nodes/node-group.ts';
import { Program } from './program.ts';

export interface ClusterOptions {
  readonly minor: string;
  readonly programs: KubePrograms;
  /** Starts the controller manager. Without it there are no garbage collection, no service accounts and no deletion of namespaces. */
  readonly controllers?: boolean;
  /** More flags of the API server. */
  readonly apiServerFlags?: readonly string[];
  /** Machines that run pods. Without them, a test that needs a pod's status writes it. */
  readonly nodes?: NodesOptions;
}

const READY_MS = 60_000;

/** A Kubernetes control plane as processes of this machine: etcd, API server, controller manager. Nodes are optional. */
export class TestCluster implements AsyncDisposable {
  readonly address: ClusterAddress;
  readonly access: ClusterAccess;
  readonly etcd: Etcd;
  readonly apiServer: Program;
  readonly apiServerPort: number;
  readonly #controllers: Controllers | undefined;
  /** Logs, keys and data; removed with the cluster. */
  readonly folder: string;
  readonly nodes: NodeGroup | undefined;
  readonly #guard: Guard;

  private constructor(parts: ClusterParts) {
    this.address = parts.address;
    this.access = parts.access;
    this.etcd = parts.etcd;
    this.apiServer = parts.apiServer;
    this.#controllers = parts.controllers;
    this.apiServerPort = parts.apiServerPort;
    this.folder = parts.folder;
    this.nodes = parts.nodes;
    this.#guard = parts.guard;
  }

  /**
   * @throws Error with the last lines of a program that did not start
   * @throws NodesUnavailable if the cluster is to have nodes and this machine does not allow them
   */
  static async start(options: ClusterOptions): Promise<TestCluster> {
    const parts = await prepare(options);
    const cluster = new TestCluster(parts);
    try {
      const nodesPrepared = cluster.nodes?.prepare(parts.files.ca);
      // A failure is reported below, after the control plane has started.
      nodesPrepared?.catch(() => undefined);
      await cluster.startEtcd();
      await cluster.startApiServer();
      await cluster.#startControllerManager();
      await nodesPrepared;
      await cluster.nodes?.join({ ...parts, api: cluster.access.api, ca: parts.files.ca });
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Starts the API server (again) and waits until it is ready. */
  async startApiServer(): Promise<void> {
    await this.apiServer.start();
    await this.#ready('kube-apiserver', this.apiServer, () => isReady(this.access.api, '/readyz'));
  }

  async startEtcd(): Promise<void> {
    await this.etcd.program.start();
    await this.#ready('etcd', this.etcd.program, () => this.etcd.ready());
  }

  /** Makes the garbage collector learn of new kinds at once. By itself it looks for them every 30 seconds. */
  async restartControllerManager(): Promise<void> {
    await this.#controllers?.program.kill();
    await this.#startControllerManager();
  }

  async #startControllerManager(): Promise<void> {
    const manager = this.#controllers;
    if (manager === undefined) return;
    await manager.program.start();
    const access = await this.access.via(manager.server);
    await this.#ready('kube-controller-manager', manager.program, () => isReady(access.api, '/healthz'));
    await access.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.nodes?.[Symbol.asyncDispose]();
    await this.access.close();
    await this.#controllers?.program.kill();
    // The data is not needed after the cluster, so killing the processes is safe.
    await this.apiServer.kill();
    await this.etcd.program.kill();
    await rm(this.folder, { recursive: true, force: true, maxRetries: 5 });
    this.#guard.dismiss();
  }

  async #ready(name: string, program: Program, ready: () => Promise<boolean>): Promise<void> {
    try {
      const over = async (): Promise<boolean> => !program.running || (await ready());
      await until(over, { deadlineMs: READY_MS, what: `${name} is ready` });
      if (!program.running) throw new Error('it has ended');
    } catch (error) {
      throw new Error(`${name} did not get ready:\n${await program.lastWords()}`, { cause: error });
    }
  }
}

interface Controllers {
  readonly program: Program;
  readonly server: string;
}

interface ClusterParts {
  readonly address: ClusterAddress;
  readonly access: ClusterAccess;
  readonly etcd: Etcd;
  readonly apiServer: Program;
  readonly controllers: Controllers | undefined;
  readonly apiServerPort: number;
  readonly folder: string;
  readonly guard: Guard;
  readonly nodes: NodeGroup | undefined;
  readonly files: ControlPlaneFiles;
  readonly authority: CertificateAuthority;
  kubeconfig(user: KeyPair): string;
}

async function prepare(options: ClusterOptions): Promise<ClusterParts> {
  const { minor, programs } = options;
  const folder = await mkdtemp(join(tmpdir(), 'haptic-cluster-'));
  const guard = new Guard();
  guard.folder(folder);
  const nodes = options.nodes === undefined ? undefined : await openNodes(options.nodes, folder, guard);
  const authority = await CertificateAuthority.create('haptic-test');
  const apiServerPort = await freePort();
  const place = serverPlace(apiServerPort, nodes);
  const server = `https://${place.address}:${apiServerPort}`;
  const config = (user: KeyPair): string => kubeconfig(server, authority.pair.cert, user);
  const files = await writeControlPlaneFiles(folder, authority, config, place);
  const etcd = new Etcd({
    binary: programs.etcd,
    folder,
    clientPort: await freePort(),
    peerPort: await freePort(),
    guard,
  });
  const args = apiServerArgs(place, etcd.url, files, options.apiServerFlags ?? []);
  const logFile = join(folder, 'kube-apiserver.log');
  const apiServer = new Program({ binary: programs['kube-apiserver'], args, logFile, guard });
  const controllers =
    options.controllers === false
      ? undefined
      : await controllerManager(programs, files, guard, nodes !== undefined);
  const address = { server, ca: authority.pair, minor };
  const access = await ClusterAccess.open(address);
  return {
    address,
    access,
    etcd,
    apiServer,
    controllers,
    apiServerPort,
    folder,
    guard,
    nodes,
    files,
    authority,
    kubeconfig: config,
  };
}

async function openNodes(options: NodesOptions, folder: string, guard: Guard): Promise<NodeGroup> {
  try {
    return await NodeGroup.open(options, folder, guard);
  } catch (error) {
    await rm(folder, { recursive: true, force: true });
    guard.dismiss();
    throw error;
  }
}

/** Nodes reach the API server through their network; without them it listens on the loopback address. */
function serverPlace(port: number, nodes: NodeGroup | undefined): ServerPlace {
  if (nodes === undefined) return { address: '127.0.0.1', port, services: '10.255.0.0/16' };
  const { host, services, firstService } = nodes.block;
  return { address: host, port, services, firstService };
}

async function controllerManager(
  programs: KubePrograms,
  files: ControlPlaneFiles,
  guard: Guard,
  hasNodes: boolean,
): Promise<Controllers> {
  const port = await freePort();
  const args = controllerManagerArgs(port, files, hasNodes);
  const logFile = join(files.folder, 'kube-controller-manager.log');
  const program = new Program({ binary: programs['kube-controller-manager'], args, logFile, guard });
  return { program, server: `https://127.0.0.1:${port}` };
}

async function isReady(api: KubeApi, path: string): Promise<boolean> {
  const body = await api.stream({ path, timeout: 2_000 });
  // The status line is enough; the server may close the connection before the rest arrives.
  body.on('error', () => undefined).destroy();
  return true;
}
