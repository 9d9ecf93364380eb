import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Answers } from '@haptic/inspect/client';
import type { startPrometheus } from '../chart/prometheus.ts';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { haptic } from '../e2e/haptic-process.ts';
import { until } from '../haproxy/until.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { ingress, service } from '../support/objects.ts';
import { get } from './answer.ts';
import { onNodes } from './node-cluster.ts';
import type { Release } from './release.ts';
import { scrapedRelease } from './scraped-release.ts';
import { webApplication } from './web.ts';

const NAMESPACE = 'watched';
const DAY_MS = 86_400_000;

/** Refuses an Ingress named `refused`, and gives no verdict at all while a Service named `block` exists. */
const VALIDATOR = `
import { definePlugin, refOf, z } from 'haptic/contract';
export default definePlugin({ name: 'moody', apiVersion: 1, validator: 'custom', options: z.object({}), setup({ name, hooks }) {
  hooks.validate.tap(name, ({ view }, findings) => {
    if (view.watch('services').get('default', 'block')) throw new Error('no verdict');
    const refused = view.watch('ingresses').get('default', 'refused');
    if (refused) findings.add({ severity: 'error', message: 'refused', objects: [refOf(refused)] });
  });
} });`;

const ANSWER = `(request, response) => {
  if (request.url === '/grpc') response.setHeader('content-type', 'application/grpc').setHeader('grpc-status', '14');
  setTimeout(() => response.end(), request.headers.host === 'slow.test' ? 3_000 : 0);
}`;

const values = {
  controller: { replicas: 1, plugins: [{ use: './moody.mjs' }], pluginFiles: { 'moody.mjs': VALIDATOR } },
};

onNodes('a real Prometheus that scrapes an installation', (cluster) => {
  let release: Release;
  let prometheus: Awaited<ReturnType<typeof startPrometheus>>;
  let address: string;
  const fired = new Set<string>();
  const apply = (...items: readonly object[]) =>
    cluster().kubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const send = (count: number, host: string, path = '/') =>
    Promise.all(Array.from({ length: count }, () => get(address, host, path).catch(() => undefined)));

  /** Waits for an alert, and does `work` meanwhile. */
  async function fires(name: string, work: () => Promise<unknown> = () => prometheus.discover()) {
    const found = async () => {
      await Promise.all([work(), sleep(2_000)]);
      return (await prometheus.firing()).find(({ labels }) => labels['alertname'] === name);
    };
    const alert = await until(found, { deadlineMs: 150_000, what: `${name} fires` });
    fired.add(name);
    return alert;
  }

  async function shortLived(namespace: string, name: string) {
    const authority = await CertificateAuthority.create(name);
    const pair = await authority.issue({
      commonName: name,
      names: ['web.test'],
      notAfter: new Date(Date.now() + 3 * DAY_MS),
    });
    return { secret: tlsSecret(namespace, name, pair), ca: authority.pair.cert };
  }

  afterAll(async () => {
    await release.helm('uninstall', undefined, ['--no-hooks']);
    await cluster().kubectl(['delete', 'ingress', '--all']);
    await cluster().kubectl(['delete', 'service/block', 'secret/web', '--ignore-not-found']);
    await release.deleteNamespace();
  }, 600_000);

  beforeAll(async () => {
    await apply(...(await webApplication(ANSWER)), ingress('web'), ingress('slow', { service: 'web' }));
    ({ release, prometheus, address } = await scrapedRelease(cluster(), NAMESPACE, values));
  }, 600_000);

  test('no alert fires while all is well, and top sums the pods', async () => {
    await until(async () => (await get(address, 'web.test')).status === 200, { deadlineMs: 120_000 });
    const pods = await release.pods('haproxy');
    await apply(ingress('counted', { service: 'web' }));
    const ask = async (...args: string[]) =>
      (await haptic([...args, `--kubeconfig=${cluster().kubeconfig}`])).stdout;
    await until(async () => /agrees .*\n.* agrees/.test(await ask('why', 'counted.test')), {
      deadlineMs: 60_000,
    });
    for (let sent = 0; sent < 40; sent += 1) await get(address, 'counted.test');
    const counts = () => prometheus.range('sum by (pod) (haptic_route_requests_total{name="counted"})');
    await until(
      async () => (await counts()).reduce((sum, one) => sum + Number(one.values.at(-1)![1]), 0) === 40,
    );
    expect(await counts()).toHaveLength(pods.length);
    const listing = ['node', '--print', 'fs.readdirSync("/run/haptic").join()'];
    const files = await release.kubectl(
      'exec',
      pods[0]!.metadata.name,
      '--container=haproxy',
      '--',
      ...listing,
    );
    expect(files, 'the records go through a ring').toContain('.ring.cursor');
    const top = JSON.parse(await ask('top', 'counted', '--minutes=5', '-o', 'json')) as Answers['top'];
    expect(top).toMatchObject({ countedPods: 2, routes: [{ state: 'good', traffic: { requests: 40 } }] });
    await until(async () => (await prometheus.firing()).length === 0, {
      deadlineMs: 60_000,
      what: 'no alert fires',
    });
  });

  test('failing and slow routes and an expiring certificate fire their alerts', async () => {
    await apply(
      (await shortLived('default', 'web')).secret,
      ingress('secure', {
        host: 'web.test',
        paths: { '/secure': 'web' },
        spec: { tls: [{ hosts: ['web.test'], secretName: 'web' }] },
      }),
      ingress('web', {
        paths: { '/': 'web', '/typo': 'wbe' },
        annotations: { 'haproxy-haptic.org/https-redirect': 'never' },
      }),
      ingress('tunnel', { service: 'web', annotations: { 'haproxy-haptic.org/ssl-passthrough': 'true' } }),
    );
    const traffic = () =>
      Promise.all([
        send(15, 'web.test'),
        send(10, 'web.test', '/typo'),
        send(2, 'web.test', '/grpc'),
        send(8, 'slow.test'),
        tunnel(),
      ]);
    const tunnel = () =>
      once(connect({ host: address, port: 443, servername: 'tunnel.test' }), 'close').catch(() => {});
    expect(await fires('HapticRouteErrors', traffic)).toMatchObject({
      labels: { namespace: 'default', kind: 'Ingress', name: 'web' },
      annotations: { summary: 'Requests to Ingress default/web fail' },
    });
    expect((await fires('HapticRouteSlow', traffic)).labels).toMatchObject({ name: 'slow' });
    await fires('HapticErrors', traffic);
    expect((await fires('HapticSiteCertificateExpires')).labels).toMatchObject({
      namespace: 'default',
      secret: 'web',
    });
  });

  test('a refused object and a refused configuration fire theirs', async () => {
    await cluster().kubectl([
      'delete',
      'validatingwebhookconfigurations',
      '--selector=app.kubernetes.io/instance=haptic',
    ]);
    await until(() => apply(ingress('refused', { service: 'web' })));
    await fires('HapticObjectsQuarantined');
    const patch = (template: string) =>
      release.kubectl(
        'patch',
        'htplcfg',
        'haptic',
        '--type=merge',
        '-p',
        JSON.stringify({ spec: { templateSnippets: { 'frontend-before-own': { template } } } }),
      );
    await patch('no-such-directive\n');
    await fires('HapticConfigurationRefused');
    await patch('http-after-response set-header X-Own yes\n');
    await until(async () => (await get(address, 'web.test')).headers['x-own'], { deadlineMs: 120_000 });
  });

  test('an agent that stands still fires its alert', async () => {
    const [{ status }] = (await release.pods('haproxy')) as [Awaited<ReturnType<Release['pods']>>[number]];
    const agent = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])].find(
      ({ name }) => name === 'agent',
    )!;
    await until(
      async () =>
        (await prometheus.firing()).every(({ labels }) => labels['alertname'] !== 'HapticPodsBehind'),
      { deadlineMs: 60_000 },
    );
    await cluster().runtimes[0]!.signal(agent.containerID, 'SIGSTOP');
    try {
      await apply(ingress('late', { service: 'web' }));
      await fires('HapticPodsBehind');
      const doctor = await haptic(['doctor', `--kubeconfig=${cluster().kubeconfig}`]);
      expect.soft(doctor.stdout).toContain(`kubectl -n ${NAMESPACE} logs haptic-haproxy-`);
    } finally {
      await cluster().runtimes[0]!.signal(agent.containerID, 'SIGCONT');
    }
  });

  test("every panel's queries give data", async () => {
    expect(await prometheus.emptyPanels()).toEqual([]);
  });

  test('faults of controllers, certificates and pods fire the remaining alerts', async () => {
    const scale = (component: string, replicas: number) =>
      release.kubectl('scale', `deployment/haptic-${component}`, `--replicas=${replicas}`);
    await scale('controller', 0);
    await fires('HapticNoLeader');
    const { secret, ca } = await shortLived(NAMESPACE, 'haptic-agent-tls');
    const data = { ...(secret['data'] as object), 'ca.crt': Buffer.from(ca).toString('base64') };
    await release.kubectl(
      'patch',
      'secret',
      'haptic-agent-tls',
      '--type=merge',
      '-p',
      JSON.stringify({ data }),
    );
    // A change of a pod makes kubelet write its volumes anew.
    await release.kubectl('annotate', 'pods', '--all', 'touched=yes');
    await fires('HapticCertificateExpires');
    await apply(service('block'));
    await scale('haproxy', 0);
    await release.kubectl('delete', 'pods', '--all', '--grace-period=1');
    await scale('controller', 1);
    await fires('HapticNoPods');
    await fires('HapticChangesBlocked');
    // This installation has no store for limits and no promise. test/chart/alert-cases.ts fires their alerts with promtool.
    expect([...fired, 'HapticLimitStoreAway', 'HapticPromiseBroken'].sort()).toEqual(
      prometheus.alerts.toSorted(),
    );
  });
});
