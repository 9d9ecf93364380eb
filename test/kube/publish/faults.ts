import { setTimeout as sleep } from 'node:timers/promises';
import { mergeObject } from '@haptic/kube';
import { until } from '../../haproxy/until.ts';
import { withTooManyRequests } from '../chaos/too-many-requests.ts';
import { configKey } from './publishing.ts';
import type { Disturbed } from './disturbed.ts';

/** Causes a fault, reports the desired state meanwhile, and ends the fault. */
type Fault = (harness: Disturbed, random: () => number) => Promise<void>;

const DEADLINE = { deadlineMs: 90_000 };
/** Number of changes in a round. */
const CHANGES = 12;
/** Time in which the server carries out a request whose answer is lost. */
const CARRIED_OUT_MS = 150;

export const faults: Readonly<Record<string, Fault>> = {
  async 'the API server is not there at first'(harness) {
    const { cluster, way } = harness;
    await cluster.apiServer.kill();
    way.proxy.refuse(false);
    harness.tell();
    await untilFailed(harness, 15);
    await cluster.startApiServer();
  },

  async 'the API server is killed in the middle'(harness, random) {
    const { cluster, way } = harness;
    const killed = atChange(harness, random, () => cluster.apiServer.kill());
    way.proxy.refuse(false);
    harness.tell();
    await killed;
    await untilFailed(harness, 8);
    await cluster.startApiServer();
  },

  async 'the API server and etcd are killed in the middle'(harness, random) {
    const { cluster, way } = harness;
    const killed = atChange(harness, random, async () => {
      await Promise.all([cluster.etcd.program.kill(), cluster.apiServer.kill()]);
    });
    way.proxy.refuse(false);
    harness.tell();
    await killed;
    await cluster.startEtcd();
    await cluster.startApiServer();
  },

  async 'the connection is cut with each change on it'(harness) {
    const { way } = harness;
    const cut = new Set<string>();
    way.sent.onWrite = {
      written(what) {
        if (cut.has(what)) return;
        cut.add(what);
        way.proxy.cut();
      },
    };
    way.proxy.refuse(false);
    harness.tell();
    await way.publishing.clock.fastDuring(
      until(() => cut.size >= CHANGES, { ...DEADLINE, what: 'every change was cut' }),
    );
  },

  async 'the answer to each change is lost'(harness) {
    const { way } = harness;
    const lost = new Set<string>();
    let losing: Promise<void> | undefined;
    const lose = async (): Promise<void> => {
      way.proxy.holdAnswers(true);
      await sleep(CARRIED_OUT_MS);
      way.proxy.cut();
      way.proxy.holdAnswers(false);
      losing = undefined;
    };
    way.sent.onWrite = {
      begun(what) {
        if (lost.has(what)) return;
        lost.add(what);
        losing ??= lose();
      },
    };
    way.proxy.refuse(false);
    harness.tell();
    await until(() => lost.size >= CHANGES && losing === undefined, {
      ...DEADLINE,
      what: 'the answer to every change was lost',
    });
  },

  async 'the API server has too many requests'(harness) {
    const { cluster, namespace, way } = harness;
    await withTooManyRequests(cluster.access, namespace, async () => {
      way.proxy.refuse(false);
      harness.tell();
      const before = way.sent.answers.get(429) ?? 0;
      await until(() => (way.sent.answers.get(429) ?? 0) - before >= 10, {
        ...DEADLINE,
        what: 'answers say 429',
      });
    });
  },

  async 'history is forgotten'(harness) {
    const { cluster, namespace, way } = harness;
    harness.tell();
    const options = { fieldManager: 'user' };
    for (let time = 0; time < 5; time += 1) {
      const metadata = { annotations: { time: `${harness.round}-${time}` } };
      await mergeObject(cluster.access.api, configKey(namespace), { metadata }, options);
    }
    await cluster.etcd.compact();
    way.proxy.refuse(false);
  },
};

/** Runs an action during a random one of the changes. */
async function atChange({ way }: Disturbed, random: () => number, harm: () => Promise<void>): Promise<void> {
  let left = 1 + Math.floor(random() * (CHANGES - 2));
  const reached = Promise.withResolvers<void>();
  way.sent.onWrite = {
    written() {
      left -= 1;
      if (left === 0) reached.resolve();
    },
  };
  await reached.promise;
  await harm();
}

async function untilFailed({ way: { sent } }: Disturbed, count: number): Promise<void> {
  const before = sent.failed;
  await until(() => sent.failed - before >= count, { ...DEADLINE, what: 'requests have failed' });
}
