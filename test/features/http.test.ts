import { createServer } from 'node:http';
import { connect } from 'node:http2';
import { json } from 'node:stream/consumers';
import type { Features } from '@haptic/routing';
import { beforeAll, expect, test } from 'vitest';
import { freePort } from '../haproxy/free-port.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { echoWebSockets, openWebSocket } from '../routing/web-socket.ts';
import { from, routesOf, set, testRows, type Rows } from './row.ts';
import {
  backend,
  echo,
  echoPort,
  listening,
  featureSite,
  route,
  siteOptions,
  to,
  type FeatureSite,
  type Seen,
} from './site.ts';

const group = (index: number) => ({ from: 'group', index }) as const;
const post = (bytes: number, headers = {}) => ({ method: 'POST', body: 'x'.repeat(bytes), headers });
const chunked = { 'transfer-encoding': 'chunked' };
const preflight = (origin: string) => ({
  method: 'OPTIONS',
  headers: { origin, 'access-control-request-method': 'PUT' },
});
const allows = (origin?: string) => ({ headers: { 'access-control-allow-origin': origin } });
const redirects = (status: number, location: string) => ({ status, headers: { location } });
const hostile = `"'\\ %[src] %41 ; # | , {{ x }} ]] $(x) + \${HOME}`;
const guarded: Features = {
  appRoot: '/app',
  maxBody: { bytes: 5 },
  cors: { origins: ['*'] },
  httpsRedirect: { when: 'always' },
  allow: [],
};

const rows: Rows = {
  order: {
    features: guarded,
    asks: [
      [post(6), redirects(302, '/app')],
      [{ ...preflight('https://a.test'), path: '/a' }, { status: 204 }],
      [{ ...post(6), path: '/a' }, { status: 413 }],
      ['/a/?b', redirects(308, 'https://order.test/a/?b')],
      ['/.well-known/acme-challenge/a', { status: 403 }],
      [
        { path: '/a', tls: true, headers: { origin: 'https://a.test' } },
        { status: 403, ...allows('*') },
      ],
    ],
  },
  'order-without-servers': {
    features: guarded,
    route: to('empty'),
    asks: [[{ path: '/a', tls: true }, { status: 503 }]],
  },
  redirect: {
    features: { ...guarded, redirect: { status: 300, location: ['https://b.test', { from: 'uri' }] } },
    asks: [['/a?b', redirects(300, 'https://b.test/a?b')]],
  },
  https: {
    features: {
      httpsRedirect: { when: 'always', status: 302, port: 'request', dropSlash: true },
      hsts: 'max-age=5; preload',
    },
    asks: [
      [{ path: '/a/', headers: { host: 'https.test:81' } }, redirects(302, 'https://https.test:81/a')],
      [{ tls: true }, { headers: { 'strict-transport-security': 'max-age=5; preload' } }],
    ],
  },
  'no-hsts': {
    features: { hsts: '' },
    asks: [[{ tls: true }, { headers: { 'strict-transport-security': undefined } }]],
  },
  body: {
    features: { maxBody: { bytes: 100 } },
    asks: [
      [post(100), {}],
      [post(101), { status: 413 }],
      [post(100, chunked), {}],
      [post(101, chunked), { status: 413 }],
    ],
  },
  'large-body': {
    features: { maxBody: { bytes: 40_000 }, responseHeaders: [set('X-A', 'b')] },
    asks: [
      ['/', { headers: { 'x-backend': 'shop_app_80' } }],
      [post(40_000), { headers: { 'x-backend': 'shop_app_80' } }],
      [post(40_000, chunked), { got: { 'x-forwarded-for': '127.0.0.1' } }],
      [post(40_001, chunked), { status: 413 }],
      [{ ...post(40_001, chunked), method: 'GET' }, { status: 413 }],
    ],
  },
  'declared-body': {
    features: { maxBody: { bytes: 20_000, declaredOnly: true } },
    asks: [[post(40_000, chunked), {}]],
  },
  cors: {
    features: {
      cors: {
        origins: ['https://a.test', 'https://*.b.test', 'https://**.c.test'],
        methods: ['*'],
        credentials: true,
      },
    },
    asks: [
      [
        preflight('https://a.test'),
        { status: 204, headers: { 'access-control-allow-methods': 'PUT', vary: 'Origin' } },
      ],
      [preflight('https://other.test'), { status: 204, ...allows() }],
      ...['https://x.b.test', 'https://x.y.c.test'].map(
        (origin) => [{ headers: { origin } }, allows(origin)] as const,
      ),
      ...['https://x.y.b.test', 'xhttps://a.test', 'https://x.b.test.x', 'https://xxb.test'].map(
        (origin) => [{ headers: { origin } }, allows()] as const,
      ),
    ],
  },
  prefix: {
    features: { rewrites: [{ kind: 'prefix', path: '/' }] },
    route: { path: { kind: 'prefix', value: '/a/b' } },
    asks: [
      ['/a/b', { url: '/' }],
      ['/a/b/c//d%2F?e', { url: '/c//d%2F?e' }],
      ['//a//b/c', { url: '/c' }],
    ],
  },
  regex: {
    features: {
      rewrites: [
        { kind: 'regex', regex: '(?i)^/a(.*)', path: ['/public/', group(1)] },
        { kind: 'regex', regex: '^/q/(.*)', path: ['/?q=', group(1)] },
        { kind: 'regex', regex: '^/drop', path: '/x?' },
      ],
    },
    asks: [
      ['/Ab?c', { url: '/public/b?c' }],
      ['/a../secret', { status: 400 }],
      ['/q/1?b', { url: '/?q=1&b' }],
      ['/q/1', { url: '/?q=1' }],
      ['/drop?a', { url: '/x' }],
      ['/z', { url: '/z' }],
    ],
  },
  headers: {
    features: {
      requestHeaders: [
        set('Host', 'inner.test'),
        set('X-Text', hostile),
        set('X-Parts', [
          { from: 'cookie', name: 'b' },
          { from: 'parameter', name: 'p' },
          { from: 'header', name: 'Host' },
        ]),
        { kind: 'add', name: 'X-List', value: 'route' },
        { kind: 'remove', name: 'X-Gone' },
      ],
      responseHeaders: [
        set('X-Text', hostile),
        set('X-Path', [{ from: 'path', escape: true }]),
        { kind: 'remove', name: 'Server' },
      ],
    },
    route: {
      targets: [
        {
          ...to('app').targets[0]!,
          features: { requestHeaders: [{ kind: 'add', name: 'X-List', value: 'target' }] },
        },
      ],
    },
    asks: [
      [
        {
          path: '/a?h.server=x&p=3',
          headers: { 'x-text': 'old', 'x-list': 'client', 'x-gone': '1', cookie: 'ab=1; b=2' },
        },
        {
          got: {
            host: 'inner.test',
            'x-text': hostile,
            'x-parts': '23headers.test',
            'x-list': 'client, route, target',
            'x-gone': undefined,
          },
          headers: { 'x-text': hostile, 'x-path': '%2Fa', server: undefined },
        },
      ],
    ],
  },
  'header-without-room': {
    features: { requestHeaders: ['X-Long', 'X-Longer'].map((name) => set(name, 'x'.repeat(4500))) },
    asks: [[{ headers: { 'x-filler': 'x'.repeat(33_000) } }, { status: 431, body: 'error 431\n' }]],
  },
  'proxy-headers': {
    features: { proxyHeaders: true },
    asks: [
      [
        from('192.0.2.1', { a_b: '1', proxy: 'x' }),
        { got: { 'x-real-ip': '192.0.2.1', 'x-forwarded-port': '80', a_b: undefined, proxy: undefined } },
      ],
    ],
  },
  rules: {
    features: {
      rules: [
        {
          when: [
            { text: [{ from: 'path' }], regex: '^/admin' },
            { not: true, source: ['192.0.2.0/24'] },
          ],
          action: { kind: 'respond', status: 418, body: 'a\nb' },
        },
        {
          when: [{ text: [{ from: 'path' }], regex: '^/old/(.*)' }],
          action: { kind: 'redirect', status: 301, location: ['/', group(1)] },
        },
        {
          when: [{ text: [{ from: 'method' }], equals: 'PUT' }],
          action: { kind: 'rewrite', path: '/put', last: true },
        },
        { when: [], action: { kind: 'headers', response: [set('X-End', '1')] } },
      ],
    },
    asks: [
      ['//admin', { status: 418, body: 'a\nb' }],
      ['/%2Fadmin', { status: 418 }],
      [{ ...from('192.0.2.1'), path: '/admin' }, { headers: { 'x-end': '1' } }],
      ['/old/a', redirects(301, '/a')],
      [{ method: 'PUT' }, { url: '/put', headers: { 'x-end': undefined } }],
    ],
  },
  'error-in-lua': {
    features: { rules: [{ when: [{ text: 'a', regex: '(' }], action: { kind: 'respond', status: 403 } }] },
    asks: [['/', { status: 503 }]],
  },
  'regex-at-its-limit': {
    features: {
      rules: [
        {
          when: [{ text: [{ from: 'path' }], regex: '(a+)+$|secret' }],
          action: { kind: 'respond', status: 403 },
        },
      ],
    },
    asks: [
      [`/${'a'.repeat(50)}/secret`, { status: 503 }],
      ['/secret', { status: 403 }],
      [`/${'b'.repeat(8000)}`, {}],
    ],
  },
  invalid: {
    features: { requestHeaders: [set('X', 'a\r\nb')] },
    asks: [['/', { status: 503 }]],
    warning: 'requestHeaders.0.value: expected no control',
  },
  'no-firewall': {
    features: { waf: 'deny' },
    asks: [['/', { status: 503 }]],
    warning: 'settings.features.waf.agent',
  },
  responses: {
    features: {
      locationRewrite: { from: 'http://in/', to: '/out/' },
      cookieDomain: { from: 'in', to: [{ from: 'host' }] },
      cookiePath: { from: '/', to: '/out/' },
    },
    asks: [
      [
        '/?h.location=http://in/a&h.set-cookie=a=1;Path=/a&h.set-cookie=b=2;domain=.IN',
        { headers: { location: '/out/a', 'set-cookie': ['a=1;Path=/out/a', 'b=2;domain=responses.test'] } },
      ],
    ],
  },
  timeout: { features: { timeouts: { server: 50 } }, asks: [['/?sleep=2000', { status: 504 }]] },
  'no-timeout': {
    features: { timeouts: { request: 0, tunnel: 0 }, bufferRequest: true },
    asks: [['/?sleep=20', {}]],
  },
  'timeout-of-all-attempts': {
    features: { timeouts: { request: 500 } },
    route: to('app', { retry: { retries: 20, on: [500] } }),
    asks: [['/?sleep=100&status=500', { status: 504 }]],
  },
  fallback: {
    features: { fallback: backend('other') },
    route: to('empty'),
    asks: [['/a', { server: 'other', got: { 'x-code': '503' } }]],
  },
  'error-service': {
    features: { errorService: { backend: backend('other'), statuses: [403, 404, 503] }, deny: ['192.0.2.1'] },
    asks: [
      [
        '/a?status=404',
        { status: 404, server: 'other', got: { 'x-code': '404', 'x-original-uri': '/a?status=404' } },
      ],
      ['/a?status=404&bytes=20000', { status: 404, server: 'app' }],
      ['/a?status=500', { status: 500, server: 'app' }],
      [from('192.0.2.1'), { server: 'other', got: { 'x-code': '403' } }],
      [
        from('192.0.2.2', { 'x-haptic-backend': 'shop_other_80', 'x-haptic-source': '192.0.2.3' }),
        { server: 'app', got: { 'x-forwarded-for': '192.0.2.2', 'x-haptic-route': undefined } },
      ],
    ],
  },
  'error-pages': {
    features: {
      errorPages: {
        413: { status: 400, body: 'large\n' },
        504: { body: 'late', headers: [set('X-A', 'b')] },
      },
      maxBody: { bytes: 1 },
      timeouts: { server: 500 },
    },
    asks: [
      [post(2), { status: 400, body: 'large\n' }],
      ['/?sleep=3000', { status: 504, body: 'late', headers: { 'x-a': 'b' } }],
      ['/?status=504', { status: 504, server: 'app' }],
    ],
  },
};

const mirrored = route('mirror', {
  rewrites: [{ kind: 'full', path: '/new' }],
  requestHeaders: [set('X-A', 'b')],
  mirrors: [
    { to: { backend: backend('dead') } },
    { to: { backend: backend('copy'), uri: '/never' }, share: 0 },
    { to: { backend: backend('copy') } },
    { to: { url: ['http://copy.shop.svc', { from: 'uri' }] }, body: false },
  ],
});

const logged = [
  route('quiet', { accessLog: false }),
  route('capture', { capture: { texts: [[{ from: 'header', name: 'x-a' }], 'b'], length: 3 }, allow: [] }),
];

forEachVersion((haproxy) => {
  let site: FeatureSite;
  const copies: Seen[] = [];
  beforeAll(async () => {
    const services = {
      app: [await listening(echoWebSockets(createServer(echo('app'))))],
      other: [await echoPort('other')],
      copy: [await echoPort('copy', copies)],
      dead: [await freePort()],
      empty: [],
    };
    site = await featureSite(
      haproxy,
      siteOptions([...routesOf(rows), mirrored, ...logged, route('slow', { bandwidth: 100_000 })], services),
      { accessLog: 'json' },
    );
  });

  testRows(rows, () => site);

  test('mirrors get whole copies or none', async () => {
    await site.ask('mirror', { ...post(50_000, chunked), path: '/large' });
    expect(await site.ask('mirror', { method: 'PATCH', path: '/a?b', body: 'text' })).toMatchObject({
      seen: { body: 'text' },
    });
    const lines = (): string[] =>
      copies
        .map(({ method, url, headers, body }) => [method, headers.host, url, headers['x-a'], body].join())
        .sort();
    await expect
      .poll(lines)
      .toEqual([
        'PATCH,copy.shop.svc,/a?b,b,',
        'PATCH,mirror.test,/new?b,b,text',
        'POST,copy.shop.svc,/large,b,',
      ]);
  });

  test.each(['headers', 'error-service', 'no-timeout'])('a WebSocket passes %s', async (name) => {
    const send = await openWebSocket(`ws://127.0.0.1:${site.port}`, `${name}.test`);
    expect(await send('hello')).toBe('hello');
  });

  test.each([
    ['headers', '/a', { url: '/a', headers: { host: 'inner.test' } }],
    ['regex', '/q/1?b', { url: '/?q=1&b' }],
    ['regex', '/drop?a', { url: '/x' }],
    ['error-service', '/?status=404', { server: 'other' }],
  ])('HTTP/2: %s %s', async (name, path, seen) => {
    const session = connect(`http://127.0.0.1:${site.port}`);
    const answer = json(session.request({ ':authority': `${name}.test`, ':path': path }));
    expect(await answer.finally(() => session.close())).toMatchObject(seen);
  });

  test('the access log has captures and refusals, and no quiet route', async () => {
    await site.ask('quiet');
    await site.ask('capture', { headers: { 'x-a': 'long' } });
    await expect.poll(() => site.haproxy.output()).toMatch(/"status": 403,.*"capture": "lon\|b"/);
    expect(site.haproxy.output()).not.toContain('quiet.test');
  });

  test('bandwidth', async () => {
    const start = performance.now();
    expect((await site.ask('slow', { path: '/?bytes=150000' })).body).toHaveLength(150_000);
    expect(performance.now() - start).toBeGreaterThan(400);
  });
});
