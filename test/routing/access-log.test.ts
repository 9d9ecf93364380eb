import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { origin, seenBy } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { until } from '../haproxy/until.ts';
import { forNewestAnd } from '../haproxy/versions.ts';
import { apps } from './objects.ts';
import { startSite, upstream, type Site } from '../support/proxy.ts';
import { secureGet } from './tls-client.ts';
import { ingress, start as startSecure } from './tls-site.ts';

const objects = apps({ web: (await upstream()).port, down: { endpoints: [] } });
const host = 'web.test';
const trace = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331';
/** With one thread, HAProxy drops no line and keeps their order. */
const templateSnippets = { 'global-threads': { template: 'nbthread 1\n' } };

/** The log up to a last request, for another host. */
async function logOf({ port, haproxy }: Site): Promise<readonly Record<string, unknown>[]> {
  await request(port, { host: 'down.test' });
  await until(() => /down\.test.*\n/.test(haproxy.output()));
  const lines = haproxy
    .output()
    .split('\n')
    .filter((line) => line.startsWith('{'));
  return lines
    .map((line) => JSON.parse(line) as Record<string, unknown>)
    .filter((line) => line['host'] === host);
}

forNewestAnd('3.0', (haproxy) => {
  const start = (settings: object): Promise<Site> =>
    startSite(haproxy, {
      objects,
      config: { settings: { accessLog: 'json', ...settings }, templateSnippets },
    });

  test('server, client and log see one request id, and the trace context is passed on', async () => {
    const site = await start({ requestIdHeader: 'X-Request-ID' });
    const context = { traceparent: `${trace}-01`, tracestate: 'a=1,b=2', baggage: 'user=7' };
    const ids = [];
    for (const sent of ['mine-1', undefined, 'a "b"', 'x'.repeat(129)]) {
      const response = await request(site.port, {
        host,
        headers: { ...context, ...(sent && { 'x-request-id': sent }) },
      });
      const id = response.header('x-request-id');
      expect(id).toMatch(sent === 'mine-1' ? /^mine-1$/ : /^[0-9a-f-]{36}$/);
      expect(Object.fromEntries(seenBy(response).headers)).toMatchObject({ ...context, 'x-request-id': id });
      ids.push(id);
    }
    expect(new Set(ids).size).toBe(4);
    expect(await logOf(site)).toMatchObject(
      ids.map((id) => ({ id, trace: context.traceparent, route: 'shop/web/0' })),
    );
  });

  test('a line names the server, the TLS connection and the duration of each phase', async () => {
    const slow = await origin('slow', { before: () => sleep(100) });
    const config = { templateSnippets };
    const options = { config, settings: { accessLog: 'json' }, servers: { slow: slow.port } };
    const text = JSON.stringify(ingress('shop', [host], [])).replace('"web"', '"slow"');
    const { site, port } = await startSecure(haproxy, [JSON.parse(text) as KubeObject], {}, options);
    const [sni, cipher] = ['other.test', 'TLS_CHACHA20_POLY1305_SHA256'];
    await secureGet(port, host, { servername: sni, ciphers: cipher });
    const [line = {}] = await logOf(site);
    expect(line).toMatchObject({ status: 200, tls: 'TLSv1.3', cipher, sni });
    const { servers } = site.rendered.plan.backends[String(line['backend'])]!;
    expect(servers).toMatchObject([{ name: line['server'], port: slow.port }]);

    const phases = ['request', 'queue', 'connect', 'response'].map((name) => line[`${name}_ms`] as number);
    for (const ms of phases) expect(ms).toBeGreaterThanOrEqual(0);
    // Timers and HAProxy's clock round to milliseconds.
    expect(line['response_ms']).toBeGreaterThan(90);
    expect(line['total_ms']).toBeGreaterThanOrEqual(phases.reduce((sum, ms) => sum + ms));
  });

  test('a line is JSON whatever the client sends', async () => {
    const site = await start({});
    const paths = ['/","status":1,"x":"\\', `/${'x'.repeat(7000)}`, `/${'"'.repeat(7000)}`];
    for (const path of paths) await request(site.port, { host, path, headers: { traceparent: 'a\t"ä\\' } });
    await request(site.port, { host: 'a\t"b' });
    expect(await logOf(site)).toMatchObject(
      paths.map((path) => ({
        path: expect.stringContaining(path.replaceAll('"', '#22').slice(0, 900)) as unknown,
        status: 200,
      })),
    );
  });

  test('sampling keeps a share of the requests, all errors and all sampled traces', async () => {
    const site = await start({ accessLogPercent: 25 });
    for (let count = 0; count < 220; count += 1) {
      await request(site.port, { host, headers: { traceparent: `${trace}-0${Number(count < 20)}` } });
    }
    const byTrace = Map.groupBy(await logOf(site), (line) => line['trace']);
    expect(byTrace.get(`${trace}-01`)).toHaveLength(20);
    // Six standard deviations.
    expect(Math.abs(byTrace.get(`${trace}-00`)!.length - 50)).toBeLessThan(37);
  });
});
