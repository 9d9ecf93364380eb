import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTcpServer } from 'node:net';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { listen } from '../haproxy/listen.ts';
import { request } from '../haproxy/raw-request.ts';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { forNewestAnd } from '../haproxy/versions.ts';
import { apps, ingressOf } from './objects.ts';
import { startSite, type Site } from '../support/proxy.ts';

const named = (name: string) => createServer((_request, response) => response.end(name));
const [a, b] = [{ port: await listen(named('a')) }, { port: await listen(named('b')) }];
/** An IPv6 endpoint. On a machine without IPv6, its port is the placeholder 1. */
const six = {
  port: await listen(named('six'), '::1').catch(() => 1),
  addressType: 'IPv6',
  addresses: ['::1'],
};
const ending = { conditions: { ready: false, serving: true, terminating: true } };
const hinted = (endpoint: typeof a, name: string) => ({ ...endpoint, hints: { forZones: [{ name }] } });

const own = apps({
  headless: { endpoints: [a, b], spec: { clusterIP: 'None' } },
  six: { endpoints: [six], spec: { ipFamilies: ['IPv6'] } },
  'six-first': { endpoints: [a, six], spec: { ipFamilies: ['IPv6', 'IPv4'] } },
  'four-first': { endpoints: [a, six], spec: { ipFamilies: ['IPv4', 'IPv6'] } },
  rolling: { endpoints: [{ ...a, ...ending }, b] },
  ending: {
    endpoints: [
      { ...a, ...ending },
      { ...b, conditions: { ready: false, serving: false } },
    ],
  },
  ports: {
    endpoints: [a, b],
    spec: {
      ports: [
        { name: 'http', port: 80 },
        { name: 'admin', port: 81 },
      ],
    },
  },
  zoned: { endpoints: [hinted(a, 'north'), hinted(b, 'south')] },
  elsewhere: { endpoints: [hinted(a, 'east'), hinted(b, 'south')] },
  partly: { endpoints: [hinted(a, 'north'), b] },
});
const objects = {
  ...own,
  ingresses: [...own.ingresses, ingressOf('admin', ['Prefix admin.test/ ports:admin'])],
  endpointslices: own.endpointslices.map((slice) =>
    slice.metadata.name === 'ports-1' ? { ...slice, ports: [{ name: 'admin', ...b }] } : slice,
  ),
};

/** The servers that answer for a host. */
async function servers({ port }: Site, name: string): Promise<string> {
  const seen = new Set<string>();
  for (let count = 0; count < 6; count += 1)
    seen.add(String((await request(port, { host: `${name}.test` })).body));
  return [...seen].toSorted().join(' ');
}

forNewestAnd('3.0', (haproxy) => {
  let site: Site;
  beforeAll(async () => {
    process.env['HAPTIC_ZONE'] = 'north';
    site = await startSite(haproxy, { objects, config: { settings: { topologyHints: true } } });
    delete process.env['HAPTIC_ZONE'];
  });

  test.for<[string, Record<string, string>]>([
    [
      'fault 71: a headless Service without selector, whose endpoints differ in their ports',
      { headless: 'a b' },
    ],
    ['IPv6 and dual stack', { six: 'six', 'six-first': 'six', 'four-first': 'a' }],
    ['fault 58: terminating endpoints get requests only while none is ready', { rolling: 'b', ending: 'a' }],
    ['fault 15: named ports have backends of their own', { ports: 'a', admin: 'b' }],
    [
      'topology hints count if they are complete and name the zone',
      { zoned: 'a', elsewhere: 'a b', partly: 'a b' },
    ],
  ])('%s', async ([, wanted], { skip }) => {
    skip('six' in wanted && six.port === 1, 'no IPv6');
    for (const [name, answer] of Object.entries(wanted)) expect(await servers(site, name), name).toBe(answer);
  });

  test('requests leave the zone when its servers are down, or if the pod has no zone', async () => {
    await runtimeCommand(
      join(site.dir, 'worker.sock'),
      `disable server shop_zoned_80:north/127.0.0.1-${a.port}`,
    );
    expect(await servers(site, 'zoned')).toBe('a b');
    expect(
      await servers(
        await startSite(haproxy, { objects, config: { settings: { topologyHints: true } } }),
        'zoned',
      ),
    ).toBe('a b');
  });

  test('servers get the address of the client by the PROXY protocol', async () => {
    const server = createTcpServer((socket) => {
      // The source address follows the 16 bytes that begin a header of version 2.
      once(socket, 'data').then(
        ([bytes]) => socket.end(`HTTP/1.0 200 OK\r\n\r\n${(bytes as Buffer).subarray(16, 20).join('.')}`),
        () => undefined,
      );
      socket.on('error', () => socket.destroy());
    });
    const settings = { serverKeywords: 'send-proxy-v2', trustedProxies: ['127.0.0.1'] };
    const { port } = await startSite(haproxy, {
      objects: apps({ web: await listen(server) }),
      config: { settings },
    });
    for (const client of ['203.0.113.1', '203.0.113.2']) {
      expect(
        String((await request(port, { host: 'web.test', headers: { 'x-forwarded-for': client } })).body),
      ).toBe(client);
    }
  });
});
