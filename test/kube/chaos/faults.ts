import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../haproxy/until.ts';
import { leaseMs } from './config-sets.ts';
import type { Replica, ChaosHarness } from './harness.ts';
import { withTooManyRequests } from './too-many-requests.ts';

/** Longer than the Lease and all timeouts. */
const LONG_MS = leaseMs + 1_500;
const HOUR_MS = 3_600_000;

/** Causes a fault and ends it. `write` is called once during the fault; the written object must be served eventually. */
type Fault = (harness: ChaosHarness, write: () => Promise<void>) => Promise<void>;

export const faults: Readonly<Record<string, Fault>> = {
  async 'the API server is killed'({ cluster }, write) {
    await cluster.apiServer.kill();
    await sleep(LONG_MS);
    await cluster.startApiServer();
    await write();
  },

  async 'the API server and etcd are killed'({ cluster }, write) {
    await write();
    await cluster.apiServer.kill();
    await cluster.etcd.program.kill();
    await cluster.startEtcd();
    await cluster.startApiServer();
  },

  async 'the API server stands still'({ cluster }, write) {
    await write();
    cluster.apiServer.pause();
    await sleep(LONG_MS);
    cluster.apiServer.resume();
  },

  async 'history is forgotten while nobody watches'({ cluster, replicas }, write) {
    await isolated(replicas, async () => {
      await write();
      await cluster.etcd.compact();
    });
  },

  async 'every connection is cut'({ replicas }, write) {
    const cutting = [...replicas];
    for (const { proxy } of cutting) proxy.cut();
    await write();
    for (const { proxy } of cutting) proxy.cut();
  },

  async 'nothing passes between the leader and the API server'(harness, write) {
    const { proxy } = await harness.leader();
    const before = harness.highestEpoch;
    proxy.silence(true);
    await write();
    if (harness.replicas.length > 1) await harness.untilNewTerm(before);
    else await sleep(LONG_MS);
    proxy.silence(false);
  },

  async 'answers are slow'({ replicas }, write) {
    for (const { proxy } of replicas) proxy.slow(250);
    await write();
    await sleep(LONG_MS);
    for (const { proxy } of replicas) proxy.slow(0);
  },

  async 'the API server has too many requests'(harness, write) {
    await withTooManyRequests(harness.cluster.access, harness.installation.namespace, async () => {
      for (const { proxy } of harness.replicas) proxy.cut();
      await write();
      await sleep(LONG_MS);
    });
  },

  async 'the leader stands still for long'(harness, write) {
    const { pid } = (await harness.leader()).controller;
    process.kill(pid, 'SIGSTOP');
    await write();
    await sleep(LONG_MS);
    process.kill(pid, 'SIGCONT');
  },

  async 'everybody stands still'({ replicas }, write) {
    const pids = replicas.map(({ controller }) => controller.pid);
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    await write();
    await sleep(LONG_MS);
    for (const pid of pids) process.kill(pid, 'SIGCONT');
  },

  async 'the wall clock of the leader is set forward'(harness, write) {
    await clockStepped(await harness.leader(), HOUR_MS, write);
  },

  async 'the wall clock of the leader is set back'(harness, write) {
    await clockStepped(await harness.leader(), -HOUR_MS, write);
  },

  async 'the Lease is stolen in the middle of an apply'(harness, write) {
    await amidApply(harness, write, () => harness.hand.holder('thief'));
  },

  async 'the Lease is deleted in the middle of an apply'(harness, write) {
    await amidApply(harness, write, () => harness.hand.delete());
  },

  async 'an old Lease is restored in the middle of an apply'(harness, write) {
    await amidApply(harness, write, () => harness.hand.restore());
  },

  async 'the leader is killed, and another one joins'(harness, write) {
    const leader = await harness.leader();
    await harness.remove(leader, 'SIGKILL');
    await write();
    await harness.join();
  },

  async 'the leader hands over, and another one joins'(harness, write) {
    const leader = await harness.leader();
    await write();
    await harness.remove(leader, 'SIGTERM');
    await harness.join();
  },

  async 'a configuration is written object by object'(harness, write) {
    await writeSlowly(harness, harness.nextSet());
    await write();
  },

  async 'a configuration is written while connections are cut'(harness, write) {
    const cut = (): void => {
      for (const { proxy } of harness.replicas) proxy.cut();
    };
    await writeSlowly(harness, harness.nextSet(), cut);
    await write();
  },

  async 'a broken configuration is written, and mended'(harness, write) {
    await writeSlowly(harness, harness.nextSet(true));
    await write();
    await writeSlowly(harness, harness.nextSet());
  },
};

/** Writes the objects one by one in random order, so that the set is incomplete for a while. */
async function writeSlowly(
  { installation, random }: ChaosHarness,
  objects: readonly object[],
  between: () => void = () => undefined,
): Promise<void> {
  const order = objects
    .map((object) => ({ object, place: random() }))
    .toSorted((a, b) => a.place - b.place)
    .map(({ object }) => object);
  for (const object of order) {
    await installation.apply(object);
    between();
    await sleep(random() * 300);
  }
}

async function isolated(replicas: readonly Replica[], work: () => Promise<void>): Promise<void> {
  for (const { proxy } of replicas) {
    proxy.refuse(true);
    proxy.cut();
  }
  await work();
  for (const { proxy } of replicas) proxy.refuse(false);
}

async function clockStepped(replica: Replica, ms: number, work: () => Promise<void>): Promise<void> {
  await replica.stepClock(ms);
  await work();
  await sleep(LONG_MS);
  await replica.stepClock(0);
}

/** Suspends an agent during an apply until another term has begun. */
async function amidApply(
  harness: ChaosHarness,
  write: () => Promise<void>,
  meddle: () => Promise<void>,
): Promise<void> {
  const agent = harness.pods[0]!.agent.pid;
  const hosts = await suspendDuringApply(harness, agent);
  const before = harness.highestEpoch;
  try {
    await write();
    await meddle();
    await Promise.race([harness.untilNewTerm(before), sleep(2 * LONG_MS)]);
  } finally {
    process.kill(agent, 'SIGCONT');
  }
  for (const host of hosts) await harness.delete(host);
}

/** Returns the hosts that were written for it. */
async function suspendDuringApply(harness: ChaosHarness, agent: number): Promise<readonly string[]> {
  const hosts: string[] = [];
  for (let attempt = 1; ; attempt += 1) {
    // The first change of a leader waits for the health of the pods, so one is written before.
    hosts.push(await harness.write());
    await harness.untilServed(hosts.at(-1)!);
    process.kill(agent, 'SIGSTOP');
    try {
      hosts.push(await harness.write());
      const isPending = (): boolean => harness.replicas.some(({ relays }) => relays[0]!.pending > 0);
      await until(isPending, { deadlineMs: 10_000, what: 'an apply is under way' });
      return hosts;
    } catch (error) {
      process.kill(agent, 'SIGCONT');
      // Another controller took over between both changes. It sends nothing to an agent that never answered it.
      if (attempt === 3) throw error;
    }
  }
}
