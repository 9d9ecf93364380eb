import { once } from 'node:events';
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2';
import { createServer } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { status as grpcStatus } from '@grpc/grpc-js';
import type { KubeObject } from '@haptic/core/contract';
import { beforeAll, expect, test } from 'vitest';
import { CertificateAuthority, type Subject } from '../cluster/certificates.ts';
import { ask, echoPort, listening, type Seen } from '../features/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { until } from '../haproxy/until.ts';
import { forNewestAnd } from '../haproxy/versions.ts';
import { grpcClient, grpcServer } from '../routing/grpc-echo.ts';
import { handshake, secureGet } from '../routing/tls-client.ts';
import { rsaPair, tlsSecret } from '../routing/tls-secrets.ts';
import { backend, core, gateway, object, route, to } from '../support/gateway-objects.ts';
import { ingress } from '../support/objects.ts';
import { serveFolder } from './folder.ts';

const authority = await CertificateAuthority.create('authority');
const issue = (commonName: string, ...names: readonly string[]) => authority.issue({ commonName, names });
const log: Seen[] = [];
const web = await echoPort('web', log);

const on = (name: string, rules: readonly object[], kind = 'HTTPRoute'): KubeObject =>
  route(name, rules, { hostnames: [`${name}.test`] }, kind);

function tlsPolicy(name: string, subjectAltNames: readonly string[] = []): KubeObject {
  const names = subjectAltNames.map((value) =>
    value.includes(':') ? { type: 'URI', uri: value } : { type: 'Hostname', hostname: value },
  );
  const caCertificateRefs = [{ group: '', kind: 'ConfigMap', name: 'ca' }];
  const validation = { hostname: 'api.svc.test', caCertificateRefs, subjectAltNames: names };
  return object('BackendTLSPolicy', name, { targetRefs: [{ group: '', kind: 'Service', name }], validation });
}

function withProtocol(name: string, port: number, appProtocol: string): readonly KubeObject[] {
  const [service, slice] = backend(name, port);
  return [
    { ...service!, spec: { ports: [{ name: 'http', port: 80, ...(appProtocol && { appProtocol }) }] } },
    slice!,
  ];
}

/** The certificate of a pod, the subjectAltNames of its policy, and the server name that it gets; null if it gets no request. */
const NAMES: readonly (readonly [Partial<Subject>, readonly string[], string | null])[] = [
  [{ names: ['*.svc.test'] }, ['api.svc.test'], 'api.svc.test'],
  [{ names: ['api.svc.test'] }, ['*.svc.test'], 'api.svc.test'],
  [{ names: ['api.svc.test'], uris: ['spiffe://a/web'] }, ['spiffe://a/web'], 'api.svc.test'],
  [{ uris: ['spiffe://a/web'] }, ['spiffe://a/web'], 'none'],
  [{ uris: ['spiffe://a/web'] }, ['api.svc.test', 'spiffe://a/web'], 'none'],
  [{ names: ['other.test'] }, ['other.test'], 'none'],
  [{ uris: ['spiffe://a/other'] }, ['spiffe://a/web'], null],
  [{ names: ['*.svc.test'] }, ['deep.api.svc.test'], null],
  [{ commonName: 'api.svc.test', names: ['other.test'] }, ['api.svc.test'], null],
];
const posts: number[] = [];
const namedPods = await Promise.all(
  NAMES.map(async ([subject, names], index) => {
    const server = createServer(
      await authority.issue({ commonName: 'pod', ...subject }),
      (request, response) => {
        if (request.method === 'POST') posts.push(index);
        response.end((request.socket as TLSSocket).servername || 'none');
      },
    );
    const name = `names-${index}`;
    return [on(name, [to(name)]), tlsPolicy(name, names), ...backend(name, await listening(server))];
  }),
);

const grpcPorts = { plain: await grpcServer(), tls: await grpcServer(await issue('pod', 'api.svc.test')) };
/** The kind of a route, the appProtocol of its Service, whether that has a policy, and what the pod speaks. */
const PROTOCOLS = [
  ['GRPCRoute', '', false, 'plain'],
  ['GRPCRoute', '', true, 'tls'],
  ['GRPCRoute', 'kubernetes.io/h2c', true, 'tls'],
  ['GRPCRoute', 'https', false, 'tls'],
  ['GRPCRoute', 'grpcs', false, 'tls'],
  ['GRPCRoute', 'grpcs', true, 'tls'],
  ['HTTPRoute', 'kubernetes.io/h2c', false, 'plain'],
  ['HTTPRoute', 'kubernetes.io/h2c', true, 'tls'],
  ['HTTPRoute', 'grpcs', false, 'tls'],
  ['HTTPRoute', 'grpcs', true, 'tls'],
] as const;
const protocolPods = PROTOCOLS.flatMap(([kind, appProtocol, hasPolicy, pod], index) => {
  const name = `protocol-${index}`;
  return [
    on(name, [to(name)], kind),
    ...(hasPolicy ? [tlsPolicy(name)] : []),
    ...withProtocol(name, grpcPorts[pod], appProtocol),
  ];
});

const copies: string[] = [];
const recorder = (name: string) =>
  listening(
    createHttp2Server((request, response) => {
      void text(request).then((body) => {
        if (name === 'copy') copies.push(`${request.url} ${String(request.headers['te'])} ${body.slice(5)}`);
        return response.writeHead(200, { 'x-pod': name }).end();
      });
    }),
  );
const PODS = ['both', 'service', 'method', 'rest', 'copy'];
const calling = (name: string, method: object) => ({ ...to(name), matches: [{ method }] });
const mirror = { type: 'RequestMirror', requestMirror: { backendRef: { name: 'copy', port: 80 } } };
const editing = (requestHeaderModifier: object) => ({
  ...to('web'),
  filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier }],
});

const common = [
  core('ConfigMap', 'ca', { 'ca.crt': authority.pair.cert }),
  tlsSecret('default', 'ec', await issue('ec', 'ec.shop.test')),
  tlsSecret('default', 'rsa', await rsaPair('rsa', ['rsa.shop.test'])),
  ...backend('web', web),
  ...backend('legacy', await echoPort('legacy')),
  ...backend('echo', grpcPorts.plain),
  ...withProtocol('sockets', grpcPorts.plain, 'kubernetes.io/ws'),
  ...(await Promise.all(PODS.map(async (name) => backend(name, await recorder(name))))).flat(),
  ...namedPods.flat(),
  ...protocolPods,
  on(
    'ranked',
    [
      to('rest'),
      calling('method', { method: 'List' }),
      calling('service', { service: 'shop.Admin' }),
      calling('both', { type: 'RegularExpression', service: 'shop\\..*', method: 'Del.*' }),
    ],
    'GRPCRoute',
  ),
  on('gone', [to('gone')], 'GRPCRoute'),
  on('empty', [{}], 'GRPCRoute'),
  on('sockets', [to('sockets')], 'GRPCRoute'),
  on('mirrored', [{ ...to('echo'), filters: [mirror] }], 'GRPCRoute'),
  on('removed', [editing({ remove: ['X-Forwarded-For'] })]),
  on('replaced', [
    editing({
      set: [
        { name: 'x-forwarded-for', value: 'first' },
        { name: 'X-Forwarded-For', value: 'second' },
      ],
    }),
  ]),
  on('retried', [{ ...to('web'), retry: { attempts: 2, codes: [503] } }]),
];

function objectsOn(ports: Readonly<Record<'http' | 'tls' | 'stream', number>>): readonly KubeObject[] {
  const tls = { certificateRefs: [{ name: 'ec' }, { name: 'rsa' }] };
  const within = (name: string, sectionName: string) => ({ parentRefs: [{ name, sectionName }] });
  return [
    ...common,
    gateway('main', [{ port: ports.http }]),
    gateway('secure', [
      { port: ports.tls, protocol: 'HTTPS', hostname: '*.shop.test', tls },
      { port: ports.tls, protocol: 'HTTPS', hostname: 'other.test', tls },
      { port: ports.tls, protocol: 'TLS', hostname: 'pass.test', tls: { mode: 'Passthrough' } },
      { port: ports.stream, protocol: 'TLS', tls },
    ]),
    route('patient', [{ ...to('web'), timeouts: { request: '99999h' } }], within('secure', 'l0')),
    route('decrypted', [to('web')], within('secure', 'l3'), 'TCPRoute'),
    gateway('shared', [
      { hostname: '*.shop.test' },
      { hostname: 'pay.shop.test' },
      { hostname: '*.bank.shop.test' },
    ]),
    gateway('younger', [{ hostname: 'pay.shop.test' }], {}, 1),
    route('wide', [to('web')], within('shared', 'l0')),
    route('cart', [{ ...to('web'), matches: [{ path: { value: '/cart' } }] }], {
      ...within('shared', 'l2'),
      hostnames: ['a.bank.shop.test'],
    }),
    route('late', [to('web')], within('younger', 'l0')),
    ingress('old', { host: '*.shop.test', paths: { '/old': 'legacy' } }),
  ];
}

async function podOf(port: number, path: string): Promise<unknown> {
  const session = connectHttp2(`http://127.0.0.1:${port}`);
  const request = session.request({ ':method': 'POST', ':authority': 'ranked.test', ':path': path }).end();
  const [headers] = (await once(request, 'response')) as [Record<string, unknown>];
  session.destroy();
  return headers['x-pod'];
}

forNewestAnd('3.0', ({ binary }) => {
  const ports = { http: 0, tls: 0, stream: 0, shared: 0 };
  beforeAll(async () => {
    Object.assign(ports, { http: await freePort(), tls: await freePort(), stream: await freePort() });
    const settings = { defaultBackend: 'default/legacy:80', timeouts: { tunnel: '2s' } };
    ports.shared = (await serveFolder(binary, objectsOn(ports), settings)).port;
  });

  test.each([
    ['/shop.Admin/Delete', 'both'],
    ['/shop.Admin/List', 'service'],
    ['/shop.Cart/List', 'method'],
    ['/shop.Cart/Get', 'rest'],
  ])('of the matches of a GRPCRoute, %s takes the one for %s', async (path, pod) => {
    expect(await podOf(ports.http, path)).toBe(pod);
  });

  test.each(['gone', 'empty', 'sockets'])(
    'a call without a valid backend is UNAVAILABLE: %s',
    async (name) => {
      await expect(grpcClient(ports.http, `${name}.test`).once('a')).rejects.toMatchObject({
        code: grpcStatus.UNAVAILABLE,
      });
    },
  );

  test.each(PROTOCOLS.map((row, index) => [...row, index] as const))(
    'a %s to the appProtocol "%s", with a policy: %s, reaches a %s server',
    async (...row) => {
      expect(await grpcClient(ports.http, `protocol-${row[4]}.test`).once('a')).toBe('a');
    },
  );

  test('a unary call is mirrored, and a stream is served without a copy', async () => {
    const client = grpcClient(ports.http, 'mirrored.test');
    copies.length = 0;
    const stream = client.each();
    stream.write('streamed');
    expect(await once(stream, 'data')).toEqual(['streamed']);
    stream.end();
    // On a busy machine the end of a call may come too late for a copy.
    await until(async () => (await client.once('unary')) === 'unary' && copies.length > 0);
    expect(new Set(copies)).toEqual(new Set(['/Echo/Once trailers unary']));
  });

  test.each(NAMES.map((row, index) => [...row, index] as const))(
    'a pod with %j under the subjectAltNames %j gets the server name %s',
    async (_subject, _names, name, index) => {
      posts.length = 0;
      const answer = await ask(ports.http, `names-${index}`, { method: 'POST', body: 'a' });
      expect(answer).toMatchObject(name === null ? { status: 502 } : { status: 200, body: name });
      expect(posts).toEqual(name === null ? [] : [index]);
    },
  );

  test.each(['ec', 'rsa'])('of the certificates of a listener, a name gets its own: %s', async (name) => {
    expect(await handshake(ports.tls, `${name}.shop.test`)).toMatchObject({ certificate: name });
  });

  test.each([
    ['rsa.shop.test', 200],
    ['other.test', 421],
    ['nobody.test', 404],
  ])('on a connection to a wildcard listener, the host %s is %i', async (host, status) => {
    expect(await secureGet(ports.tls, host, { servername: 'ec.shop.test' })).toMatchObject({ status });
  });

  test('the default backend serves only the port of the Ingresses', async () => {
    expect(await ask(ports.http, 'nobody')).toMatchObject({ status: 404 });
    expect(await ask(ports.shared, 'nobody')).toMatchObject({ seen: { server: 'legacy' } });
  });

  test.each([
    ['a.shop', '/', 'web'],
    ['pay.shop', '/', 'legacy'],
    ['b.bank.shop', '/', 'legacy'],
    ['a.bank.shop', '/', 'legacy'],
    ['a.bank.shop', '/cart', 'web'],
  ])(
    'on the port of the Ingresses, listeners keep their hosts: %s.test%s goes to %s',
    async (host, path, server) => {
      expect(await ask(ports.shared, host, { path })).toMatchObject({ seen: { server } });
    },
  );

  test('a TCPRoute gets the stream that its listener has decrypted', async () => {
    expect(await secureGet(ports.stream, 'any.test')).toMatchObject({ status: 200 });
  });

  test('the time-out of a rule holds on a port that also has TLS listeners', async () => {
    expect(await secureGet(ports.tls, 'ec.shop.test', { path: '/?sleep=2600' })).toMatchObject({
      status: 200,
    });
  });

  test.each([
    ['removed', undefined],
    ['replaced', 'first'],
  ])('X-Forwarded-For can be %s', async (name, value) => {
    expect((await ask(ports.http, name)).seen!.headers['x-forwarded-for']).toBe(value);
  });

  test.each([
    ['GET', 3],
    ['DELETE', 3],
    ['POST', 1],
    ['MERGE', 1],
  ])('a %s that has reached a pod is sent %i times', async (method, times) => {
    log.length = 0;
    await ask(ports.http, 'retried', { method, path: '/?status=503' });
    expect(log).toHaveLength(times);
  });
});

forNewestAnd('3.0', ({ binary }) => {
  test('a stream of gRPC outlives the time-outs of requests', async () => {
    const port = await freePort();
    const objects = [
      gateway('main', [{ port }]),
      on('silent', [to('echo')], 'GRPCRoute'),
      ...backend('echo', grpcPorts.plain),
    ];
    await serveFolder(binary, objects, { timeouts: { client: '1s', server: '1s' } });
    const stream = grpcClient(port, 'silent.test').each();
    const answers: unknown[] = [];
    stream.on('data', (answer) => answers.push(answer)).on('error', (error) => answers.push(error));
    stream.write('before');
    await sleep(2500);
    stream.end('after');
    await until(() => answers.length === 2);
    expect(answers).toEqual(['before', 'after']);
  });
});
