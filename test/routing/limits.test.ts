import { once } from 'node:events';
import { connect as connectH2, type IncomingHttpHeaders } from 'node:http2';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { beforeAll, expect, test } from 'vitest';
import { onCleanup } from '../haproxy/cleanup.ts';
import { listen } from '../haproxy/listen.ts';
import { request } from '../haproxy/raw-request.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { apps } from './objects.ts';
import { render, startSite, type Site } from '../support/proxy.ts';
import { echoWebSockets, openWebSocket } from './web-socket.ts';

const LIMIT = 100 * 1024;
const host = 'web.test';
const head = `POST / HTTP/1.1\r\nhost: ${host}\r\n`;

/** The lengths of the bodies that reached the server completely. */
const received: number[] = [];
const server = createServer({ maxHeaderSize: 2 ** 20 }, (incoming, response) => {
  text(incoming).then(
    ({ length }) => response.end(String(received.push(length))),
    () => response.destroy(),
  );
});
const objects = apps({ web: await listen(echoWebSockets(server)) });

const chunked = (body: string, headers = '', trailers = ''): string =>
  `${head}${headers}transfer-encoding: chunked\r\n\r\n${body.length.toString(16)}\r\n${body}\r\n0\r\n${trailers}\r\n`;

const uploads: Readonly<Record<string, (site: Site, body: string) => Promise<{ status: number }>>> = {
  'Content-Length': ({ port }, body) => request(port, { method: 'POST', host, body }),
  chunks: (site, body) => site.send('i80', chunked(body)),
  'chunks and trailers': (site, body) => site.send('i80', chunked(body, '', 'x-sum: 1\r\n')),
  'chunks and a false length': (site, body) => site.send('i80', chunked(body, 'content-length: 1\r\n')),
  'HTTP/2': async ({ port }, body) => {
    const session = connectH2(`http://127.0.0.1:${port}`);
    onCleanup(() => session.destroy());
    const stream = session.request({ ':method': 'POST', ':authority': host }).end(body);
    const [headers] = (await once(
      stream.on('error', () => undefined),
      'response',
    )) as [IncomingHttpHeaders];
    return { status: Number(headers[':status']) };
  },
};

forEachVersion((haproxy) => {
  const start = (settings: object): Promise<Site> => startSite(haproxy, { objects, config: { settings } });
  let site: Site;
  beforeAll(async () => {
    site = await start({ limits: { body: '100k', headerBytes: '32k', headers: 200 } });
  });

  test.each(Object.entries(uploads))(
    'the limit of bodies holds to the byte with %s',
    async (_way, upload) => {
      received.length = 0;
      expect((await upload(site, 'x'.repeat(LIMIT + 1))).status).toBe(413);
      expect((await upload(site, 'x'.repeat(LIMIT * 2))).status).toBe(413);
      expect((await upload(site, 'x'.repeat(LIMIT))).status).toBe(200);
      expect(received).toEqual([LIMIT]);
    },
  );

  test('messages of a WebSocket are no body', async () => {
    const echo = await openWebSocket(`ws://127.0.0.1:${site.port}`, host);
    expect(await echo('x'.repeat(LIMIT * 2))).toHaveLength(LIMIT * 2);
  });

  test('size and number of headers are limited', async () => {
    const status = async (count: number, length: number): Promise<number> => {
      const headers = Object.fromEntries(
        Array.from({ length: count }, (_, at) => [`x-${at}`, 'x'.repeat(length)]),
      );
      return (await request(site.port, { host, headers })).status;
    };
    expect([await status(1, 32_000), await status(190, 1)]).toEqual([200, 200]);
    expect(await status(1, 34_000)).toBeOneOf([400, 431]);
    expect(await status(201, 1)).toBeOneOf([400, 431]);
  });

  test('clients that trickle headers or stall in a body are sent away', async () => {
    const strict = await start({ timeouts: { httpRequest: '300ms', client: '300ms' } });
    const socket = connect(strict.port, '127.0.0.1').on('error', () => undefined);
    socket.write(`${head}x-slow: `);
    const trickle = setInterval(() => socket.write('x'), 70);
    onCleanup(() => clearInterval(trickle));
    expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1.1 408/);
    // The server may answer the incomplete request first.
    expect((await strict.send('i80', `${head}content-length: 9\r\n\r\nx`)).status).toBeOneOf([400, 408]);
  });

  test('connections are counted by the address of the client; trusted proxies have no limit', async () => {
    const { port } = await start({
      limits: { connectionsPerClient: 2 },
      proxyProtocol: ['127.0.0.1'],
      trustedProxies: ['10.0.0.0/8'],
    });
    const open = async (client: string) => {
      const socket = connect(port, '127.0.0.1').on('error', () => undefined);
      onCleanup(() => void socket.destroy());
      socket.write(`PROXY TCP4 ${client} 127.0.0.1 40000 80\r\n${head}\r\n`);
      const isServed = await new Promise((resolve) => {
        socket.on('data', () => resolve(true)).on('close', () => resolve(false));
      });
      return { socket, isServed };
    };
    const opened = [];
    for (const client of ['203.0.113.1', '203.0.113.2', '10.0.0.1']) {
      opened.push(await open(client), await open(client), await open(client));
    }
    expect(opened.map(({ isServed }) => Number(isServed)).join('')).toBe('110110111');
    opened[0]!.socket.destroy();
    await until(async () => (await open('203.0.113.1')).isServed);
  });
});

test.each([
  [{ limits: { body: 'unlimited' } }, 'expected a size'],
  [{ limits: { headerBytes: '8k' } }, 'between 15k and 512k'],
  [{ limits: { connectionsPerClient: -1 } }, 'limits.connectionsPerClient'],
  [{ accessLog: true, accessLogPercent: 101 }, 'between 0 and 100'],
  [{ defaultBackend: 'web' }, 'web/not-found:80'],
])('%j is refused', async (settings, message) => {
  await expect(
    render({ config: { settings } }, { listeners: {}, version: '3.4.0', dir: '/base' }),
  ).rejects.toThrow(message);
});
