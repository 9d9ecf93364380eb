import { afterAll, beforeAll, expect, test } from 'vitest';
import { until } from '../haproxy/until.ts';
import { isSoak } from '../support/soak.ts';
import { get } from './answer.ts';
import { extensions } from './extensions.ts';
import { inspectInstallation } from './inspection.ts';
import { inventory } from './inventory.ts';
import { onNodes } from './node-cluster.ts';
import { Release } from './release.ts';
import { isStrict, SteadyTraffic } from './steady-traffic.ts';
import { ingress, webApplication } from './web.ts';

const host = 'hello.test';
const PER_SECOND = 300;
/** The long run repeats the planned changes. */
const rounds = Array.from({ length: isSoak ? 10 : 1 }, (_, round) => round + 1);

/** One installation: each test finds it as the test before has left it. */
onNodes('an installation by Helm', (cluster) => {
  let release: Release;
  let address = '';
  let traffic: SteadyTraffic | undefined;
  let before: ReadonlySet<string> = new Set();
  const apply = (...items: readonly object[]): Promise<string> =>
    cluster().kubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const failures = async (): Promise<readonly string[]> => (await traffic?.takeFailures()) ?? ['no traffic'];
  const expectNoFailure = async (): Promise<void> => {
    const lost = await failures();
    console.log(`${lost.length} requests failed`, ...lost.slice(0, 3));
    if (isStrict()) expect(lost).toEqual([]);
  };

  beforeAll(async () => {
    release = new Release(cluster(), 'ingress');
    // A repeated run finds what the failed one has left.
    await release.helm('uninstall', undefined, ['--ignore-not-found']);
    await release.deleteNamespace();
    await apply(...(await webApplication()));
    await cluster().kubectl(['rollout', 'status', 'deployment/web', '--timeout=300s']);
    await cluster().kubectl(['create', 'namespace', release.namespace]);
    await until(() => release.kubectl('get', 'configmap', 'kube-root-ca.crt'), {
      what: 'the namespace is ready',
    });
    before = await inventory(cluster());
  });

  afterAll(() => traffic?.stop());

  test('serves an Ingress, without any value', async () => {
    const start = performance.now();
    await release.helm('install');
    await until(() => apply(ingress(host)), { what: 'the API server takes the Ingress' });
    address = await release.address();
    const serves = async (): Promise<boolean> => (await get(address, host)).status === 200;
    await until(serves, { deadlineMs: 120_000, what: 'the Ingress is served' });
    const seconds = ((performance.now() - start) / 1000).toFixed(1);
    console.log(`${seconds} s from helm install to the first answer`);
    await release.rolledOut('deployment/haptic-haproxy');
    await release.rolledOut('deployment/haptic-controller');
    await release.helm('test');
    traffic = new SteadyTraffic({ address, host }, { perSecond: PER_SECOND });
  });

  test('answers questions through the API server, and to no pod', () =>
    inspectInstallation(cluster(), release, host));

  test.for(rounds)('replaces HAProxy pods and controllers under traffic (%i)', async () => {
    const workloads = ['deployment/haptic-haproxy', 'deployment/haptic-controller'];
    await release.kubectl('rollout', 'restart', ...workloads);
    for (const workload of workloads) await release.rolledOut(workload);
    await release.stoppedPodsGone();
    await expectNoFailure();
  });

  test('scales up and down; a new pod gets requests when it serves the last accepted configuration', async () => {
    const broken = {
      spec: { templateSnippets: { 'frontend-before-broken': { template: 'no-such-directive\n' } } },
    };
    const patch = ['patch', 'haproxytemplateconfig', 'haptic', '--type=merge', '--patch'];
    await release.kubectl(...patch, JSON.stringify(broken));
    const validated = (status: string): Promise<string> =>
      release.kubectl(
        'wait',
        `--for=condition=Validated=${status}`,
        'haproxytemplateconfig/haptic',
        '--timeout=120s',
      );
    await validated('False');
    await release.kubectl('scale', 'deployment/haptic-haproxy', '--replicas=3');
    await release.rolledOut('deployment/haptic-haproxy');
    const mended = { spec: { templateSnippets: { 'frontend-before-broken': null } } };
    await release.kubectl(...patch, JSON.stringify(mended));
    await validated('True');
    await release.kubectl('scale', 'deployment/haptic-haproxy', '--replicas=2');
    await release.stoppedPodsGone();
    await expectNoFailure();
  });

  test.runIf(isSoak).for(rounds)('moves pods away from a drained node under traffic (%i)', async () => {
    const pods = [...(await release.pods('haproxy')), ...(await release.pods('controller'))];
    await Promise.all(pods.map((pod) => release.evict(pod)));
    await release.stoppedPodsGone();
    await expectNoFailure();
  });

  test('recovers from a killed agent and a killed HAProxy', async () => {
    const [pod, other] = await release.pods('haproxy');
    await release.killContainer(pod!, 'agent');
    await expectNoFailure();
    await release.killHaproxy(other!);
    const lost = await failures();
    console.log(`${lost.length} requests failed when HAProxy was killed`);
    // The pod refuses connections until HAProxy runs again, with the configuration of before.
    if (isStrict()) expect(lost.filter((failure) => failure.includes('status'))).toEqual([]);
  });

  test('takes a validator, a plugin and a template of an operator as values', async () => {
    await release.helm('upgrade', await extensions());
    await release.rolledOut('deployment/haptic-controller');
    // A controller that is stopping still answers admission requests, without the new validator.
    await release.stoppedPodsGone();
    const greets = async (): Promise<boolean> => (await get(address, host)).headers['x-greeting'] === 'hello';
    await until(greets, { what: 'the header of the template' });
    await expect(apply(ingress('reserved.test'))).rejects.toThrow('reserved.test belongs to another team');
    await expect(apply(ingress('*.wild.test'))).rejects.toThrow('the host *.wild.test is not allowed');
    await apply(ingress('other.test'));
    await expectNoFailure();
  });

  test('leaves nothing but the definitions of its kinds when it is removed', async () => {
    await traffic?.stop();
    await cluster().kubectl(['delete', 'ingress', '--all']);
    await release.helm('uninstall');
    // Kubernetes removes dependent objects in the background.
    const gone = async (): Promise<boolean> => {
      const left = [...(await inventory(cluster()))].filter((object) => !before.has(object));
      const others = left.filter((object) => !/\/(?:CustomResourceDefinition|APIService)\//.test(object));
      if (others.length > 0) throw new Error(`left: ${others.join(', ')}`);
      return true;
    };
    await until(gone, { what: 'only the definitions are left' });
  });
});
