import { once } from 'node:events';
import { createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, type ClientHttp2Session, type IncomingHttpHeaders } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import { Readable, type Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { beforeAll, expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { listen } from '../haproxy/listen.ts';
import { forNewestAnd } from '../haproxy/versions.ts';
import { noise } from '../random.ts';
import { grpcClient, grpcServer } from './grpc-echo.ts';
import { apps, namespace, type App } from './objects.ts';
import { startSite, upstream, type Site } from '../support/proxy.ts';
import { tlsSecret } from './tls-secrets.ts';
import { echoWebSockets, openWebSocket } from './web-socket.ts';

const authority = await CertificateAuthority.create('authority');
const pair = await authority.issue({
  commonName: 'all',
  names: ['web', 'one', 'two', 'h2c', 'grpcs'].map((name) => `${name}.test`),
});
/** The tests answer its requests themselves. */
const web = createServer();

function speaking(appProtocol: string, port: number): App {
  return { endpoints: [{ port }], spec: { ports: [{ name: 'http', port: 80, appProtocol }] } };
}

const objects = {
  certificates: [tlsSecret(namespace, 'all', pair)],
  ...apps({
    web: await listen(web),
    one: (await upstream()).port,
    two: (await upstream()).port,
    ws: speaking('kubernetes.io/ws', await listen(echoWebSockets(createServer()))),
    wss: speaking('kubernetes.io/wss', await listen(echoWebSockets(createHttpsServer(pair)))),
    h2c: speaking('kubernetes.io/h2c', await grpcServer()),
    grpcs: speaking('grpcs', await grpcServer(pair)),
  }),
};

const large = Array<Buffer>(100).fill(noise(2 ** 20));

async function checksum(chunks: AsyncIterable<Buffer>): Promise<object> {
  let [sum, bytes] = [0, 0];
  for await (const chunk of chunks) [sum, bytes] = [crc32(chunk, sum), bytes + chunk.length];
  return { sum, bytes };
}

const largeSum = await checksum(Readable.from(large));
const nextRequest = () => once(web, 'request') as Promise<[IncomingMessage, ServerResponse]>;

forNewestAnd('3.0', (haproxy) => {
  let site: Site;
  let secure: number;
  beforeAll(async () => {
    secure = await freePort();
    const ssl = {
      listeners: { 'i80-tls': { bind: `127.0.0.1:${secure}` } },
      defaultCertificate: `${namespace}/all`,
    };
    site = await startSite(haproxy, { objects, config: { settings: { ssl } } });
  });

  function http2(servername: string): ClientHttp2Session {
    const session = connect(`https://127.0.0.1:${secure}`, { servername, ca: authority.pair.cert });
    onCleanup(() => session.destroy());
    return session;
  }

  const clients = Object.entries<(method: string) => { body: Writable; answer: Promise<Readable> }>({
    'HTTP/1.1': (method) => {
      const body = httpRequest({ host: '127.0.0.1', port: site.port, method, headers: { host: 'web.test' } });
      return { body, answer: once(body, 'response').then(([response]) => response as Readable) };
    },
    'HTTP/2 and TLS': (method) => {
      const body = http2('web.test').request({ ':method': method, ':authority': 'web.test' });
      return { body, answer: once(body, 'response').then(() => body) };
    },
  });

  test.each(clients)('100 MiB pass in both directions over %s', async (_name, send) => {
    const { body, answer } = send('POST');
    Readable.from(large).pipe(body);
    const [request, response] = await nextRequest();
    expect(await checksum(request)).toEqual(largeSum);
    Readable.from(large).pipe(response);
    expect(await checksum(await answer)).toEqual(largeSum);
  });

  test.each(clients)(
    'each server-sent event arrives before the next one is written, over %s',
    async (_name, send) => {
      const { body, answer } = send('GET');
      body.end();
      const [, response] = await nextRequest();
      response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
      const events = await answer;
      for (const event of ['data: 1\n\n', 'data: 2\n\n', 'data: 3\n\n']) {
        response.write(event);
        expect(String(await once(events, 'data'))).toBe(event);
      }
      response.end();
      await once(events, 'end');
    },
  );

  test('a long poll waits for the timeout of servers, and a WebSocket for that of tunnels', async () => {
    const timeouts = { client: '500ms', httpRequest: '500ms', httpKeepAlive: '500ms' };
    const impatient = await startSite(haproxy, { objects, config: { settings: { timeouts } } });
    const echo = await openWebSocket(`ws://127.0.0.1:${impatient.port}`, 'ws.test');
    const poll = impatient.send('i80', 'GET / HTTP/1.1\r\nhost: web.test\r\n\r\n');
    const [, response] = await nextRequest();
    await sleep(1000);
    response.end('news');
    expect(String((await poll).body)).toBe('news');
    expect(await echo('still there')).toBe('still there');
  });

  test.each(['ws.test', 'wss.test'])('WebSockets reach %s with and without TLS', async (host) => {
    for (const url of [`ws://127.0.0.1:${site.port}`, `wss://127.0.0.1:${secure}`]) {
      const echo = await openWebSocket(url, host);
      for (const message of ['hello', 'x'.repeat(200_000)]) expect(await echo(message)).toBe(message);
    }
  });

  test.each(['h2c.test', 'grpcs.test'])(
    'fault 88: gRPC calls, errors and streams reach %s with and without TLS',
    async (host) => {
      for (const client of [grpcClient(site.port, host), grpcClient(secure, host, authority.pair.cert)]) {
        expect(await client.once('hello')).toBe('hello');
        await expect(client.once('fail')).rejects.toThrow('NOT_FOUND: as asked');
        const stream = client.each();
        for (const message of ['one', 'two', 'x'.repeat(200_000)]) {
          stream.write(message);
          expect(await once(stream, 'data')).toEqual([message]);
        }
        expect(await once(stream.end(), 'status')).toMatchObject([{ code: 0 }]);
      }
    },
  );

  test('one HTTP/2 connection serves all hosts of its certificate', async () => {
    const session = http2('one.test');
    const answers = ['one', 'two'].map(async (name) => {
      const stream = session.request({ ':authority': `${name}.test` }).resume();
      const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders];
      return [headers[':status'], headers['x-backend']];
    });
    expect(await Promise.all(answers)).toEqual([
      [200, 'shop_one_80'],
      [200, 'shop_two_80'],
    ]);
  });
});
