import { readAnnotations } from '@haptic/ingress';
import { describe, expect, test } from 'vitest';
import { examples } from './examples.ts';
import { ingress, nginx, own, read, service, tables, tablesWith, type Annotations } from './fixtures.ts';

const withSettings = (annotations: object) => tablesWith({ settings: { annotations } });

test.each<Annotations>([
  own({ 'api-key-secret': 'gone', 'api-key-header': 'X-Key' }),
  own({ 'api-key-secret': 'gone' }),
  own({ 'jwt-secret': 'gone', 'jwt-audience': 'shop' }),
  own({ 'oidc-secret': 'gone', 'oidc-issuer': 'https://login.test' }),
  own({ 'auth-secret': 'gone', 'auth-realm': 'Staff' }),
  own({ 'backend-tls': 'true', 'backend-tls-ca-secret': 'gone', 'backend-tls-verify-host': 'a.test' }),
  nginx({ 'auth-type': 'basic', 'auth-secret': 'gone' }),
])('a Secret that comes after its Ingress makes no annotation invalid: %o', (annotations) => {
  const { outcomes, closed } = read(annotations);
  expect(new Set(outcomes.filter(({ closes }) => closes).map(({ kind }) => kind))).toEqual(
    new Set(['missing']),
  );
  expect(closed).toBeTruthy();
});

test.each<[Annotations, string, RegExp, boolean]>([
  [own({ 'timeout-server': '30' }), 'invalid', /such as 500ms, 30s/, false],
  [own({ 'allow-list': '' }), 'invalid', /empty/, true],
  [own({ 'allow-list': ',' }), 'invalid', /10.0.0.0\/8/, true],
  [own({ 'allow-list': '10.0.0.0/33' }), 'invalid', /10.0.0.0\/8/, true],
  [own({ alowlist: '10.0.0.1' }), 'unknown', /did you mean "allow-list"/, true],
  [own({ 'timeout-sever': '1s' }), 'unknown', /did you mean "timeout-server"/, false],
  [own({ 'client-subject': 'CN=a' }), 'inactive', /needs .*client-ca-secret/, true],
  [own({ 'auth-secret': 'gone' }), 'missing', /no Secret shop\/gone/, true],
  [own({ 'auth-secret': 'pair' }), 'missing', /no users/, true],
  [own({ 'auth-secret': 'other/users' }), 'invalid', /crossNamespace/, true],
  [own({ 'client-ca-secret': 'users' }), 'missing', /no "ca.crt"/, true],
  [own({ redirect: 'https://$hots/' }), 'invalid', /did you mean "host"/, false],
  [own({ 'allow-list': '10.0.0.1', 'ssl-passthrough': 'true' }), 'unsupported', /encrypted/, true],
  [nginx({ 'auth-type': 'basic' }), 'invalid', /required with/, true],
  [nginx({ 'auth-type': 'digest' }), 'unsupported', /digest/, true],
  [nginx({ 'auth-secret': 'users' }), 'inactive', /needs .*auth-type/, false],
  [nginx({ 'whitelist-source-range': '' }), 'inactive', /empty/, false],
  [nginx({ 'modsecurity-snippet': 'SecRule ARGS x deny' }), 'unsupported', /agent/, true],
  [{ 'ingress.kubernetes.io/allow-list': '10.0.0.1' }, 'unknown', /another dialect/, true],
  [nginx({ 'enable-modsecurity': 'false' }), 'differs', /Coraza/, false],
  [{ 'haproxy.org/request-set-header': 'X-A %[env(HOME)]' }, 'unsupported', /hdr\(NAME\)/, false],
])('%o is %s', (annotations, kind, message, closed) => {
  const reading = read(annotations);
  expect({ ...reading.outcomes[0], closed: reading.closed }).toMatchObject({
    kind,
    message: expect.stringMatching(message),
    closed,
  });
});

test.each(
  `allowlist-source-range denylist-source-range sso-auth oauth jwt-resource-metadata-path hmac-secret auth-tls-secret
  auth-tls-match-subject allowed-consumer-groups allowed-methods require-headers require-content-type request-schema-configmap fixed-response
  mock-response waf-policy rate-limit-rps rate-limit-connections backend-verify config-backend
  max-request-body-size auth-headers-request`.split(/\s+/),
)('the protection %s of the Go project closes the route', (name) => {
  const { closed, outcomes } = read(own({ [name]: 'true' }));
  expect([closed, outcomes[0]!.message]).toEqual([true, expect.stringContaining('Go project')]);
  const advised = /see "(.+)"/.exec(outcomes[0]!.message)?.[1] ?? 'allow-list';
  expect(tables.rows.has(`haproxy-haptic.org/${advised}`)).toBe(true);
});

test.each([
  ['fixed-response', 'false', false],
  ['mock-response', 'false', true],
  ['mock-response', ' ', false],
  ['hmac-secret', 'off', true],
  ['max-request-body-size', '0', false],
  ['backend-protocol', 'h2-ssl', true],
  ['backend-protocol', 'https', true],
  ['backend-protocol', 'h2', false],
  ['load-balance', 'leastconn', false],
  ['cache-enable', 'true', false],
])('%s: %j of the Go project closes the route: %s', (name, value, closed) => {
  expect(read(own({ [name]: value })).closed).toBe(closed);
});

test('a wrong annotation leaves the others in effect', () => {
  const { model } = read(nginx({ 'proxy-body-size': 'unlimited', 'proxy-read-timeout': '5' }));
  expect(model.route).toMatchObject({ maxBody: { bytes: 1024 * 1024 }, timeouts: { server: 5000 } });
});

test('checks go to other addresses than the pods only with externalNames', () => {
  const annotations = own({
    'health-check-address': '127.0.0.2',
    'agent-check-address': '127.0.0.2',
    'agent-check-port': '81',
  });
  const { model, outcomes } = read(annotations, {}, tablesWith({ settings: { externalNames: false } }));
  expect(model.backend).toEqual({ agentCheck: { port: 81 } });
  expect(outcomes.filter(({ message }) => message.includes('externalNames'))).toHaveLength(2);
});

test('no annotation looks at an object of another namespace, whose presence its answer could show', () => {
  const asked = new Set<string>();
  const references = tables.rows.values().filter(({ content }) => content.type.endsWith('-ref'));
  for (const { name } of references) {
    const { given, inert } = examples.find((one) => name in one.given || name in one.inert!) ?? {};
    const annotations = { ...inert, ...given, [name]: 'other/object' };
    readAnnotations(tables, {
      ingress: ingress('web', annotations),
      service: service('app', annotations),
      find: (_, namespace) => void asked.add(namespace),
    });
  }
  expect([...asked]).toEqual(['shop']);
});

test.each([
  [{}, true],
  [nginx({ 'auth-url': 'http://other.sso.svc/' }), undefined],
  [own({ 'auth-url': 'http://other.sso.svc/' }), undefined],
])("only the URL of the defaults is the operator's own: %o", (annotations, byOperator) => {
  const defaults = own({ 'auth-url': 'http://login.sso.svc/' });
  const { model } = read(
    { ...annotations, ...own({ mirror: 'http://login.sso.svc/' }) },
    {},
    withSettings({ defaults }),
  );
  expect(model.route?.externalAuth?.to.byOperator).toBe(byOperator);
  expect(model.route?.mirrors?.[0]?.to.byOperator).toBeUndefined();
});

describe('precedence', () => {
  const tech = (text: string): Annotations => ({ 'haproxy.org/timeout-server': text });
  test.each<[string, Annotations, Annotations]>([
    ['HAPTIC over another controller', { ...tech('1s'), ...own({ 'timeout-server': '2s' }) }, {}],
    ['the Service over the Ingress', tech('1s'), tech('2s')],
    ['the first prefix over others', { ...tech('2s'), 'haproxy.com/timeout-server': '1s' }, {}],
    ['a value over a default', { ...tech('2s'), ...nginx({ 'use-regex': 'true' }) }, {}],
  ])('%s', (_, annotations, ofService) => {
    expect(read(annotations, ofService).model.route?.timeouts?.server).toBe(2000);
  });

  test.each([
    ['haproxy-ingress', 'users'],
    ['haproxytech', 'user-keys'],
  ])('the class gives the shared prefix to %s', (name, secret) => {
    const annotations = {
      ...(name === 'haproxytech' && { 'ingress.kubernetes.io/auth-type': 'basic-auth' }),
      'ingress.kubernetes.io/auth-secret': secret,
    };
    const reading = read(annotations, {}, withSettings({ dialects: { [name]: { classes: ['haptic'] } } }));
    expect([reading.dialect, reading.model.route?.basicAuth?.users[0]?.name]).toEqual([name, 'jane']);
  });
});

describe('an operator', () => {
  test('sets and removes defaults', () => {
    const url = 'http://app.shop.svc/';
    const tables = withSettings({
      assume: 'ingress-nginx',
      defaults: nginx({ 'auth-url': url, 'proxy-body-size': '' }),
    });
    const { externalAuth, maxBody } = read({}, {}, tables).model.route!;
    expect([externalAuth?.to, maxBody]).toEqual([{ url, byOperator: true }, undefined]);
    const exempt = read(nginx({ 'enable-global-auth': 'false' }), {}, tables);
    expect([exempt.closed, exempt.model.route?.externalAuth]).toEqual([false, undefined]);
  });

  test('allows other namespaces', () => {
    expect(
      read(own({ 'auth-secret': 'shop/users' }), {}, withSettings({ crossNamespace: true }), 'other').closed,
    ).toBe(false);
  });

  const declare = (fields: object) =>
    tablesWith({ annotations: { 'example.org/wait': { type: 'int', doc: 'Waits.', ...fields } } });

  test('adds a spelling with one line', () => {
    const tables = declare({ max: 600, means: { 'timeout-server': '$(value)s' } });
    expect(read({ 'example.org/wait': '9' }, {}, tables).model).toEqual({
      route: { timeouts: { server: 9000 } },
    });
    expect(read({ 'example.org/wait': '601' }, {}, tables).outcomes[0]?.message).toContain('at most 600');
  });

  test.each([
    [{ means: { 'timeout-sever': '1s' } }, 'did you mean "timeout-server"'],
    [{ needs: ['nothing'] }, 'there is no annotation'],
    [{ syntax: 'constructor' }, 'there is no syntax'],
    [{ pattern: '(' }, 'pattern or default'],
    [{ means: { retries: '$(value)' }, default: 'many' }, 'a whole number'],
    [{ feature: 'route.bandwidth' }, 'others use "means"'],
  ])('is told of the mistake in %o', (fields, message) => {
    expect(() => declare(fields)).toThrow(message);
  });
});

describe('a value that an earlier Ingress had too', () => {
  test('follows its own siblings', () => {
    const burstWith = (multiplier: string) =>
      read(nginx({ 'limit-rps': '10', 'limit-burst-multiplier': multiplier })).model.route?.limits?.rates?.[0]
        ?.burst;
    expect(['2', '3', '2'].map(burstWith)).toEqual([20, 30, 20]);
  });

  test('names a Secret of its own namespace', () => {
    const isClosedIn = (namespace: string) =>
      read(own({ 'auth-secret': 'users' }), {}, undefined, namespace).closed;
    expect(['shop', 'other', 'shop'].map(isClosedIn)).toEqual([false, true, false]);
  });

  test('gets no field of that Ingress', () => {
    const declaration = { type: 'host', doc: 'The host.', feature: 'route.externalAuth.to.host' };
    const tables = tablesWith({ annotations: { 'haproxy-haptic.org/auth-url-host': declaration } });
    const url = 'http://127.0.0.1/check';
    const calleeWith = (more: Annotations) =>
      read(own({ 'auth-url': url, ...more }), {}, tables).model.route?.externalAuth?.to;
    expect([calleeWith({ 'auth-url-host': 'a.test' }), calleeWith({})]).toEqual([
      { url, host: 'a.test' },
      { url },
    ]);
  });
});

test.each([{ 'global-rate-limit': '0', 'global-rate-limit-window': '1m' }, { 'global-rate-limit': '9' }])(
  'the key and the exceptions of %j, which is off, leave limit-rps alone',
  (off) => {
    const rest = {
      'global-rate-limit-key': '$http_x_client',
      'global-rate-limit-ignored-cidrs': '10.0.0.0/8',
    };
    expect(read(nginx({ 'limit-rps': '5', ...off, ...rest })).model.route?.limits).toEqual({
      rates: [{ requests: 5, period: 1000, burst: 25 }],
      status: 503,
    });
  },
);
