import { beforeAll, expect, test } from 'vitest';
import { testImage } from '../../tools/image/index.ts';
import { chart } from '../chart/helm.ts';
import type { TestCluster } from '../cluster/index.ts';
import { startNodeCluster } from '../cluster/nodes/start.ts';
import { until } from '../haproxy/until.ts';
import { openNodeCluster, type NodeCluster } from '../install/node-cluster.ts';
import { editedChart, type Tool } from '../install/upgrade/deliveries.ts';
import { marked, UpgradeHarness, snippet } from '../install/upgrade/harness.ts';
import { releases } from './index.ts';

/** A cluster for each test file, since its API server is killed. */
let own: TestCluster;
let cluster: NodeCluster;
beforeAll(async () => {
  own = await startNodeCluster({ images: [await testImage()] });
  const runtimes = own.nodes!.nodes.map(({ runtime }) => runtime.address);
  cluster = await openNodeCluster({ address: own.address, bin: runtimes[0]!.bin, runtimes });
  return async () => {
    await cluster.access.close();
    await own[Symbol.asyncDispose]();
  };
}, 1_800_000);

const broken = snippet('no-such-directive');
const assertions = [{ type: 'contains', target: 'haproxy.cfg', pattern: 'never-rendered' }];

/** Kills the API server while the preflight runs, and starts it when that has ended. */
async function upgradeWithOutage(harness: UpgradeHarness): Promise<void> {
  const running = async (): Promise<string | undefined> => {
    const pod = (await harness.release.pods('preflight')).find(({ status }) => status.phase === 'Running');
    return pod?.status.containerStatuses?.[0]?.containerID;
  };
  const upgrade = harness.apply({});
  upgrade.catch(() => undefined);
  const container = await until(running, { what: 'the preflight runs' });
  await own.apiServer.kill();
  await until(async () => !(await cluster.runtimes[0]!.runs(container)), { what: 'the preflight ends' });
  await own.startApiServer();
  try {
    await upgrade;
  } finally {
    // Helm cannot record a failure during the outage. Its release stays locked until a rollback.
    const locked = await harness.release.kubectl(
      'get',
      'secrets',
      '--selector=owner=helm,status=pending-upgrade',
    );
    if (locked !== '') console.log(await harness.delivery.rollBack());
  }
}

async function failInEveryWay(harness: UpgradeHarness): Promise<void> {
  const otherVersion = await editedChart(chart, 'Chart.yaml', /^version: .*/m, 'version: 99.0.0');
  const noRight = await editedChart(chart, 'rbac/prepare.yaml', /get, patch/, 'get');
  const failing = { config: { validationTests: { promise: { assertions } } } };
  const faults: Readonly<Record<string, Parameters<UpgradeHarness['expectRefusal']>>> = {
    'a broken snippet': [() => harness.apply(broken), /refused configuration: .*no-such-directive/s],
    'a failing test': [() => harness.apply(failing), /validation test "promise"/],
    'a wrong chart version': [() => harness.apply({}, otherVersion), /the release has chart 99/, 'crds'],
    'a missing right': [() => harness.apply({}, noRight), /cannot patch resource "deployments"/],
    'a lost API server': [() => upgradeWithOutage(harness), /failed \w+: GET \//],
  };
  for (const [name, fault] of Object.entries(faults))
    await harness.step(name, () => harness.expectRefusal(...fault));
}

/** Leaves an invalid configuration, and only controllers that have never served. */
async function breakFleet(harness: UpgradeHarness): Promise<void> {
  const rejections = await harness.rejectionsDuring(async () => {
    await harness.applyFormer(broken);
    await harness.validated('False');
  });
  expect
    .soft(new Set(rejections.map((sign) => sign.split(' ')[0])))
    .toEqual(new Set(['status', 'metric', 'log']));
  await harness.release.kubectl('delete', 'pods', '--selector=app.kubernetes.io/component=controller');
  await harness.release.kubectl('wait', '--for=condition=Available=False', 'deployment/haptic-controller');
}

/** Declares the life of an installation of each release with one tool. */
export function upgradeSuite(tool: Tool, replicas: number): void {
  test.each(releases)('from $version: failures, retry, rollback, repair', async (released) => {
    const harness = new UpgradeHarness(cluster, tool, replicas);
    await harness.install(released);
    await failInEveryWay(harness);
    await harness.step('the retry', () => harness.expectQuietUpgrade());
    await harness.step('the rollback', () =>
      harness.delivery.rollBack().then(() => harness.serves('former')),
    );
    await harness.step('a broken fleet', () => breakFleet(harness));
    await harness.step('its repair', () =>
      harness.apply(marked('repaired')).then(() => harness.serves('repaired')),
    );
  });
}
