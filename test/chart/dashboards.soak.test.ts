import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { expect, test } from 'vitest';
import { haproxyBinary } from '../../tools/haproxy/index.ts';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { up } from '../e2e/haptic-process.ts';
import { freePort } from '../haproxy/free-port.ts';
import { origin } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { asYaml, ingress, service, slice } from '../support/objects.ts';
import { render } from './helm.ts';
import { startPrometheus } from './prometheus.ts';

test('a real Prometheus at `haptic up` has data for each panel of traffic, and fires each alert of traffic', async () => {
  const [dir, config] = [await tempDir(), await tempDir()];
  const origins = [
    await origin('web'),
    await origin('slow', { before: () => sleep(3_000) }),
    await origin('grpc', { headers: { 'content-type': 'application/grpc', 'grpc-status': '14' } }),
  ];
  const authority = await CertificateAuthority.create('soon');
  const pair = await authority.issue({
    commonName: 'soon',
    names: ['soon.test'],
    notAfter: new Date(Date.now() + 86_400_000),
  });
  const soon = [
    tlsSecret('default', 'soon', pair),
    ingress('soon', { service: 'web', spec: { tls: [{ hosts: ['soon.test'], secretName: 'soon' }] } }),
  ];
  await writeFile(
    join(dir, 'objects.yaml'),
    asYaml([
      ...origins.flatMap(({ name, port }) => [service(name), slice(name, ['127.0.0.1'], port)]),
      ingress('web', { paths: { '/': 'web', '/typo': 'wbe', '/grpc': 'grpc' } }),
      ingress('slow'),
      ingress('tunnel', { service: 'web', annotations: { 'haproxy-haptic.org/ssl-passthrough': 'true' } }),
    ]),
  );
  const [agent, exporter, https] = [await freePort(), await freePort(), await freePort()];
  await writeFile(join(config, 'config.yaml'), `settings: { metrics: { bind: '127.0.0.1:${exporter}' } }`);
  const args = [
    `--config=${config}`,
    `--agent-health=127.0.0.1:${agent}`,
    `--https-port=${https}`,
    '--log-level=info',
  ];
  const run = await up({ haproxy: await haproxyBinary('3.4'), resources: [dir], args });
  const controller = await until(() => run.log().find(({ msg }) => msg === 'answers Prometheus')?.['port']);
  const ports: Record<number, unknown> = { 9090: controller, 5557: agent, 8405: exporter };
  const manifests = await render({
    values: { monitoring: { monitor: 'PodMonitor', alerts: true, dashboard: true } },
  });
  const prometheus = await startPrometheus(manifests, 'ingress', (component, port) =>
    Promise.resolve({ [component]: `127.0.0.1:${String(ports[port])}` }),
  );
  const firing = async () =>
    (await prometheus.firing())
      .map(({ labels, annotations }) => `${labels['alertname']}: ${annotations['summary']}`)
      .sort();
  const send = (count: number, host: string, path = '/') =>
    Array.from({ length: count }, () => request(run.port, { host, path }));

  await Promise.all(send(20, 'web.test'));
  await until(
    async () =>
      (await prometheus.range('haptic_route_requests_total')).length > 0 && (await firing()).length === 0,
    { deadlineMs: 60_000 },
  );

  await writeFile(join(dir, 'soon.yaml'), asYaml(soon));
  const expected = [
    'HapticErrors: More than 5 % of all requests fail',
    'HapticRouteErrors: Requests to Ingress default/web fail',
    'HapticRouteSlow: Requests to Ingress default/slow are slow',
    'HapticSiteCertificateExpires: The certificate in default/soon has less than 14 days left',
  ];
  for (let round = 0; round < 40 && (round < 3 || (await firing()).length < expected.length); round += 1) {
    const tunnel = once(
      connect({ host: '127.0.0.1', port: https, servername: 'tunnel.test' }),
      'close',
    ).catch(() => {});
    const others = [...send(2, 'web.test', '/grpc'), ...send(2, 'unknown.test'), ...send(10, 'slow.test')];
    await Promise.all([...send(40, 'web.test'), ...send(20, 'web.test', '/typo'), ...others, tunnel]);
  }
  expect.soft(await firing()).toEqual(expected);
  expect((await prometheus.emptyPanels()).filter((panel) => panel.startsWith('haptic-'))).toEqual([]);

  await writeFile(join(dir, 'soon.yaml'), '');
  await until(async () => !(await firing()).includes(expected[3]!), {
    what: 'the series goes with its certificate',
  });
});
