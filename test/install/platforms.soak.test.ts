import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { testImage } from '../../tools/image/index.ts';
import { chart, profile } from '../chart/helm.ts';
import type { TestCluster } from '../cluster/index.ts';
import { startNodeCluster } from '../cluster/nodes/start.ts';
import { until } from '../haproxy/until.ts';
import { get } from './answer.ts';
import { openNodeCluster, type NodeCluster } from './node-cluster.ts';
import { Release } from './release.ts';
import { SlowLoadBalancer } from './slow-load-balancer.ts';
import { SteadyTraffic } from './steady-traffic.ts';
import { ingress, webApplication } from './web.ts';

const host = 'platforms.test';
const DELAY_SECONDS = 30;
const WAIT = { deadlineMs: 300_000 };

let started: TestCluster | undefined;
let cluster: NodeCluster;
let release: Release;
let nodes: readonly string[] = [];

beforeAll(async () => {
  started = await startNodeCluster({ nodes: 2, images: [await testImage()] });
  const group = started.nodes!;
  nodes = [1, 2].map((number) => group.block.node(number));
  // These nodes have no default route, by which pods in their network would reach Services.
  for (const { pid } of group.nodes)
    await execa('nsenter', [
      `--net=/proc/${pid}/ns/net`,
      'ip',
      'route',
      'add',
      group.block.services,
      'dev',
      'lan',
    ]);
  const runtimes = group.nodes.map(({ runtime }) => runtime.address);
  cluster = await openNodeCluster({ address: started.address, bin: group.bin, runtimes });
  release = new Release(cluster, 'ingress');
  const items = [...(await webApplication()), ingress(host)];
  await cluster.kubectl(['apply', '--filename=-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await cluster.kubectl(['create', 'namespace', release.namespace]);
}, 1_800_000);

afterAll(async () => {
  await cluster.access.close();
  await started?.[Symbol.asyncDispose]();
});

/** Installs or upgrades, and waits until only the new pods are left. */
async function roll(args: readonly string[], haproxy: object = {}, kind = 'deployment'): Promise<void> {
  // The check of a release has tests of its own.
  const values = { controller: { replicas: 1 }, haproxy, preRolloutValidation: { enabled: false } };
  await release.helm('upgrade', values, ['--install', ...args]);
  await release.rolledOut('deployment/haptic-controller');
  await release.rolledOut(`${kind}/haptic-haproxy`);
  const isLeft = async (): Promise<boolean> =>
    (await release.pods('haproxy')).every(({ metadata }) => metadata.deletionTimestamp === undefined);
  await until(isLeft, { ...WAIT, what: 'the old pods are gone' });
}

const serves = (address: string): Promise<boolean> =>
  until(async () => (await get(address, host)).status === 200, { ...WAIT, what: `${address} serves` });

// Each test finds the installation as the test before has left it.
test('behind a load balancer that takes 30 s to notice a change, the values for clouds lose no request', async () => {
  // GKE has the shortest times.
  const timesOf = async (name: string): Promise<Record<string, number>> =>
    parse(await readFile(join(chart, `platforms/${name}.yaml`), 'utf8')).haproxy as Record<string, number>;
  for (const name of ['eks', 'aks', 'openshift'])
    for (const [value, least] of Object.entries(await timesOf('gke')))
      expect((await timesOf(name))[value], `${name}: ${value}`).toBeGreaterThanOrEqual(least);

  // The hardest rollout: the only pod moves to the other node.
  const on = (node: number): object => ({
    replicas: 1,
    nodeSelector: { 'kubernetes.io/hostname': `node${node}` },
  });
  const hasty = { minReadySeconds: 0, shutdownDelaySeconds: 10 };
  await roll([profile('gke')], on(1));
  const { spec } = JSON.parse(await release.kubectl('get', 'service', 'haptic', '--output=json'));
  await using balancer = new SlowLoadBalancer({
    nodes,
    nodePort: spec.ports[0].nodePort,
    healthCheckNodePort: spec.healthCheckNodePort,
    delayMs: DELAY_SECONDS * 1000,
  });
  const port = await balancer.listen();
  const sendsTo = (node: number): Promise<boolean> =>
    until(() => balancer.targets.join() === nodes[node - 1], {
      ...WAIT,
      what: `only node ${node} is a target`,
    });
  await Promise.all([sendsTo(1), serves(await release.address())]);
  const traffic = new SteadyTraffic({ address: '127.0.0.1', port, host }, { perSecond: 50 });
  try {
    await roll([profile('gke')], on(2));
    await sendsTo(2);
    const lost = await traffic.takeFailures();
    console.log(`${lost.length} of ${traffic.sent} requests failed with the values for GKE`);
    expect(lost).toEqual([]);

    // The load balancer can tell: with the chart's default times, requests fail. The first pod that stops still has the long pause.
    for (const node of [1, 2]) {
      await roll([profile('gke')], { ...on(node), ...hasty });
      await sendsTo(node);
    }
    const { length } = await traffic.takeFailures();
    console.log(`${length} requests failed with the default times`);
    expect(length).toBeGreaterThan(0);
  } finally {
    await traffic.stop();
  }
});

test('the webhook answers on the port for GKE', async () => {
  await cluster.kubectl(['apply', '--filename=-'], JSON.stringify(ingress('other.test')));
  expect(await release.kubectl('get', 'validatingwebhookconfigurations', '--output=yaml')).toContain(
    'caBundle',
  );
});

const quick = { replicas: 1, shutdownDelaySeconds: 1, drainSeconds: 1, minReadySeconds: 0 };

test('pods serve as a user that the cluster chooses, with HTTP/3 that a hook has switched on', async () => {
  // OpenShift gives pods a user and a group of the volumes, and leaves them in the group of root.
  const chosen = ['controller', 'haproxy'].flatMap((pods) =>
    ['runAsUser', 'fsGroup'].map((field) => `--set=${pods}.podSecurityContext.${field}=1000660000`),
  );
  // The tests reach the addresses of Services through the first node.
  const onFirst = { ...quick, nodeSelector: { 'kubernetes.io/hostname': 'node1' } };
  await roll([profile('openshift'), profile('tenants'), ...chosen, '--set=service.http3=true'], onFirst);
  await serves(await release.address());
  const ports = await release.kubectl(
    'get',
    'service',
    'haptic',
    '--output=jsonpath={.spec.ports[1:].nodePort}',
  );
  expect(ports).toMatch(/^(\d+) \1$/);
});

test('on bare metal each node answers on its ports', async () => {
  await roll([profile('bare-metal'), '--set=service.http3=true'], quick, 'daemonset');
  for (const node of nodes) await serves(node);
});

test('in the network of the nodes each node answers, and the webhook does', async () => {
  const own = ['controller.initContainers=null', 'haproxy.sidecars=null', 'haproxy.updateStrategy=null'];
  const args = [profile('host-network'), ...own.map((value) => `--set=${value}`)];
  await roll(args, { ...quick, kind: 'DaemonSet' }, 'daemonset');
  for (const node of nodes) await serves(node);
  await until(() => cluster.kubectl(['apply', '--filename=-'], JSON.stringify(ingress('more.test'))), WAIT);
});
