import { once } from 'node:events';
import { createServer as http2Server } from 'node:http2';
import { createServer } from 'node:https';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { status as grpc } from '@grpc/grpc-js';
import type { KubeObject } from '@haptic/core/contract';
import { beforeAll, expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { ask, echo, echoPort, listening, type Question, type Seen } from '../features/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { until } from '../haproxy/until.ts';
import { forNewestAnd } from '../haproxy/versions.ts';
import { grpcClient, grpcServer } from '../routing/grpc-echo.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { backend, core, gateway, object, route, to } from '../support/gateway-objects.ts';
import { ingress } from '../support/objects.ts';
import { serveFolder } from './folder.ts';

const authority = await CertificateAuthority.create('authority');
const pair = await authority.issue({ commonName: 'own', names: ['*.a.test', 'pod.test'] });
const secret = tlsSecret('default', 'own', pair);
const ticketKeys = [1, 2, 3].map((fill) => `${Buffer.alloc(80, fill).toString('base64')}\n`).join('');
const log: Seen[] = [];
const pods = {
  web: await echoPort('web'),
  auth: await echoPort('auth', log),
  secure: await listening(createServer(pair, echo('secure', log))),
  passed: await listening(createServer(pair, echo('passed'))),
  grpc: await grpcServer(),
  silent: await listening(http2Server(() => {})),
  down: await freePort(),
};

const site = (name: string, rules: readonly object[] = [to('web')], kind = 'HTTPRoute') =>
  route(name, rules, { hostnames: [`${name}.test`] }, kind);
const at = (value: string, more: object = {}) => ({ matches: [{ path: { value } }], ...to('web'), ...more });
const policy = (name: string, kind: string, spec: object, sectionName?: string) =>
  object('HAProxyRoutePolicy', `${name}-${sectionName ?? 'all'}`, {
    targetRefs: [{ kind, name, sectionName }],
    ...spec,
  });
const filter = (type: string, value: object) => ({
  type,
  [type.replace(/^[A-Z]+(?=[A-Z][a-z]|$)|^./, (start) => start.toLowerCase())]: value,
});
const asking = (name: string, http = {}) =>
  filter('ExternalAuth', { protocol: 'HTTP', backendRef: { name, port: 80 }, http });
const redirect = filter('RequestRedirect', { hostname: 'there.test' });
const marking = filter('ResponseHeaderModifier', { set: [{ name: 'x-mark', value: '1' }] });
const cors = filter('CORS', { allowOrigins: ['https://*.a.test'] });
const rewrite = (replacePrefixMatch: string) =>
  filter('URLRewrite', { path: { type: 'ReplacePrefixMatch', replacePrefixMatch } });
const adding = (value: string) => filter('RequestHeaderModifier', { add: [{ name: 'x-added', value }] });
const share = (...filters: readonly object[]) => ({ backendRefs: [{ name: 'web', port: 80, filters }] });
const ca = [{ group: '', kind: 'ConfigMap', name: 'ca' }];
const origin = { origin: 'https://x.y.a.test' };

/** A rule, a request, and what the answer has. */
const RULES: Readonly<Record<string, readonly [rule: object, Question, object]>> = {
  'redirect-headers': [{ filters: [redirect, marking] }, {}, { status: 302, headers: { 'x-mark': '1' } }],
  'redirect-cors': [
    { filters: [redirect, cors] },
    { headers: origin },
    { status: 302, headers: { 'access-control-allow-origin': origin.origin } },
  ],
  'redirect-auth': [{ filters: [asking('auth'), redirect] }, { path: '/?status=401' }, { status: 401 }],
  'share-redirect-auth': [
    { filters: [asking('auth')], ...share(redirect) },
    { path: '/?status=401' },
    { status: 401 },
  ],
  'preflight-auth': [
    { filters: [cors, asking('down')], ...to('web') },
    { method: 'OPTIONS', headers: { ...origin, 'access-control-request-method': 'GET' } },
    { status: 204 },
  ],
  'auth-down': [{ filters: [asking('down')], ...to('web') }, {}, { status: 503 }],
  'auth-tls': [{ filters: [asking('secure')], ...to('web') }, {}, { status: 200 }],
  'auth-forged': [
    { filters: [asking('auth', { allowedResponseHeaders: ['x-user'] })], ...to('web') },
    { headers: { 'x-user': 'root' } },
    { body: expect.not.stringContaining('root'), status: 200 },
  ],
  'both-add': [
    { filters: [adding('rule')], ...share(adding('share')) },
    {},
    { seen: { headers: { 'x-added': 'rule, share' } } },
  ],
  'both-rewrite': [
    { ...at('/a'), filters: [rewrite('/rule')], ...share(rewrite('/share')) },
    { path: '/a/x' },
    { seen: { url: '/share/x' } },
  ],
  'host-and-path': [
    { ...at('/a'), filters: [filter('URLRewrite', { hostname: 'inner.test' })], ...share(rewrite('/share')) },
    { path: '/a/x?q=%20' },
    { seen: { url: '/share/x?q=%20', headers: { host: 'inner.test' } } },
  ],
  'retry-deadline': [
    { ...to('web'), timeouts: { request: '500ms' }, retry: { attempts: 9, codes: [503] } },
    { path: '/?status=503&sleep=200' },
    { status: 504 },
  ],
  'backoff-rewrite': [
    { ...at('/a'), filters: [rewrite('/a/a'), adding('once')], retry: { codes: [503], backoff: '10ms' } },
    { path: '/a/x?status=503' },
    { seen: { url: '/a/a/x?status=503', headers: { 'x-added': 'once' } } },
  ],
  'backoff-session': [
    { ...to('web'), sessionPersistence: { cookie: { name: 's' } }, retry: { backoff: '10ms' } },
    {},
    { headers: { 'set-cookie': [expect.stringMatching(/^s=/)] } },
  ],
  'backoff-tls': [{ ...to('secure'), retry: { backoff: '10ms' } }, {}, { seen: { server: 'secure' } }],
  'backoff-address': [
    {
      ...to('web'),
      retry: { backoff: '10ms' },
      filters: [filter('RequestHeaderModifier', { remove: ['x-forwarded-for'] })],
    },
    {},
    { body: expect.not.stringContaining('"x-forwarded-for"'), status: 200 },
  ],
  'deadline-address': [
    {
      ...to('web'),
      retry: {},
      timeouts: { request: '9s' },
      filters: [filter('RequestHeaderModifier', { remove: ['x-forwarded-for'] })],
    },
    {},
    { body: expect.not.stringContaining('"x-forwarded-for"'), status: 200 },
  ],
  unlimited: [{ ...to('web'), timeouts: { request: '0s' } }, { path: '/?sleep=300' }, { status: 200 }],
  'weights-auth': [
    {
      filters: [asking('auth')],
      backendRefs: ['web', 'secure'].map((name) => ({ name, port: 80, filters: [adding(name)] })),
    },
    { path: '/?status=403' },
    { status: 403 },
  ],
};

/** The Service and policy of a GRPCRoute, and the status that its calls get. */
const CALLS: Readonly<Record<string, readonly [service: string, object, number]>> = {
  forbidden: ['grpc', { allow: [] }, grpc.PERMISSION_DENIED],
  password: ['grpc', { basicAuth: { secretName: 'users' } }, grpc.UNAUTHENTICATED],
  large: ['grpc', { maxBody: { bytes: 2 } }, grpc.RESOURCE_EXHAUSTED],
  late: ['silent', { timeouts: { server: '200ms' } }, grpc.DEADLINE_EXCEEDED],
  closed: ['grpc', { alow: [] }, grpc.UNAVAILABLE],
  unreachable: ['down', {}, grpc.UNAVAILABLE],
  missing: ['gone', {}, grpc.UNAVAILABLE],
};

const guarded = at('/admin', { filters: [asking('down')] });
const parentRefs = [{ name: 'main' }];
const mistake = (name: string, spec: object, kind = 'HTTPRoute') => [
  site(name),
  object(kind, `${name}-mistake`, spec),
];
const admin = (name: string, rule: object) =>
  mistake(name, { parentRefs, hostnames: [`${name}.test`], rules: [rule] });
const targeting = (name: string, spec: object) => mistake(name, { ...spec, allow: [] }, 'HAProxyRoutePolicy');

/** An open route, and an object with a mistake that should guard its path /admin. */
const MISTAKES: Readonly<Record<string, readonly KubeObject[]>> = {
  field: admin('field', { ...guarded, timeout: {} }),
  matches: admin('matches', { match: { path: '/admin' }, filter: guarded }),
  value: admin('value', { ...guarded, matches: [{ path: { type: 'Prefix', value: '/admin' } }] }),
  hostname: mistake('hostname', { parentRef: parentRefs[0], hostname: 'hostname.test', rules: [guarded] }),
  target: targeting('target', { targetRef: { kind: 'HTTPRoute', name: 'target' } }),
  kind: targeting('kind', { targetRefs: [{ group: 'gateway.k8s.io', kind: 'HttpRoute', name: 'kind' }] }),
  tls: [
    site('tls', [to('plain')]),
    object('BackendTLSPolicy', 'tls', {
      targetRefs: [{ group: '', kind: 'Service', name: 'plain' }],
      validations: {},
    }),
  ],
};

function objectsOn(ports: Readonly<Record<'http' | 'https' | 'tls', number>>): readonly KubeObject[] {
  const tls = { certificateRefs: [{ name: 'own' }] };
  const stream = (name: string, service: string) => [
    route(
      name,
      [to(service)],
      { parentRefs: [{ name: 'streams' }], hostnames: [`${name}.a.test`] },
      'TLSRoute',
    ),
    policy(name, 'TLSRoute', { deny: ['127.0.0.9'] }),
  ];
  return [
    gateway('main', [{ port: ports.http }], { allowedListeners: { namespaces: { from: 'Same' } } }),
    ...Object.entries(RULES).map(([name, [rule]]) => site(name, [rule])),
    policy('unlimited', 'HTTPRoute', { timeouts: { request: '100ms' } }),
    site('mirror', [
      { ...to('web'), filters: [filter('RequestMirror', { backendRef: { name: 'secure', port: 80 } })] },
    ]),
    route('ruleless', [], { hostnames: ['ruleless.test'], rules: undefined }),
    ...Object.entries(CALLS).flatMap(([name, [service, spec]]) => [
      site(name, [to(service)], 'GRPCRoute'),
      policy(name, 'GRPCRoute', spec),
    ]),
    site('limited', [to('grpc')], 'GRPCRoute'),
    policy('limited', 'GRPCRoute', { limits: { rates: [{ requests: 1, period: '1h' }] } }),
    ...Object.values(MISTAKES).flat(),
    ...mistake(
      'set',
      {
        parentRef: parentRefs[0],
        listeners: [
          { name: 'a', port: ports.http, protocol: 'HTTP', hostname: 'set.test', allowedRoute: {} },
        ],
      },
      'ListenerSet',
    ),
    gateway('checked', [{}, { port: ports.https, protocol: 'HTTPS', tls }], {
      tls: { frontend: { default: { validation: { caCertificateRefs: ca } } } },
    }),
    route('identity', [to('web')], { parentRefs: [{ name: 'checked' }], hostnames: ['identity.test'] }),
    ingress('old', { host: 'both-add.test', paths: { '/': 'web' } }),
    gateway('streams', [
      { port: ports.tls, protocol: 'TLS', hostname: 'passed.a.test', tls: { mode: 'Passthrough' } },
      { port: ports.tls, protocol: 'TLS', hostname: 'ended.a.test', tls },
    ]),
    policy('streams', 'Gateway', { enforce: true, allow: ['127.0.0.0/24'] }),
    ...stream('passed', 'passed'),
    ...stream('ended', 'web'),
    object('BackendTLSPolicy', 'secure', {
      targetRefs: [{ group: '', kind: 'Service', name: 'secure' }],
      validation: { hostname: 'pod.test', caCertificateRefs: ca },
    }),
    core('ConfigMap', 'ca', { 'ca.crt': authority.pair.cert }),
    core('Secret', 'users', { auth: btoa('ann:{PLAIN}open') }),
    { ...secret, data: { ...(secret['data'] as object), tickets: btoa(ticketKeys) } },
    ...Object.entries({ ...pods, plain: pods.web }).flatMap(([name, port]) => backend(name, port)),
  ];
}

forNewestAnd('3.0', ({ binary }) => {
  const ports = { http: 0, https: 0, tls: 0, shared: 0 };
  beforeAll(async () => {
    Object.assign(ports, { http: await freePort(), https: await freePort(), tls: await freePort() });
    ports.shared = (
      await serveFolder(binary, objectsOn(ports), { ssl: { sharedSecret: 'default/own' } })
    ).port;
  }, 120_000);

  test.each(Object.entries(RULES))(
    'filters and fields work together: %s',
    async (name, [, question, answer]) => {
      expect(await ask(ports.http, name, question)).toMatchObject(answer);
    },
  );

  test('an auth service gets the host, the method and no body', async () => {
    await ask(ports.http, 'auth-forged', {
      method: 'POST',
      path: '/sent',
      body: 'abc',
      headers: { authorization: 'a', cookie: 'b' },
    });
    const { method, headers } = log.find(({ url }) => url === '/sent')!;
    expect([method, headers.host, headers['content-length'], headers.authorization, headers.cookie]).toEqual([
      'POST',
      'auth-forged.test',
      '0',
      'a',
      undefined,
    ]);
  });

  test('a mirror follows its BackendTLSPolicy', async () => {
    log.length = 0;
    await ask(ports.http, 'mirror');
    await until(() => log.some(({ server }) => server === 'secure'));
  });

  test('an HTTPRoute without rules answers 500, as in a cluster', async () => {
    expect((await ask(ports.http, 'ruleless')).status).toBe(500);
  });

  const failure = (code: number) => ({ code, details: expect.stringMatching(/^[a-z ]+ \(HTTP \d+\)$/) });

  test.each([
    ...Object.entries(CALLS).map(([name, [, , code]]) => [name, code] as const),
    ['nobody', grpc.UNIMPLEMENTED] as const,
  ])('a call that HAPTIC answers has a status of gRPC: %s', async (name, code) => {
    await expect(grpcClient(ports.http, `${name}.test`).once('hello')).rejects.toMatchObject(failure(code));
  });

  test("a server's status stays, a limit is RESOURCE_EXHAUSTED, and other clients get a page", async () => {
    const client = grpcClient(ports.http, 'limited.test');
    await expect(client.once('fail')).rejects.toMatchObject({ code: grpc.NOT_FOUND, details: 'as asked' });
    await expect(client.once('a')).rejects.toMatchObject(failure(grpc.RESOURCE_EXHAUSTED));
    expect(await ask(ports.http, 'nobody')).toMatchObject({ status: 404, body: 'no route\n' });
  });

  test.each([...Object.keys(MISTAKES), 'set'])(
    'an object with a mistake keeps its requests from the open route: %s',
    async (name) => {
      expect([404, 500, 503]).toContain((await ask(ports.http, name, { path: '/admin' })).status);
      if (MISTAKES[name]?.[1]!.kind === 'HTTPRoute') expect((await ask(ports.http, name)).status).toBe(200);
    },
  );

  test('a client cannot claim an identity on the port of the Ingresses', async () => {
    const { seen } = await ask(ports.shared, 'identity', { headers: { 'ssl-client-verify': 'SUCCESS' } });
    expect(seen!.headers).not.toHaveProperty('ssl-client-verify');
  });

  async function overTls(name: string, localAddress: string, session?: Buffer) {
    const options = { host: '127.0.0.1', port: ports.tls, servername: `${name}.a.test`, localAddress };
    const socket = connect({ ...options, ca: authority.pair.cert, session });
    const sessions: Buffer[] = [];
    socket.on('session', (one) => sessions.push(one));
    try {
      await once(socket, 'secureConnect');
      const isResumed = socket.isSessionReused();
      socket.write('GET / HTTP/1.0\r\n\r\n');
      return {
        isResumed,
        isServed: (await text(socket)).startsWith('HTTP/1.1 200'),
        session: sessions.at(-1),
      };
    } catch {
      return { isServed: false };
    }
  }

  test.each(['passed', 'ended'])(
    'source lists hold for a TLSRoute, also with a session: %s',
    async (name) => {
      const { isServed, session } = await overTls(name, '127.0.0.2');
      expect(isServed).toBe(true);
      for (const address of ['127.0.0.9', '127.0.1.1'])
        for (const one of [undefined, session])
          expect((await overTls(name, address, one)).isServed).toBe(false);
    },
  );

  test('a TLS listener resumes sessions by tickets', async () => {
    const { session } = await overTls('ended', '127.0.0.2');
    expect(await overTls('ended', '127.0.0.2', session)).toMatchObject({ isResumed: true, isServed: true });
  });
});
