import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { connect, createServer as tcpServer } from 'node:net';
import { json, text } from 'node:stream/consumers';
import { beforeAll, expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { ask, echoPort, listening, type Question, type Seen } from '../features/site.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { until } from '../haproxy/until.ts';
import { forNewestAnd } from '../haproxy/versions.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { backend, core, gateway, object, route, to } from '../support/gateway-objects.ts';
import { serveFolder } from './folder.ts';

const authority = await CertificateAuthority.create('authority');
const issue = (commonName: string) => authority.issue({ commonName, names: ['*.a.test'] });
const pods = {
  web: await echoPort('web'),
  // Returns the first bytes of a connection.
  raw: await listening(
    tcpServer((socket) => void socket.on('error', () => {}).once('data', (data) => socket.end(data))),
  ),
  hop: await listening(
    createServer(
      (_, response) =>
        void response.writeHead(200, { connection: 'x-hop', 'x-hop': '1', 'x-user': 'ada' }).end(),
    ),
  ),
  slow: await listening(createServer((_, response) => void setTimeout(() => response.end(), 600))),
};
const udpPod = createSocket('udp4').on('message', (data, { port, address }) =>
  udpPod.send(data, port, address),
);
await once(udpPod.bind(0, '127.0.0.1'), 'listening');
onCleanup(() => void udpPod.close());

const policy = (id: string, [kind, name, sectionName]: readonly string[], spec: object, second = 0) =>
  object(
    'HAProxyRoutePolicy',
    id,
    { targetRefs: [{ kind, name, ...(sectionName && { sectionName }) }], ...spec },
    second,
  );
const site = (name: string, rules: readonly object[] = [to('web')], more = {}) =>
  route(name, rules, { hostnames: [`${name}.test`], ...more });
const at = (value: string, more: object = {}) => ({ matches: [{ path: { value } }], ...to('web'), ...more });
const asking = (name: string, more = {}) => ({
  filters: [
    {
      type: 'ExternalAuth',
      externalAuth: { protocol: 'HTTP', backendRef: { name, port: 80 }, http: {}, ...more },
    },
  ],
});
const header = (name: string, value: string) => ({ requestHeaders: [{ kind: 'set', name, value }] });
const from = (address: string): Question => ({ headers: { 'x-forwarded-for': address } });
const everyone = { allowedRoutes: { namespaces: { from: 'All' } } };

forNewestAnd('3.0', ({ binary }) => {
  const ports = { http: 0, other: 0, https: 0, checked: 0, tcp: 0, locked: 0, udp: 0 };
  beforeAll(async () => {
    for (const name of Object.keys(ports) as (keyof typeof ports)[]) ports[name] = await freePort();
    const secure = { protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'own' }] } };
    const validation = { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }] };
    const onOther = { parentRefs: [{ name: 'other' }] };
    const stream = (name: string, sectionName: string, kind = 'TCPRoute', service = 'raw') =>
      route(name, [to(service)], { parentRefs: [{ name: 'other', sectionName }] }, kind);
    const udp = JSON.stringify(backend('dns', udpPod.address().port)).replaceAll(
      '"port":',
      '"protocol":"UDP","port":',
    );
    const objects = [
      gateway('main', [{ port: ports.http, ...everyone }], {
        allowedListeners: { namespaces: { from: 'All' } },
      }),
      object('ListenerSet', 'team/set', {
        parentRef: { namespace: 'default', name: 'main' },
        listeners: [{ name: 'web', port: ports.http, protocol: 'HTTP', hostname: 'team.test' }],
      }),
      gateway(
        'other',
        [
          { port: ports.other },
          { port: ports.https, hostname: 'new.a.test', ...secure },
          { port: ports.https, hostname: 'old.a.test', ...secure },
          { port: ports.checked, ...secure },
          { port: ports.tcp, protocol: 'TCP' },
          { port: ports.locked, protocol: 'TCP' },
          { port: ports.udp, protocol: 'UDP' },
        ],
        { tls: { frontend: { default: {}, perPort: [{ port: ports.checked, tls: { validation } }] } } },
      ),
      policy('proxies', ['Gateway', 'main'], { clients: { trustedProxies: ['127.0.0.1'] } }),
      policy('enforced', ['Gateway', 'main'], {
        enforce: true,
        deny: ['192.0.2.66'],
        ...header('x-enforced', 'gateway'),
      }),
      policy('defaults', ['Gateway', 'main'], { deny: ['192.0.2.1'], ...header('x-level', 'gateway') }),
      policy('team/set', ['ListenerSet', 'set'], {
        enforce: true,
        allow: ['192.0.2.0/24'],
        limits: { rates: [{ requests: 1, period: '1h' }] },
      }),
      policy('team/open', ['HTTPRoute', 'team'], {
        allow: ['0.0.0.0/0'],
        deny: [],
        satisfy: 'any',
        ...header('x-enforced', 'team'),
      }),
      policy('team/stranger', ['HTTPRoute', 'plain'], { allow: [] }),
      route('team/team', [to('web')], { parentRefs: [{ kind: 'ListenerSet', name: 'set' }] }),
      site('plain'),
      site('levels', [to('web'), at('/rule', { name: 'rule' })]),
      policy('route', ['HTTPRoute', 'levels'], { deny: ['192.0.2.2'], ...header('x-level', 'route') }),
      policy('younger', ['HTTPRoute', 'levels'], { deny: ['192.0.2.3'], appRoot: '/start' }, 9),
      policy('rule', ['HTTPRoute', 'levels', 'rule'], header('x-level', 'rule')),
      site('either', [
        to('web'),
        at('/filter', asking('web')),
        { ...at('/share'), backendRefs: [{ name: 'web', port: 80, ...asking('web') }] },
      ]),
      policy('either', ['HTTPRoute', 'either'], { allow: ['127.0.0.1'], satisfy: 'any' }),
      site('typo'),
      policy('typo', ['HTTPRoute', 'typo'], { alow: ['10.0.0.0/8'] }),
      site('fallback', [{}]),
      policy('fallback', ['HTTPRoute', 'fallback'], { fallback: { name: 'web', port: 80 } }),
      site('auth', [
        at('/', asking('web', { forwardBody: { maxSize: 30_000 } })),
        at('/202', { name: 'wider', ...asking('web') }),
        at('/hop', asking('hop', { http: { allowedResponseHeaders: ['x-user', 'x-hop'] } })),
        at('/late', { timeouts: { request: '200ms' }, ...asking('slow') }),
        at('/sum', { timeouts: { request: '900ms' }, ...asking('slow') }),
      ]),
      policy('statuses', ['HTTPRoute', 'auth', 'wider'], { authStatuses: [202] }),
      route('any', [to('web')], onOther),
      policy('modern', ['Gateway', 'other', 'l1'], { clients: { tls: { minVersion: 'TLSv1.3' } } }),
      policy('sources', ['Gateway', 'other'], { enforce: true, allow: ['127.0.0.0/24'] }),
      stream('tcp', 'l4'),
      policy('tcp', ['TCPRoute', 'tcp'], { deny: ['127.0.0.9'], backend: { proxyProtocol: 'v1' } }),
      stream('locked', 'l5'),
      policy('locked', ['TCPRoute', 'locked'], {
        externalAuth: { to: { backend: { name: 'web', port: 80 } } },
      }),
      stream('udp', 'l6', 'UDPRoute', 'dns'),
      policy('udp', ['UDPRoute', 'udp'], { deny: ['127.0.0.9'], backend: { proxyProtocol: 'v2' } }),
      core('ConfigMap', 'ca', { 'ca.crt': authority.pair.cert }),
      tlsSecret('default', 'own', await issue('own')),
      ...Object.entries(pods).flatMap(([name, port]) => backend(name, port)),
      ...backend('web', pods.web, 'team'),
      ...JSON.parse(udp),
    ];
    await serveFolder(binary, objects);
  }, 120_000);

  test.each<[string, Question, number, object?]>([
    ['plain', {}, 200, { 'x-level': 'gateway', 'x-enforced': 'gateway' }],
    ['plain', from('192.0.2.1'), 403],
    ['levels', { path: '/x', ...from('192.0.2.1') }, 200, { 'x-level': 'route' }],
    ['levels', { path: '/rule', ...from('192.0.2.3') }, 200, { 'x-level': 'rule' }],
    ['levels', { path: '/rule', ...from('192.0.2.2') }, 403],
    ['levels', { path: '/x', ...from('192.0.2.66') }, 403],
    ['levels', {}, 302],
    ['team', from('192.0.2.5'), 200, { 'x-enforced': 'gateway' }],
    ['team', from('192.0.2.5'), 429],
    ['team', from('192.0.2.66'), 403],
    ['team', from('198.51.100.1'), 403],
    ['either', { path: '/?status=201' }, 201],
    ['either', { path: '/filter?status=201' }, 403],
    ['either', { path: '/share?status=201' }, 403],
    ['typo', {}, 503],
    ['fallback', from('192.0.2.66'), 403],
    ['auth', { path: '/?status=200' }, 200],
    ['auth', { path: '/?status=202' }, 403],
    ['auth', { path: '/202?status=202' }, 202],
    ['auth', { path: '/202?status=206' }, 403],
    ['auth', { method: 'POST', body: 'x'.repeat(20_000) }, 200],
    ['auth', { method: 'POST', body: 'x'.repeat(20_000), headers: { 'transfer-encoding': 'chunked' } }, 200],
    ['auth', { path: '/late' }, 504],
    ['auth', { path: '/sum?sleep=600' }, 504],
  ])('request %# to %s', async (host, question, status, headers) => {
    const answer = await ask(ports.http, host, question);
    expect(answer.status).toBe(status);
    if (headers) expect(answer.seen?.headers).toMatchObject(headers);
  });

  test('a header that the auth answer names in Connection is not copied', async () => {
    const { seen } = await ask(ports.http, 'auth', { path: '/hop' });
    expect([seen?.headers['x-user'], seen?.headers['x-hop']]).toEqual(['ada', undefined]);
  });

  test("one Gateway's proxies are not another's", async () => {
    expect((await ask(ports.other, 'any', from('192.0.2.1'))).status).toBe(200);
  });

  async function overTls(port: number, servername: string, options: object): Promise<Seen> {
    const headers = { host: servername, 'ssl-client-subject-dn': 'CN=admin', ssl_client_verify: 'SUCCESS' };
    const request = get({
      host: '127.0.0.1',
      port,
      servername,
      headers,
      ca: authority.pair.cert,
      agent: false,
      ...options,
    });
    return (await json(((await once(request, 'response')) as [IncomingMessage])[0])) as Seen;
  }

  test('a listener has its own TLS versions', async () => {
    await overTls(ports.https, 'old.a.test', { maxVersion: 'TLSv1.2' });
    await overTls(ports.https, 'new.a.test', {});
    await expect(overTls(ports.https, 'new.a.test', { maxVersion: 'TLSv1.2' })).rejects.toThrow(
      /version|ECONNRESET/,
    );
  });

  test("the pod gets the client's identity, and never one that the client claims", async () => {
    const identity = ({ headers }: Seen) =>
      Object.entries(headers).filter(([name]) => name.startsWith('ssl'));
    expect(identity(await overTls(ports.checked, 'x.a.test', await issue('ada')))).toEqual([
      ['ssl-client-verify', 'SUCCESS'],
      ['ssl-client-subject-dn', 'CN=ada'],
      ['ssl-client-issuer-dn', 'CN=authority'],
    ]);
    expect(identity(await overTls(ports.https, 'old.a.test', {}))).toEqual([]);
  });

  test.each([
    ['tcp', '127.0.0.2', /^PROXY TCP4 127\.0\.0\.2 /],
    ['tcp', '127.0.0.9', /^$/],
    ['tcp', '127.0.1.1', /^$/],
    ['locked', '127.0.0.2', /^$/],
  ] as const)('a connection to %s from %s', async (name, localAddress, expected) => {
    const socket = connect({ host: '127.0.0.1', port: ports[name], localAddress });
    socket.write('hello');
    expect(await text(socket).catch(() => '')).toMatch(expected);
  });

  test('datagrams pass the source lists, and begin with the PROXY protocol', async () => {
    const answers = new Map<string, Buffer>();
    const clients = ['127.0.0.9', '127.0.1.1', '127.0.0.2'].map((address) =>
      createSocket('udp4')
        .on('message', (data) => answers.set(address, data))
        .bind(0, address),
    );
    onCleanup(() => clients.forEach((client) => client.close()));
    await until(() => {
      for (const client of clients) client.send('hi', ports.udp, '127.0.0.1');
      return answers.has('127.0.0.2');
    });
    expect([...answers.keys()]).toEqual(['127.0.0.2']);
    expect(answers.get('127.0.0.2')!.toString('hex')).toMatch(
      /^0d0a0d0a000d0a515549540a2112000c7f000002\w{16}6869$/,
    );
  });
});
