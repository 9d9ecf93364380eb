import { expect, test } from 'vitest';
import { seenBy } from '../haproxy/origin.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { requestBytes, type Rule } from './case-table.ts';
import { ruleSource, servicesOf } from './rules.ts';
import { startSite, upstream, type Site } from '../support/proxy.ts';

const rules: readonly Rule[] = [
  { listener: 'ingress', host: 'a.test', name: 'shop', backend: 'a', order: 0 },
  { listener: 'ingress', host: null, backend: 'a', order: 1 },
];

type Headers = readonly (readonly [string, string])[];

/** What a client may send to pretend another address. */
const sent: Headers = [
  ['X-Forwarded-For', '198.51.100.1, 203.0.113.7'],
  ['X-Forwarded-For', '10.0.0.9'],
  ['X-Forwarded-Host', 'evil.test'],
  ['X-Forwarded-Proto', 'https'],
  ['X-Real-IP', '198.51.100.1'],
  ['Forwarded', 'for=198.51.100.1'],
];

/** The headers about the client that the server gets. */
async function forwarded(site: Site, headers: Headers = sent): Promise<readonly string[]> {
  const bytes = requestBytes({ method: 'GET', host: 'a.test', path: '/', headers });
  const seen = seenBy(await site.send('i80', bytes)).headers;
  return seen
    .filter(([name]) => /^(?:x.forwarded.|forwarded|x.real.ip)/i.test(name))
    .map(([name, value]) => `${name.toLowerCase()}: ${value}`)
    .toSorted();
}

forEachVersion((haproxy) => {
  const start = async (settings: object): Promise<Site> => {
    const objects = servicesOf(rules, (await upstream()).port);
    return startSite(haproxy, { sources: [ruleSource(rules)], objects, config: { settings } });
  };

  test('fault 82: headers about the client count from trusted proxies only', async () => {
    const behind = await start({ trustedProxies: ['127.0.0.0/8', '10.0.0.0/8'] });
    expect(await forwarded(behind)).toEqual([
      'forwarded: for=198.51.100.1',
      'x-forwarded-for: 203.0.113.7',
      'x-forwarded-host: evil.test',
      'x-forwarded-proto: https',
      'x-real-ip: 198.51.100.1',
    ]);
    const direct = ['x-forwarded-for: 127.0.0.1', 'x-forwarded-proto: http'];
    expect(await forwarded(behind, [])).toEqual(direct);
    expect(await forwarded(await start({ trustedProxies: [] }))).toEqual(direct);
    expect(await forwarded(await start({ trustedProxies: ['10.0.0.0/8'] }))).toEqual(direct);
  });

  test('no other spelling, gap or earlier request lets a client choose its address', async () => {
    const many = Array.from({ length: 100 }, (_, index) => `10.${index}.0.0/16`);
    const behind = await start({ trustedProxies: ['127.0.0.0/8', ...many] });
    const clients = {
      '198.51.100.1, unknown': '127.0.0.1',
      '198.51.100.1, unknown, 10.0.0.9': '10.0.0.9',
      '198.51.100.1, 203.0.113.7:4711': '203.0.113.7',
      '198.51.100.1, 2001:db8::1, 10.99.0.1': '2001:db8::1',
    };
    for (const [header, client] of Object.entries(clients)) {
      expect(await forwarded(behind, [['X-Forwarded-For', header]]), header).toContain(
        `x-forwarded-for: ${client}`,
      );
    }
    // fetch keeps its connection.
    for (const client of ['203.0.113.1', '203.0.113.2', '203.0.113.3']) {
      const response = await fetch(`http://127.0.0.1:${behind.port}`, {
        headers: { 'x-forwarded-for': client },
      });
      expect(await response.text()).toContain(`["x-forwarded-for","${client}"]`);
    }
    const underscores = sent.map(([name, value]) => [name.replaceAll('-', '_'), value] as const);
    expect(await forwarded(await start({ trustedProxies: [] }), underscores)).toHaveLength(2);
  });

  test('by default, headers of all clients are kept', async () => {
    expect(await forwarded(await start({}), sent.slice(0, 1))).toEqual([
      'x-forwarded-for: 127.0.0.1',
      'x-forwarded-for: 198.51.100.1, 203.0.113.7',
      'x-forwarded-proto: http',
    ]);
  });

  test('with trustedProxies: any, X-Forwarded-Proto is the only header that is replaced', async () => {
    expect(await forwarded(await start({ trustedProxies: 'any' }), sent.slice(2))).toEqual([
      'forwarded: for=198.51.100.1',
      'x-forwarded-for: 127.0.0.1',
      'x-forwarded-host: evil.test',
      'x-forwarded-proto: http',
      'x-real-ip: 198.51.100.1',
    ]);
  });

  test('the access log is JSON with the route and the address of the client', async () => {
    const site = await start({ accessLog: 'json', trustedProxies: ['127.0.0.0/8', '10.0.0.0/8'] });
    const logged = (): string | undefined =>
      site.haproxy
        .output()
        .split('\n')
        .find((text) => text.includes('"GET"'));
    const trace = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
    // HAProxy drops a log line while another thread writes to the standard output.
    const line = await until(async () => {
      await forwarded(site, [...sent, ['traceparent', trace]]);
      return await until(logged, { deadlineMs: 2_000 });
    });
    expect(JSON.parse(line)).toMatchObject({
      time: expect.stringMatching(/^\d\d\/[A-Z][a-z]{2}\/20\d\d:\d\d:\d\d:\d\d\.\d{3}$/) as unknown,
      client: '203.0.113.7',
      method: 'GET',
      host: 'a.test',
      path: '/',
      status: 200,
      route: 'cases/shop/0',
      backend: 'cases_a_80',
      trace,
      total_ms: expect.any(Number) as unknown,
    });
  });
});
