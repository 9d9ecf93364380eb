import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:http2';
import { beforeAll, expect, test } from 'vitest';
import type { Text } from '@haptic/routing';
import { routesOf, set, testRows, type Rows } from '../features/row.ts';
import {
  backend,
  echoPort,
  featureSite,
  route,
  siteOptions,
  to,
  type FeatureSite,
  type Seen,
} from '../features/site.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { listen } from '../haproxy/listen.ts';
import { request } from '../haproxy/raw-request.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { echoWebSockets } from '../routing/web-socket.ts';
import { converse, mirroringServer } from './exchange.ts';

const QUERY = '?SAMLRequest=fZ%2bx%2f&RelayState=%7Ea';
const TARGET = `/%7ejane/a%2fb//c${QUERY}`;
const TOKEN = 't'.repeat(3000);
const header = (name: string): Text => [{ from: 'header', name }];
const ID: Text = [{ from: 'requestId' }];
const forwarded = {
  'x-forwarded-for': '192.0.2.4',
  'x-forwarded-host': 'front.test',
  'x-original-forwarded-for': '10.0.0.1',
};
const redirected = (status: number, location: string) => ({ status, headers: { location } });

const rows: Rows = {
  plain: {
    asks: [
      [TARGET, { url: TARGET }],
      [`/a/%2e%2E/%7e/.%2e/%62/%2e/..c${QUERY}`, { url: `/%62/..c${QUERY}` }],
      ['/%61?', { url: '/%61?' }],
      // The operator's snippets below.
      ...['/%66rontend', '/x/../frontend', '/%70rofile', '/?%64ebug=1'].map(
        (path) => [path, { status: 403 }] as const,
      ),
      [`/%6fld${QUERY}`, { url: `/new${QUERY}` }],
      ['/%61?%6fld', { url: '/%61?new' }],
      [
        { headers: { 'x-haptic-backend': 'x', connection: 'x-forwarded-for' } },
        { got: { 'x-haptic-backend': undefined, connection: undefined } },
      ],
      [
        { headers: forwarded },
        { got: { 'x-original-forwarded-for': '192.0.2.4', 'x-original-forwarded-host': 'front.test' } },
      ],
      [
        { headers: { 'x-original-forwarded-for': '10.0.0.1' } },
        { got: { 'x-original-forwarded-for': undefined } },
      ],
    ],
  },
  relayed: {
    features: { bandwidth: 1e9 },
    asks: [
      [TARGET, { url: TARGET }],
      ['/%70rofile', { status: 403 }],
    ],
  },
  rewritten: {
    features: { rewrites: [{ kind: 'full', path: '/x' }] },
    asks: [[TARGET, { url: `/x${QUERY}` }]],
  },
  'new-query': {
    features: { rewrites: [{ kind: 'full', path: '/x?a=1' }] },
    asks: [[TARGET, { url: `/x?a=1&${QUERY.slice(1)}` }]],
  },
  'no-query': { features: { rewrites: [{ kind: 'full', path: '/x?' }] }, asks: [[TARGET, { url: '/x' }]] },
  climbing: {
    features: { rewrites: [{ kind: 'full', path: ['/files/', { from: 'parameter', name: 'f' }] }] },
    asks: [['/?f=%2e%2E/x', { status: 400 }]],
  },
  https: {
    features: { httpsRedirect: { when: 'always' } },
    asks: [[TARGET, redirected(308, `https://https.test${TARGET}`)]],
  },
  redirect: {
    features: { redirect: { status: 301, location: ['//b.test', { from: 'uri' }] } },
    asks: [[TARGET, redirected(301, `//b.test${TARGET}`)]],
  },
  'route-redirect': {
    route: { targets: [{ to: { kind: 'redirect', redirect: { code: 302, host: 'b.test' } }, weight: 1 }] },
    asks: [[TARGET, redirected(302, `http://b.test${TARGET}`)]],
  },
  rules: {
    features: {
      rules: [
        {
          when: [{ text: [{ from: 'parameter', name: 'role' }], equals: 'boss' }],
          action: { kind: 'respond', status: 403 },
        },
        {
          when: [{ text: [{ from: 'uri' }], regex: '^/admin|%3c' }],
          action: { kind: 'respond', status: 403 },
        },
        {
          when: [{ text: header('X-Forwarded-For'), regex: '192.0.2.9' }],
          action: { kind: 'respond', status: 403 },
        },
      ],
      requestHeaders: [set('x-chain', header('x-forwarded-for')), set('x-uri', [{ from: 'uri' }])],
    },
    asks: [
      ...['/?%72ole=b%6fss', '/%61dmin', '/?a=%3c'].map((path) => [path, { status: 403 }] as const),
      [{ headers: { 'x-forwarded-for': '192.0.2.9, 192.0.2.4' } }, { status: 403 }],
      [{ path: TARGET, headers: forwarded }, { got: { 'x-chain': '192.0.2.4', 'x-uri': TARGET } }],
    ],
  },
  token: {
    features: {
      externalAuth: {
        to: { backend: backend('app'), uri: `/?sleep=50&h.x-token=${TOKEN}` },
        copyHeaders: ['x-token'],
      },
    },
    asks: [[{ method: 'POST', body: 'x'.repeat(200_000) }, { got: { 'x-token': TOKEN } }]],
  },
  dialect: {
    features: { proxyHeaders: true },
    asks: [
      [
        { headers: { ...forwarded, 'x.user': 'boss', x_user: 'boss' } },
        { got: { 'x-original-forwarded-for': '192.0.2.4', 'x.user': undefined, x_user: undefined } },
      ],
    ],
  },
};

const calls: Seen[] = [];
const options = siteOptions(
  [
    ...routesOf(rows),
    route('called', {
      externalAuth: { to: { backend: backend('called') } },
      mirrors: [{ to: { backend: backend('called') } }],
    }),
    route('id', {
      proxyHeaders: true,
      responseHeaders: [set('request-id', ID)],
      requestHeaders: [set('x-id', ID)],
    }),
    route('socket', { maxBody: { bytes: 500 } }, to('socket')),
    ...[0, 500, 100_000].flatMap((bytes) => [
      route(`http1-${bytes}`, { maxBody: { bytes } }, to('http1')),
      route(`http2-${bytes}`, { maxBody: { bytes } }, to('http2', { protocol: 'http2' })),
    ]),
  ],
  {
    app: [await echoPort('app')],
    called: [await echoPort('called', calls)],
    socket: [await listen(echoWebSockets(createServer()))],
    http1: [await mirroringServer('HTTP/1.1')],
    http2: [await mirroringServer('HTTP/2')],
  },
);
const templateSnippets = {
  'frontend-before-own': {
    template:
      'http-request deny if { path_beg /frontend } or { query -m sub debug=1 }\nhttp-request set-path /new if { path /old }\n',
  },
  'profile-zzz': {
    template:
      'http-request deny if { path_beg /profile }\nhttp-request set-query new if { query -m str old }\n',
  },
};

forEachVersion((haproxy) => {
  let site: FeatureSite;
  let other: FeatureSite;
  beforeAll(async () => {
    site = await featureSite(haproxy, { ...options, config: { templateSnippets } });
    other = await featureSite(haproxy, options, {
      forwardedTarget: 'normalised',
      trustedProxies: 'any',
      requestIdHeader: 'X-Trace-ID',
    });
  });
  testRows(rows, () => site);

  test('an auth service gets the query as it was sent, and a mirror the whole target', async () => {
    calls.length = 0;
    await site.ask('called', { path: TARGET });
    await until(() => calls.length === 2);
    expect([calls[0]!.headers['x-original-uri'], calls[1]!.url]).toEqual([`/~jane/a%2Fb//c${QUERY}`, TARGET]);
  });

  test('the setting forwards the normalised target', async () => {
    expect((await other.ask('plain', { path: TARGET })).seen?.url).toBe(
      '/~jane/a%2Fb//c?SAMLRequest=fZ%2Bx%2F&RelayState=~a',
    );
  });

  test('with trustedProxies: any, the proxy headers keep what arrived', async () => {
    const { seen } = await other.ask('dialect', { headers: forwarded });
    expect(seen?.headers).toMatchObject({
      'x-original-forwarded-for': '192.0.2.4',
      'x-forwarded-for': '127.0.0.1',
    });
  });

  test('a request has one id', async () => {
    for (const [at, own] of [
      [site, {}],
      [site, { 'x-request-id': 'mine' }],
      [site, { 'x-request-id': '' }],
      [other, {}],
    ] as const) {
      const { headers, seen } = await at.ask('id', { headers: own });
      const ids = [
        headers['request-id'],
        seen?.headers['x-id'],
        seen?.headers['x-request-id'],
        headers['x-trace-id'] ?? headers['request-id'],
      ];
      expect([...new Set(ids)]).toEqual([expect.stringMatching(/^(mine|[\da-f-]{36})$/)]);
    }
  });

  test('the defaults take four headers of 8 KiB, and 500 small ones', async () => {
    const status = async (count: number, length: number): Promise<number> => {
      const headers = Object.fromEntries(
        Array.from({ length: count }, (_, at) => [`x-${at}`, 'x'.repeat(length)]),
      );
      return (await request(site.port, { host: 'https.test', headers })).status;
    };
    expect([await status(4, 8185), await status(500, 9), await status(5, 8185)]).toEqual([
      308,
      308,
      expect.toBeOneOf([400, 431]),
    ]);
  });

  test('a WebSocket over HTTP/2 has no body', async () => {
    for (const { port } of [site, other]) {
      const session = connect(`http://127.0.0.1:${port}`);
      onCleanup(() => session.destroy());
      await once(session, 'remoteSettings');
      const stream = session.request({
        ':method': 'CONNECT',
        ':protocol': 'websocket',
        ':scheme': 'http',
        ':path': '/',
        ':authority': 'socket.test',
        'sec-websocket-version': '13',
      });
      expect(await once(stream, 'response')).toContainEqual(expect.objectContaining({ ':status': 200 }));
      let echoed = 0;
      // A binary frame of 2,048 bytes, masked with zeros.
      stream
        .on('data', ({ length }: Buffer) => (echoed += length))
        .write(Buffer.concat([Buffer.from([0x82, 0xfe, 8, 0]), Buffer.alloc(4 + 2048)]));
      await until(() => echoed > 2048, { deadlineMs: 5000 });
    }
  });

  // One site counts bodies in its frontend, because it has own rules in profiles. The other counts in a second pass.
  test.each([
    ['HTTP/1.1', 'http1', 'text/plain'],
    ['HTTP/2', 'http1', 'text/plain'],
    ['HTTP/2', 'http2', 'text/plain'],
    ['HTTP/2', 'http2', 'application/grpc'],
  ] as const)(
    'a limit holds back no stream from %s to %s with %s, and ends it',
    async (protocol, server, type) => {
      for (const { port } of [site, other]) {
        const talk = (bytes: number, messages: readonly number[]) =>
          converse(port, { protocol, host: `${server}-${bytes}.test`, type, messages });
        for (const bytes of [0, 500, 100_000])
          expect(await talk(bytes, [1, 200, 1, 200, 98])).toBe('200, 5 answered, complete');
        expect(await talk(500, [501])).toBe('413, 0 answered, ended');
        expect(await talk(500, [200, 300, 1])).toBe('200, 2 answered, ended');
      }
    },
  );
});
