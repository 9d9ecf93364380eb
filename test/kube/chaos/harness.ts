import { join } from 'node:path';
import { createObject, deleteObject } from '@haptic/kube';
import type { AgentState } from '@haptic/agent/protocol';
import { expect } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { ChaosProxy, ClusterAccess, currentMinor, type TestCluster } from '../../cluster/index.ts';
import { onCleanup } from '../../haproxy/cleanup.ts';
import { until } from '../../haproxy/until.ts';
import { agentState } from '../e2e/agent-state.ts';
import { ingress, ingressClass, service, slice } from '../../support/objects.ts';
import { startOrigins } from '../e2e/origins.ts';
import { Installation, type Controller, type HaproxyPod } from '../../support/installation.ts';
import { Hand } from '../lease/hand.ts';
import { AgentRelay } from './agent-relay.ts';
import { configSet } from './config-sets.ts';
import { heapOf, instrumentFlags, stepClock } from './instrumented.ts';
import { Ledger, type Claim } from './ledger.ts';
import { Prober } from './prober.ts';

const ingresses = {
  apiVersion: 'networking.k8s.io/v1',
  resource: 'ingresses',
  kind: 'Ingress',
  namespaced: true,
} as const;

const STEADY = 'steady.test';
/** Limit for steps that take seconds on an idle machine. */
const PATIENCE_MS = 90_000;
/** The pods share a port, and the kernel selects the one that answers, so several requests are needed to reach all. */
const ASKED_OF_ALL = 12;

/** A controller with its own proxies to the API server and the agents, which can be cut separately. */
export interface Replica {
  readonly name: string;
  readonly controller: Controller;
  /** Proxy to the API server. */
  readonly proxy: ChaosProxy;
  readonly relays: readonly AgentRelay[];
  /** Heap size in bytes after garbage collection. */
  heap(): Promise<number>;
  stepClock(ms: number): Promise<void>;
}

/** An installation for fault tests: its own cluster, two HAProxy pods, controllers behind proxies, and records of all applies. */
export class ChaosHarness {
  readonly cluster: TestCluster;
  readonly installation: Installation;
  readonly pods: readonly HaproxyPod[];
  readonly hand: Hand;
  readonly ledger = new Ledger();
  readonly random: () => number;
  readonly #haproxy: string;
  readonly #address: string;
  readonly #replicas: Replica[] = [];
  readonly #claims: Claim[] = [];
  readonly #epochs = new Map<string, number>();
  #started = 0;
  #hosts = 0;
  #set = 0;

  private constructor(
    parts: Pick<ChaosHarness, 'cluster' | 'installation' | 'pods' | 'random'> & {
      haproxy: string;
      address: string;
    },
  ) {
    this.cluster = parts.cluster;
    this.installation = parts.installation;
    this.pods = parts.pods;
    this.random = parts.random;
    this.#haproxy = parts.haproxy;
    this.#address = parts.address;
    this.hand = new Hand(parts.cluster.access.api, parts.installation.namespace, 'haptic-leader');
  }

  /** Resolves when all pods serve. */
  static async open(cluster: TestCluster, replicas: number, random: () => number): Promise<ChaosHarness> {
    const [{ kubectl }, haproxy] = await Promise.all([kubePrograms(currentMinor), haproxyBinary('3.4')]);
    const { name } = await cluster.access.namespace();
    const installation = await Installation.open(cluster.access, kubectl, name);
    const { addresses, port } = await startOrigins(1);
    const [address = ''] = addresses;
    await installation.install({}, 'all');
    await installation.apply(ingressClass, service('app'), slice('app', [address], port));
    await installation.apply(ingress('steady', { host: STEADY, service: 'app' }));
    const ofSeveral = true;
    const pods = [
      await installation.startPod('haproxy-0', haproxy, { ofSeveral }),
      await installation.startPod('haproxy-1', haproxy, { ofSeveral }),
    ];
    const harness = new ChaosHarness({ cluster, installation, pods, random, haproxy, address });
    for (const object of harness.nextSet()) await installation.apply(object);
    for (let replica = 0; replica < replicas; replica += 1) await harness.join();
    await harness.untilServed(STEADY);
    // A pod without a plan does not listen, so it gets no requests.
    await harness.untilAgreed();
    await harness.hand.backUp();
    return harness;
  }

  /** The running controllers. */
  get replicas(): readonly Replica[] {
    return this.#replicas;
  }

  async join(): Promise<Replica> {
    const name = `controller-${(this.#started += 1)}`;
    const { installation, cluster, pods } = this;
    const proxy = await ChaosProxy.start(cluster.apiServerPort);
    onCleanup(() => proxy.stop());
    const through = await ClusterAccess.open({
      ...cluster.address,
      server: `https://127.0.0.1:${proxy.port}`,
    });
    const kubeconfig = await installation.controllerKubeconfig(undefined, through);
    await through.close();
    const relays = await Promise.all(
      pods.map((pod) =>
        AgentRelay.open(
          { socketPath: join(installation.at.dir, `${name}.${pod.name}`), agent: pod.socketPath },
          { controller: name, pod: pod.name },
          this.ledger.note,
        ),
      ),
    );
    const reached = pods.map((pod, index) => ({ ...pod, socketPath: relays[index]!.socketPath }));
    const instrument = join(installation.at.dir, `${name}.instrument`);
    const controller = await installation.startController(reached, {
      haproxy: this.#haproxy,
      kubeconfig,
      nodeArgs: instrumentFlags(instrument),
    });
    // Only then may the next controller write its own host configuration.
    await controller.untilLogged('answers probes');
    const replica = {
      name,
      controller,
      proxy,
      relays,
      heap: () => heapOf(instrument),
      stepClock: (ms: number) => stepClock(instrument, ms),
    };
    this.#replicas.push(replica);
    return replica;
  }

  /** Stops a controller. Its log is kept. */
  async remove(replica: Replica, signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    process.kill(replica.controller.pid, signal);
    await replica.controller.ended;
    this.#claims.push(...claimsOf(replica));
    this.#replicas.splice(this.#replicas.indexOf(replica), 1);
  }

  /** All terms that controllers began. */
  get claims(): readonly Claim[] {
    return [...this.#claims, ...this.#replicas.flatMap((replica) => claimsOf(replica))];
  }

  get highestEpoch(): number {
    return Math.max(0, ...this.claims.map(({ epoch }) => epoch));
  }

  /** The running controller with the latest term. */
  async leader(): Promise<Replica> {
    return await until(
      () => {
        const last = this.claims.toSorted((a, b) => b.epoch - a.epoch)[0]?.controller;
        return this.#replicas.find(({ name }) => name === last);
      },
      { deadlineMs: PATIENCE_MS, what: 'somebody leads' },
    );
  }

  async untilNewTerm(after: number): Promise<void> {
    await until(() => this.highestEpoch > after, { deadlineMs: PATIENCE_MS, what: 'a new term' });
  }

  /** Writes an Ingress that must be served eventually. Returns its host. */
  async write(): Promise<string> {
    const name = `site-${(this.#hosts += 1)}`;
    const host = `${name}.test`;
    const { metadata: _, ...rest } = ingress(name, { host, service: 'app' }) as { metadata: object };
    const object = { ...rest, metadata: { name, namespace: this.installation.namespace } };
    await createObject(this.cluster.access.api, ingresses, object);
    return host;
  }

  async delete(host: string): Promise<void> {
    const [name = ''] = host.split('.');
    const { namespace } = this.installation;
    await deleteObject(this.cluster.access.api, { resource: ingresses, namespace, name });
  }

  untilServed(host: string): Promise<void> {
    return this.#untilAnswered(host, this.#address);
  }

  untilGone(host: string): Promise<void> {
    return this.#untilAnswered(host, 404);
  }

  /** The next configuration; both of its libraries differ from the previous ones. */
  nextSet(broken = false): readonly object[] {
    const { namespace, port } = this.installation;
    // Written as a range so that no check binds the port: the test pods share one address.
    const settings = { listeners: { i80: { bind: `127.0.0.1:${port}-${port}` } } };
    return configSet(namespace, { number: (this.#set += 1), settings, broken });
  }

  /** Number of the last configuration set. */
  get set(): string {
    return String(this.#set);
  }

  /** Starts a client that sends requests until the test ends. */
  probe(): Prober {
    const prober = new Prober(this.installation.port, STEADY);
    onCleanup(() => prober.stop());
    return prober;
  }

  /** Expects what must hold between writes: complete file trees, no apply from a former leader, and rising epochs. */
  async expectConsistent(): Promise<void> {
    for (const { pod, state } of await this.untilAgreed()) {
      expect(state.drift, `files of ${pod.name} that are not what was applied`).toEqual([]);
      expect(this.ledger.plansOf(pod.name)).toContain(state.applied);
      const epoch = state.token?.epoch ?? 0;
      expect(epoch).toBeGreaterThanOrEqual(this.#epochs.get(pod.name) ?? 0);
      this.#epochs.set(pod.name, epoch);
    }
    this.ledger.expectNoStaleWrite(
      this.pods.map(({ name }) => name),
      this.claims,
    );
  }

  /** Waits until all pods run the same plan, and returns the state of their agents. */
  async untilAgreed(): Promise<readonly { readonly pod: HaproxyPod; readonly state: AgentState }[]> {
    return await until(
      async () => {
        const told = await Promise.all(
          this.pods.map(async (pod) => ({ pod, state: await agentState(pod, { verify: true }) })),
        );
        const plan = told[0]?.state.applied ?? null;
        // An agent reports no drift, not even an empty one, while an apply runs.
        const isSettled = ({ applied, inStep, pendingReload, drift }: AgentState): boolean =>
          plan !== null && applied === plan && inStep && pendingReload === null && drift !== undefined;
        return told.every(({ state }) => isSettled(state)) && told;
      },
      { deadlineMs: PATIENCE_MS, what: 'all pods run one plan' },
    );
  }

  /** All logs, for the message of a failed test. */
  words(): string {
    const programs = [
      ...this.#replicas.map(({ name, controller }) => [name, controller] as const),
      ...this.pods.flatMap(({ name, agent, haproxy }) => [
        [`${name} agent`, agent] as const,
        [name, haproxy] as const,
      ]),
    ];
    return programs.map(([name, running]) => `${name}:\n${running.stdout()}\n${running.stderr()}`).join('\n');
  }

  async #untilAnswered(host: string, wanted: string | number): Promise<void> {
    const [pod] = this.pods;
    await until(
      async () => {
        for (let asked = 0; asked < ASKED_OF_ALL; asked += 1) {
          const answer = await this.installation.answer(pod!, host);
          if (answer !== wanted) throw new Error(`it answers ${answer}`);
        }
        return true;
      },
      { deadlineMs: PATIENCE_MS, what: `${host} answers ${wanted}` },
    );
  }
}

function claimsOf({ name, controller }: Replica): readonly Claim[] {
  return controller
    .log()
    .filter(({ msg }) => msg === 'this process leads')
    .map(({ epoch }) => ({ controller: name, epoch: Number(epoch) }));
}
