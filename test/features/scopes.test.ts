import { anyHost, type Features, type Listener, type Route } from '@haptic/routing';
import { beforeAll, describe, expect, test } from 'vitest';
import { forEachVersion } from '../haproxy/versions.ts';
import { render } from '../support/proxy.ts';
import { from, routesOf, set, testRows, type Rows } from './row.ts';
import { backend, echoPort, featureSite, route, siteOptions, to, type FeatureSite } from './site.ts';

const BANNED = '10.6.6.6';
const agent = (name: string) => [{ text: [{ from: 'header', name: 'user-agent' }], equals: name }] as const;
const refuses = (name: string, status: number) =>
  ({ when: agent(name), action: { kind: 'respond', status } }) as const;
const as = (name: string) => ({ headers: { 'user-agent': name } });
const rate = (burst: number) => ({ rates: [{ requests: 1, period: 3_600_000, burst }] });
const password = { realm: 'r', users: [{ name: 'jane', hash: '{PLAIN}secret' }] };

const enforced: Features = {
  deny: [BANNED],
  rules: [refuses('bad-bot', 403)],
  requestHeaders: [set('x-platform', 'edge'), { kind: 'remove', name: 'x-internal' }],
  responseHeaders: [set('x-frame-options', 'DENY')],
  errorPages: { 403: { body: 'ask the platform team' } },
  maxBody: { bytes: 100 },
};
const defaults: Features = { rules: [refuses('old-bot', 410)], cors: { origins: ['https://default.test'] } };

const within = (scope: Listener['scope'] & object, portKey = 'i80'): Partial<Route> => ({
  listener: { portKey, host: anyHost, fallThrough: 'namespace', scope },
});
const refused = { status: 403, body: 'ask the platform team', headers: { 'x-frame-options': 'DENY' } };
const edited = {
  got: { 'x-platform': 'edge', 'x-internal': undefined },
  headers: { 'x-frame-options': 'DENY' },
};
const origin = (name: string) => ({ headers: { origin: `https://${name}.test` } });
const allows = (name: string | undefined) => ({
  headers: { 'access-control-allow-origin': name && `https://${name}.test` },
});

/** Whatever a route sets, the enforced features hold. */
const attempts: Readonly<Record<string, Features>> = {
  nothing: {},
  'own-lists': { deny: ['10.1.1.1'], allow: ['0.0.0.0/0'] },
  'satisfy-any': { satisfy: 'any', allow: ['0.0.0.0/0'], basicAuth: password },
  'own-address': { sourceHeader: 'x-client' },
  'own-headers': {
    requestHeaders: [set('x-platform', 'own'), set('x-internal', 'own')],
    responseHeaders: [{ kind: 'remove', name: 'x-frame-options' }],
  },
  'own-rules': {
    rules: [
      {
        when: [],
        action: {
          kind: 'headers',
          request: [set('x-platform', 'own')],
          response: [set('x-frame-options', 'own')],
        },
      },
      { when: [], action: { kind: 'rewrite', path: '/own', last: true } },
    ],
  },
  'own-pages': {
    errorPages: { 403: { body: 'own' } },
    errorService: { backend: backend('errors'), statuses: [403] },
  },
  'own-size': { maxBody: { bytes: 0 } },
};

const rows: Rows = {
  ...Object.fromEntries(
    Object.entries(attempts).map(([name, features]): [string, Rows[string]] => [
      name,
      {
        features,
        asks: [
          [{ headers: { 'x-internal': 'client' } }, edited],
          [from(BANNED, { 'x-client': '10.2.2.2' }), refused],
          [as('bad-bot'), refused],
          [{ method: 'POST', body: 'x'.repeat(101) }, { status: 413 }],
        ],
      },
    ]),
  ),
  'own-guards-hold-too': {
    features: { deny: ['10.1.1.1'], maxBody: { bytes: 10 } },
    asks: [
      [from('10.1.1.1'), refused],
      [{ method: 'POST', body: 'x'.repeat(11) }, { status: 413 }],
    ],
  },
  'features-of-a-target': {
    route: {
      targets: [
        { ...to('app').targets[0]!, features: { deny: [], requestHeaders: [set('x-platform', 'own')] } },
      ],
    },
    asks: [
      ['/', edited],
      [from(BANNED), refused],
    ],
  },
  'a-redirect': {
    route: {
      targets: [{ to: { kind: 'redirect', redirect: { code: 302, host: 'other.test' } }, weight: 1 }],
    },
    asks: [
      ['/', { status: 302, headers: edited.headers }],
      [as('bad-bot'), refused],
    ],
  },
  'defaults-hold': {
    asks: [
      [as('old-bot'), { status: 410 }],
      [origin('default'), allows('default')],
    ],
  },
  'defaults-are-replaced-but-not-rules': {
    features: {
      rules: [refuses('old-bot', 404), refuses('own-bot', 404)],
      cors: { origins: ['https://own.test'] },
    },
    asks: [
      [as('old-bot'), { status: 410 }],
      [as('own-bot'), { status: 404 }],
      [origin('default'), allows(undefined)],
      [origin('own'), allows('own')],
    ],
  },
  'a-listener': {
    features: { responseHeaders: [set('x-zone', 'own')] },
    route: within({
      enforced: {
        basicAuth: password,
        responseHeaders: [set('x-zone', 'listener'), set('x-frame-options', 'listener')],
      },
      defaults: { cors: { origins: ['https://listener.test'] } },
    }),
    asks: [
      ['/', { status: 401, headers: { 'x-zone': 'listener', 'x-frame-options': 'DENY' } }],
      [
        { headers: { authorization: `Basic ${btoa('jane:secret')}`, origin: 'https://listener.test' } },
        allows('listener'),
      ],
    ],
  },
  'an-invalid-listener': {
    route: within({ enforced: { allow: ['nonsense'] } }),
    asks: [['/', { status: 503 }]],
  },
  'an-enforced-rate': {
    features: { limits: rate(50), sourceHeader: 'x-client' },
    route: within({ enforced: { limits: { ...rate(1), status: 509 } } }),
    asks: [1, 2, 3].map((at) => [
      { headers: { 'x-client': `10.0.0.${at}` } },
      { status: at < 3 ? 200 : 509 },
    ]),
  },
  'an-own-rate-besides': {
    features: { limits: rate(0) },
    route: within({ enforced: { limits: { ...rate(50), status: 509 } } }),
    asks: [
      ['/', {}],
      ['/', { status: 429 }],
    ],
  },
  'an-error-service-stays-behind-guards': {
    features: {
      rules: [refuses('visitor', 404)],
      errorService: { backend: backend('errors'), statuses: [404] },
    },
    asks: [
      [as('visitor'), { status: 404, body: 'error 404\n' }],
      ['/?status=404', { status: 404, server: 'errors' }],
    ],
  },
};

forEachVersion((haproxy) => {
  let site: FeatureSite;
  beforeAll(async () => {
    const routes = routesOf(rows);
    const options = siteOptions(routes, { app: [await echoPort('app')], errors: [await echoPort('errors')] });
    site = await featureSite(haproxy, options, { features: { enforced, defaults } });
  });
  testRows(rows, () => site);
});

describe('the settings', () => {
  const rendered = async (features: object, config: object = {}, routes = [route('app', {})]) =>
    render(
      { ...siteOptions(routes, { app: [8080] }), config: { ...config, settings: { features } } },
      { listeners: { i80: { bind: ':80' } }, version: '3.4.0', dir: '/etc/haproxy' },
    );

  test.each([
    [{ enforced: { alow: [] } }, /settings\.features\.enforced.*no feature "alow".*"allow"/],
    [{ defaults: { allow: ['office'] } }, /settings\.features\.defaults.*allow\.0: expected an address/],
    [{ enforced: ['allow'] }, /expected features by name/],
  ])('%j refuse the configuration', async (features, message) => {
    await expect(rendered(features)).rejects.toThrow(message);
  });

  test('refuse the configuration if a replaced file cannot run enforced features', async () => {
    const files = { 'features-http.lua': { template: '-- an old copy\n' } };
    await expect(rendered({ enforced }, { files })).rejects.toThrow(
      'the replaced "features-http.lua" cannot run',
    );
  });

  test('change only maps', async () => {
    const [without, within] = [
      await rendered({}),
      await rendered({ enforced: { ...enforced, limits: rate(5) }, defaults }),
    ];
    const [before, after] = [without, within].map(({ files }) =>
      Buffer.from(files.read('haproxy.cfg')).toString(),
    );
    expect(after).toBe(before);
  });
});
