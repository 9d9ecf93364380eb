import type { ExternalAuth, Features } from '@haptic/routing';
import { beforeAll, expect, test } from 'vitest';
import { dnsServer } from '../haproxy/dns-server.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { from, routesOf, testRows, type Row, type Rows } from './row.ts';
import { backend, echoPort, featureSite, route, siteOptions, to, type FeatureSite } from './site.ts';
import { wafAgent } from './waf-agent.ts';

const password = 'sécret:with more than thirty-two bytes';
/** Made by OpenSSL, crypt(3) and Python's hashlib. */
const hashes = {
  apr1: '$apr1$saltsalt$RDsOm6nLiYRfdsvZyRWZs/',
  md5: '$1$salt$zzZ9Nx8B.fM9lqo95LN.z.',
  sha256: '$5$rounds=1234$salt$0a9XJmr6M.XByn.ogrs3ws20uOa5as104R2hinpbsq2',
  sha512:
    '$6$saltsaltsaltsalt$oLW5hgA.N7tqSZD/uuw9P8zJMp1A7BLj436oD8YLHIC1Ofj0v4LMkt6fkV.B/D4xZutsdyCFptfooDchErqY21',
  bcrypt: '$2y$05$abcdefghijklmnopqrstuu/xigufL727A9oNAPDNuy6EV6h0Ql1Xy',
  des: 'abNKa46Clkl/U',
  sha: '{SHA}dYltR+fE2RSVS2Ykp542Q7zKpSw=',
  ssha: '{SSHA}3AB2mYr7JcJGGQ52AqLso9c+5zxzYWx0',
  'a b|ü': '{PLAIN}sécret:with more than thirty-two bytes',
};
const basicAuth = {
  realm: 'The "shop"',
  users: Object.entries(hashes).map(([name, hash]) => ({ name, hash })),
};
const as = (name: string, text = password) => ({
  headers: { authorization: `Basic ${Buffer.from(`${name}:${text}`).toString('base64')}` },
});
const statuses = (byAddress: Record<string, number>): Row['asks'] =>
  Object.entries(byAddress).map(([address, status]) => [from(address), { status }]);

const authPort = await echoPort('auth');
/** The header X-Steer of the request steers the auth service. */
const auth = (rest: Partial<ExternalAuth> = {}): Features => ({
  externalAuth: {
    to: { url: ['http://auth.shop.svc.cluster.local/?', { from: 'header', name: 'x-steer' }] },
    ...rest,
  },
});
const steer = (query: string, headers = {}) => ({ headers: { 'x-steer': query, ...headers } });
const hourly = { rates: [{ requests: 1, period: 3_600_000, burst: 1 }], exempt: ['192.0.2.9'] };

const rows: Rows = {
  closed: {
    features: { closed: 'no Secret' },
    asks: [
      ['/', { status: 503 }],
      ['/a%2Fb', { status: 503 }],
    ],
  },
  lists: {
    features: { allow: ['192.0.2.0/24', '!192.0.2.128/25', '2001:db8::/32'], deny: ['192.0.2.7'] },
    asks: statuses({
      '192.0.2.0': 200,
      '192.0.2.127': 200,
      '192.0.2.128': 403,
      '192.0.2.7': 403,
      '::ffff:192.0.2.7': 403,
      '::ffff:192.0.2.8': 200,
      '2001:db8:1:2:3:4:5:6': 200,
      '2001:db8::': 200,
      '2001:db9::1': 403,
    }),
  },
  'long-list': {
    features: { allow: Array.from({ length: 10_000 }, (_, index) => `10.${index >> 8}.${index & 255}.1`) },
    asks: statuses({ '10.0.0.1': 200, '10.39.15.1': 200, '10.20.0.2': 403 }),
  },
  'invalid-list': {
    features: { deny: ['10.0.0.0/33'] },
    asks: [['/', { status: 503 }]],
    warning: 'deny.0: expected an address',
  },
  'source-header': {
    features: { sourceHeader: 'X-Client', allow: ['192.0.2.1'] },
    asks: [
      [{ headers: { 'x-client': '192.0.2.1' } }, { got: { 'x-forwarded-for': '192.0.2.1' } }],
      ['/', { status: 403 }],
    ],
  },
  rate: {
    features: { limits: hourly },
    asks: [
      ...statuses({ '2001:db8::1': 200, '2001:db8::2': 200, '2001:db8::3': 429, '2001:db8:1::1': 200 }),
      ...statuses({ '::ffff:192.0.2.1': 200, '::ffff:192.0.2.2': 200, '::ffff:192.0.2.3': 200 }),
      ...[1, 2, 3].flatMap(() => statuses({ '192.0.2.9': 200 })),
    ],
  },
  'rate-of-another-object': { features: { limits: hourly }, asks: statuses({ '2001:db8::1': 200 }) },
  basic: {
    features: { basicAuth },
    asks: [
      ['/', { status: 401, headers: { 'www-authenticate': 'Basic realm="The \\"shop\\""' } }],
      [as('nobody'), { status: 401 }],
      [as('md5', ''), { status: 401 }],
      [{ headers: { authorization: 'Basic =' } }, { status: 401 }],
      ...Object.keys(hashes).flatMap((name): Row['asks'] => [
        [as(name), { got: { authorization: undefined } }],
        [as(name, 'wrong'), { status: 401 }],
      ]),
    ],
  },
  'basic-without-users': {
    features: { basicAuth: { realm: '', users: [] } },
    asks: [[as('bcrypt'), { status: 401 }]],
  },
  'satisfy-any': {
    features: {
      ...auth({ copyHeaders: ['X-User'] }),
      basicAuth: { ...basicAuth, forward: true },
      allow: ['192.0.2.1'],
      satisfy: 'any',
    },
    asks: [
      [from('192.0.2.1', { 'x-user': 'forged' }), { got: { 'x-user': undefined } }],
      [steer('status=403'), { status: 401 }],
      [steer('status=403', as('des').headers), { got: as('des').headers }],
    ],
  },
  'rewritten-from-an-excepted-path': {
    features: {
      externalAuth: { to: { backend: backend('auth'), uri: '/?status=401' }, exceptPaths: ['/open'] },
      rules: [
        {
          when: [{ text: [{ from: 'path' }], equals: '/open/admin' }],
          action: { kind: 'rewrite', path: '/admin' },
        },
      ],
    },
    asks: [
      ['/open/x', {}],
      ['/open/admin', { status: 401 }],
    ],
  },
  'skipped-auth': {
    features: {
      externalAuth: { to: { backend: backend('auth'), uri: '/?status=401' } },
      rules: [
        { when: [{ text: [{ from: 'path' }], regex: '\\.css$' }], action: { kind: 'skipAuth' } },
        { when: [{ text: [{ from: 'uri' }], regex: '^/open/|\\.js$' }], action: { kind: 'skipAuth' } },
      ],
    },
    asks: [
      ...['/a.css', '/a%2Fb.css', '/open/a;b', '/%61.js'].map((path) => [path, {}] as const),
      ...[';', '%3B', '%00', '%3F', '%23', '%253B'].flatMap((sign) =>
        ['css', 'js'].map((end) => [`/admin${sign}.${end}`, { status: 401 }] as const),
      ),
    ],
  },
  'skipped-auth-after-rewrite': {
    features: {
      externalAuth: { to: { backend: backend('auth'), uri: '/?status=401' } },
      rules: [
        {
          when: [{ text: [{ from: 'path' }], regex: '^/en(/.*)' }],
          action: { kind: 'rewrite', path: [{ from: 'group', index: 1 }], next: true },
        },
        { when: [{ text: [{ from: 'path' }], regex: '^/(?!admin(/|$)|en/)' }], action: { kind: 'skipAuth' } },
      ],
    },
    asks: [
      ['/en/public;a=1', { url: '/public;a=1' }],
      ['/en/admin;x', { status: 401 }],
      ['/en/admin%2Fx', { status: 401 }],
    ],
  },
  'wildcard-without-callee': {
    features: auth({ to: { url: ['http://', { from: 'host' }, '/'] } }),
    route: { host: { kind: 'one-label', parent: 'wide.test' } },
    asks: [],
    warning: 'no route for the same hosts',
  },
  'slow-hash': {
    features: {
      basicAuth: { realm: '', users: [{ name: 'a', hash: hashes.bcrypt.replace('$05$', '$10$') }] },
    },
    asks: [],
  },
  'long-question': {
    features: auth(),
    asks: [[{ path: `/?${'a'.repeat(8000)}`, headers: { cookie: 'a'.repeat(12_000) } }, { status: 431 }]],
  },
  external: {
    features: auth({
      copyHeaders: ['X-User', 'X-Group-*'],
      renameHeaders: [{ from: 'X-User', to: 'X-Name' }],
      cookies: 'success',
      exceptPaths: ['/open'],
    }),
    asks: [
      [
        steer('h.x-user=jane&h.x-other=1&h.set-cookie=a=1', {
          'x-user': 'forged',
          x_user: 'forged',
          'x-group-a': 'forged',
        }),
        {
          got: {
            'x-user': 'jane',
            'x-name': 'jane',
            x_user: undefined,
            'x-group-a': undefined,
            'x-other': undefined,
          },
          headers: { 'set-cookie': ['a=1'] },
        },
      ],
      [steer('bytes=1000000'), {}],
      [steer('status=204'), {}],
      [
        steer('status=401&h.www-authenticate=Bearer'),
        { status: 401, headers: { 'www-authenticate': 'Bearer' } },
      ],
      [steer('status=403', { 'x-haptic-backend': '_404' }), { status: 403 }],
      [steer('status=302'), { status: 500 }],
      [{ ...steer('status=403'), path: '/open/a' }, {}],
      [{ ...steer('status=403'), path: '/opener' }, { status: 403 }],
      [{ ...steer('status=403'), path: '/open/../a' }, { status: 403 }],
    ],
  },
  'sign-in': {
    features: auth({ signIn: ['/login?rd=', { from: 'uri', escape: true }] }),
    asks: [[steer('status=401'), { status: 302, headers: { location: '/login?rd=%2F' } }]],
  },
  'own-refusal': {
    features: auth({
      to: { backend: backend('auth') },
      method: '*',
      sendHeaders: ['X-A'],
      refusalHeaders: ['*'],
      maxBody: 4,
    }),
    asks: [
      [
        { method: 'PUT', path: '/?status=402&h.x-why=1', body: 'text', headers: { 'x-a': '1', 'x-b': '2' } },
        {
          status: 402,
          server: 'auth',
          headers: { 'x-why': '1' },
          got: {
            'x-a': '1',
            'x-b': undefined,
            'content-length': '4',
            'x-original-method': 'PUT',
            'haptic-calls': expect.stringMatching(/^.{12}$/),
          },
        },
      ],
      [{ method: 'HEAD' }, {}],
      [{ method: 'PUT', body: 'texts' }, { status: 413 }],
    ],
  },
  cached: {
    features: auth({ cache: { key: [{ from: 'cookie', name: 'id' }], durations: { 200: 60_000 } } }),
    asks: [
      [steer('', { cookie: 'id=1' }), {}],
      [steer('status=403', { cookie: 'id=1' }), {}],
      [steer('status=403', { cookie: 'id=2' }), { status: 403 }],
    ],
  },
  'by-name': {
    features: auth({ to: { url: ['http://', { from: 'host' }, `:${authPort}`] } }),
    asks: [['/', {}]],
  },
  'by-address': {
    features: auth({ to: { url: `http://127.0.0.1:${authPort}?status=403` } }),
    asks: [['/', { status: 403 }]],
  },
  firewall: {
    features: { waf: 'deny' },
    asks: [
      ['/', {}],
      ['/?attack', { status: 403 }],
      [{ method: 'POST', body: 'x'.repeat(100_000) }, {}],
      [{ method: 'POST', body: 'attack'.padEnd(100_000) }, { status: 403 }],
      [
        {
          method: 'POST',
          body: 'attack',
          headers: { 'content-type': 'application/grpc', expect: '100-continue' },
        },
        { status: 403 },
      ],
      ['/?crash', { status: 503 }],
    ],
  },
  'firewall-application': {
    features: { waf: 'deny', wafApplication: 'attack' },
    asks: [['/', { status: 403 }]],
  },
  'firewall-with-page': {
    features: { waf: 'deny', errorPages: { 403: { body: 'blocked' } } },
    asks: [
      ['/?attack', { status: 403, body: 'blocked' }],
      ['/', {}],
    ],
  },
  'detecting-firewall': { features: { waf: 'detect' }, asks: [['/?attack', {}]] },
  'missing-service': {
    features: auth({ to: { url: 'http://gone.shop.svc/' } }),
    asks: [['/', { status: 503 }]],
    warning: 'no Service shop/gone',
  },
  'other-namespace': {
    features: auth(),
    route: {
      origin: {
        object: { apiVersion: 'v1', kind: 'Route', namespace: 'other', name: 'other-namespace' },
        rule: 0,
        index: 0,
      },
    },
    asks: [['/', { status: 503 }]],
    warning: 'settings.features.otherNamespaces',
  },
  'closed-fallback': {
    features: { basicAuth, fallback: backend('app') },
    route: to('gone'),
    asks: [
      ['/', { status: 401 }],
      [as('sha'), {}],
    ],
  },
  snippet: {
    route: to('app', { snippet: 'http-request return status 200' }),
    asks: [['/', { status: 503 }]],
    warning: 'settings.features.snippets',
  },
};

forEachVersion((haproxy) => {
  let site: FeatureSite;
  let lookups = 0;
  beforeAll(async () => {
    const routes = [
      ...routesOf(rows),
      route('concurrent', { limits: { concurrent: 2, status: 503 } }),
      route('refill', {
        limits: {
          rates: [
            { requests: 1000, period: 1000, burst: 100 },
            { requests: 2, period: 1000, burst: 0 },
          ],
        },
      }),
      route('guessed', { basicAuth }),
    ];
    const resolvers = `resolvers system\n    nameserver test 127.0.0.1:${await dnsServer(() => (lookups++, '127.0.0.1'))}\n`;
    // Caches belong to a thread.
    const templateSnippets = {
      'section-resolvers': { template: `{% section "dns" %}\n${resolvers}{% endsection %}\n` },
      'global-test': { template: 'nbthread 1\n' },
    };
    const options = siteOptions(routes, { app: [await echoPort('app')], auth: [authPort] });
    site = await featureSite(
      haproxy,
      { ...options, config: { templateSnippets } },
      {
        externalNames: true,
        features: { otherNamespaces: false, waf: { agent: `127.0.0.1:${await wafAgent()}` } },
      },
    );
  });
  const statusOf = async (name: string, question = {}): Promise<number> =>
    (await site.ask(name, question)).status;

  testRows(rows, () => site);

  test("the call of a wildcard to the request's host asks no DNS server", async () => {
    const before = lookups;
    expect([await statusOf('a.wide'), lookups]).toEqual([503, before]);
  });

  test('requests in progress are limited', async () => {
    const answers = await Promise.all(
      [1, 2, 3, 4].map(() => statusOf('concurrent', { path: '/?sleep=700' })),
    );
    expect(answers.sort((a, b) => a - b)).toEqual([200, 200, 503, 503]);
    await expect.poll(() => statusOf('concurrent')).toBe(200);
  });

  test('a bucket empties although refused requests go on', async () => {
    await expect.poll(() => statusOf('refill')).toBe(429);
    await expect.poll(() => statusOf('refill'), { timeout: 5000 }).toBe(200);
  });

  test('slow checks of one namespace leave pauses for other requests', async () => {
    const start = performance.now();
    const statuses = await Promise.all(
      ['1', '2', '3', '4'].map((guess) => statusOf('slow-hash', as('a', guess))),
    );
    expect(statuses).toEqual([401, 401, 401, 401]);
    // A hash of cost 10 counts as 61 ms, and so does each of the three pauses.
    expect(performance.now() - start).toBeGreaterThan(330);
  });

  test.runIf(haproxy.minor === '3.4')('wrong passwords use up the time of their object only', async () => {
    expect(await statusOf('guessed', as('sha512'))).toBe(200);
    await expect
      .poll(() => statusOf('guessed', as('sha512', 'wrong')), { interval: 0, timeout: 25_000 })
      .toBe(429);
    expect([await statusOf('guessed', as('sha512')), await statusOf('basic', as('md5', 'wrong'))]).toEqual([
      200, 401,
    ]);
  });
});
