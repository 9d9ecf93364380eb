import { once } from 'node:events';
import { createServer as createGrpcServer } from 'node:http2';
import { connect, createServer } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { expect, test } from 'vitest';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { listen } from '../haproxy/listen.ts';
import { origin } from '../haproxy/origin.ts';
import { rawRequest, request, type SimpleRequest } from '../haproxy/raw-request.ts';
import { until } from '../haproxy/until.ts';
import { forNewestAnd } from '../haproxy/versions.ts';
import { gateway, gatewayClass, route, to } from '../support/gateway-objects.ts';
import { ingress, secret } from '../support/objects.ts';
import { app, countedSite, type CountedSite, type Series } from './counted-site.ts';

const REQUESTS = 'haptic_route_requests_total';
const annotated = (name: string, annotations: Record<string, string>, more: object = {}) => {
  const named = Object.entries(annotations).map(([key, value]) => [`haproxy-haptic.org/${key}`, value]);
  return ingress(name, { service: 'web', annotations: Object.fromEntries(named) as object, ...more });
};

/** The scrape that has this many requests. */
function counted(site: CountedSite, requests: number): Promise<Series> {
  const scrape = async () => {
    const series = await site.scrape();
    return series.sum(REQUESTS) >= requests && series;
  };
  return until(scrape, { what: `${requests} requests are counted`, deadlineMs: 5_000 });
}

/** A request, and its labels: `name path service status method reason`. */
const CASES: readonly (readonly [SimpleRequest, string])[] = [
  [{ host: 'shop.test', path: '/x?secret' }, 'shop / web 2xx GET -'],
  [{ host: 'shop.test', path: '/cart/1', method: 'PATCH' }, 'shop /cart web 2xx PATCH -'],
  [{ host: 'shop.test', path: '//c%61rt', method: 'PURGE' }, 'shop /cart web 2xx other -'],
  [{ host: 'shop.test', path: '/fail' }, 'shop /fail failing 5xx GET -'],
  [{ host: 'shop.test', path: '/none' }, 'shop /none empty 5xx GET no-endpoints'],
  [{ host: 'shop.test', path: '/off' }, 'shop /off refusing 5xx GET connect-failed'],
  [{ host: 'shop.test', path: '/cut' }, 'shop /cut cutting 5xx GET bad-response'],
  [{ host: 'any.wild.test' }, 'wild / web 2xx GET -'],
  [{ host: 'regex.test', path: '/a1' }, 'regex /a\\d"? web 2xx GET -'],
  [{ host: 'regex.test', path: '/b1' }, 'regex /b\\d web 2xx GET -'],
  [{ host: 'inside.test', path: '/a' }, 'inside /a web 4xx GET allow'],
  [{ host: 'inside.test', path: '/b' }, 'inside /b web 4xx GET allow'],
  [{ host: 'password.test' }, 'password / web 4xx GET basicAuth'],
  [{ host: 'rate.test' }, 'rate / web 2xx GET -'],
  [{ host: 'rate.test' }, 'rate / web 4xx GET limits'],
  [{ host: 'invalid.test' }, 'invalid / - 5xx GET closed'],
  [{ host: 'slow.test' }, 'slow / silent 5xx GET timeout'],
  [{ host: 'quiet.test' }, 'quiet / web 2xx GET -'],
  [{ host: 'edited.test' }, 'edited / empty 5xx GET no-endpoints'],
  [{ host: 'main.test' }, 'main / next 2xx GET -'],
  [{ host: 'main.test', headers: { beta: 'never' } }, 'main / web 2xx GET -'],
  [{ host: 'grpc.test' }, 'grpc / grpc 2xx GET -'],
  [{ host: 'unknown.test' }, '- - - 4xx GET no-route'],
];

async function objects(): Promise<readonly object[]> {
  const web = await origin('web');
  const grpc = createGrpcServer((_, response) => void response.writeHead(200, { 'grpc-status': '14' }).end());
  const paths = { '/': 'web', '/cart': 'web', '/fail': 'failing', '/none': 'empty' };
  const regexes = { paths: { '/a\\d"?': 'web', '/b\\d': 'web' }, pathType: 'ImplementationSpecific' };
  const canary = { canary: 'true', 'canary-weight': '100', 'canary-header': 'beta' };
  return [
    ...app('web', web.port),
    ...app('next', web.port),
    ...app('failing', (await origin('failing', { status: 503 })).port),
    ...app('silent', (await origin('silent', { before: () => new Promise(() => {}) })).port),
    ...app(
      'cutting',
      await listen(
        createServer((socket) =>
          socket
            .on('error', () => {})
            .resume()
            .end('no HTTP\r\n\r\n'),
        ),
      ),
    ),
    ...app('grpc', await listen(grpc), { ports: [{ port: 80, appProtocol: 'kubernetes.io/h2c' }] }),
    ...app('refusing', await freePort()),
    ...app('empty'),
    secret('users', { auth: 'ann:{PLAIN}secret' }),
    ingress('shop', { paths: { ...paths, '/off': 'refusing', '/cut': 'cutting' } }),
    ingress('wild', { host: '*.wild.test', service: 'web' }),
    ingress('grpc'),
    ingress('main', { service: 'web' }),
    annotated('beta', canary, { host: 'main.test', service: 'next' }),
    annotated('regex', { 'path-type': 'regex' }, regexes),
    annotated('inside', { 'allow-list': '192.0.2.0/24' }, { paths: { '/a': 'web', '/b': 'web' } }),
    annotated('password', { 'auth-secret': 'users' }),
    annotated('rate', { 'rate-limit': '1/h' }),
    annotated('invalid', { 'allow-list': 'nobody' }),
    annotated('slow', { 'timeout-server': '100ms' }, { service: 'silent' }),
    annotated('quiet', { 'access-log': 'false' }),
    annotated('edited', { 'rewrite-path': '/new' }, { service: 'empty' }),
  ];
}

async function expectCases(site: CountedSite): Promise<Series> {
  const before = await site.scrape();
  for (const [sent] of CASES) await request(site.port, sent);
  const series = await counted(site, before.sum(REQUESTS) + CASES.length);
  const expected = (fields: readonly number[], isWanted: (words: string[]) => boolean) => {
    const words = CASES.map(([, labels]) => labels.split(' ')).filter(isWanted);
    const groups = Object.groupBy(words, (one) => fields.map((at) => one[at]).join(' '));
    return Object.fromEntries(Object.entries(groups).map(([key, group]) => [key, group!.length]));
  };
  expect(series.by(REQUESTS, 'name', 'path', 'service', 'status', 'method')).toEqual(
    expected([0, 1, 2, 3, 4], () => true),
  );
  expect(series.by('haptic_route_own_answers_total', 'name', 'path', 'reason')).toEqual(
    expected([0, 1, 5], (words) => words[5] !== '-'),
  );
  return series;
}

/** Sends a text and waits for the end of the connection. */
async function converse(socket: ReturnType<typeof connect>, text: string): Promise<void> {
  onCleanup(() => void socket.destroy());
  socket
    .on('error', () => {})
    .resume()
    .write(text);
  await new Promise((resolve) => socket.once('close', resolve));
}

forNewestAnd('3.0', ({ binary }) => {
  test('each request counts under its rule and Service, with the reason if no pod answered', async () => {
    const site = await countedSite(binary, {
      objects: await objects(),
      config: { settings: { traffic: { nginxMetrics: true } } },
    });
    // A probe of a load balancer and a failed handshake are no requests.
    await once(connect(site.port, '127.0.0.1').resume().end(), 'close');
    await converse(connect(site.httpsPort, '127.0.0.1'), 'no TLS\r\n\r\n');
    const series = await expectCases(site);

    const cart = {
      kind: 'Ingress',
      namespace: 'default',
      name: 'shop',
      host: 'shop.test',
      path: '/cart',
      service: 'web',
    };
    for (const part of ['request', 'first_byte', 'connect'])
      expect(series.sum(`haptic_route_${part}_duration_seconds_count`, cart)).toBe(2);
    expect(series.sum('haptic_route_received_bytes_total', cart)).toBeGreaterThan(50);
    expect(series.sum('haptic_route_sent_bytes_total', cart)).toBeGreaterThan(300);
    expect(series.sum(REQUESTS, { host: '*.wild.test' })).toBe(1);
    expect(series.by('haptic_route_grpc_responses_total', 'name', 'grpc_status')).toEqual({
      'grpc UNAVAILABLE': 1,
    });
    expect(series.of(REQUESTS, { canary: 'true' }).map(({ labels }) => labels['service'])).toEqual(['next']);
    expect(series.text).not.toMatch(/secret|PURGE|unknown\.test|any\.wild/);

    expect(
      series.by('nginx_ingress_controller_requests', 'ingress', 'service', 'canary', 'status'),
    ).toMatchObject({
      'main web - 200': 1,
      'main web default-next-80 200': 1,
      'rate web - 429': 1,
    });
    const latency = 'nginx_ingress_controller_ingress_upstream_latency_seconds_count';
    expect(series.sum(latency, { ingress: 'main', canary: 'default-next-80' })).toBe(1);

    const report = await site.report();
    expect(report.routes.find(({ path }) => path === '/none')).toMatchObject({
      statuses: [0, 0, 0, 0, 1],
      reasons: { 'no-endpoints': 1 },
    });
    await rawRequest(site.port, 'no request\r\n\r\n');
    expect(
      (await counted(site, CASES.length + 1)).sum('haptic_route_own_answers_total', {
        reason: 'bad-request',
      }),
    ).toBe(1);
    expect((await site.report(report.cursor)).routes).toMatchObject([
      { name: '', statuses: [0, 0, 0, 2, 0] },
    ]);
    expect(site.errors().filter(({ program }) => program !== 'haproxy')).toEqual([]);
  });

  test('beside an access log, all requests count, also those that it leaves out; and so do connections', async () => {
    const [tcpPort, streamPort, httpPort] = [await freePort(), await freePort(), await freePort()];
    const pod = await listen(
      createServer((socket) =>
        socket
          .on('error', () => {})
          .resume()
          .end('hello'),
      ),
    );
    const fields = [
      'host',
      'status',
      'route',
      'user_agent',
      'referer',
      'plan',
      'answered_by',
      'http_x_tenant',
    ];
    const settings = {
      accessLog: 'json',
      accessLogFields: fields,
      annotations: { tcpPorts: { 5432: { bind: `127.0.0.1:${tcpPort}`, namespace: 'default' } } },
      ssl: { passthrough: true },
    };
    const weighted = { backendRefs: ['web', 'next'].map((name) => ({ name, port: 80 })) };
    const site = await countedSite(binary, {
      config: { settings, templateSnippets: { 'global-threads': { template: 'nbthread 1\n' } } },
      objects: [
        ...(await objects()),
        ...app('pod', pod),
        annotated('database', { 'tcp-port': '5432' }, { service: 'pod' }),
        annotated('passed', { 'ssl-passthrough': 'true' }, { service: 'pod' }),
        gatewayClass,
        gateway('main', [{ port: httpPort }, { port: streamPort, protocol: 'TCP' }]),
        route('split', [weighted]),
        route('stream', [to('pod')], {}, 'TCPRoute'),
      ],
    });
    await expectCases(site);

    const headers = { 'user-agent': 'a "b"\t\\', referer: 'https://a.test/', 'x-tenant': 'blue' };
    await request(site.port, { host: 'password.test', headers });
    const logged = () =>
      site
        .events()
        .flatMap(({ event, line }) => (event === 'request' && JSON.parse(line as string)) || []) as Record<
        string,
        unknown
      >[];
    expect(await until(() => logged().find((line) => line['http_x_tenant'] === 'blue'))).toEqual({
      host: 'password.test',
      status: 401,
      route: 'default/password/0',
      user_agent: headers['user-agent'],
      referer: headers.referer,
      plan: expect.stringMatching(/^[\da-f]{64}$/) as string,
      answered_by: 'basicAuth',
      http_x_tenant: 'blue',
    });
    expect(logged().filter(({ host }) => host === 'quiet.test')).toEqual([]);

    for (let sent = 0; sent < 40; sent++) await request(httpPort);
    await converse(connect(tcpPort, '127.0.0.1'), 'a');
    await converse(connect(streamPort, '127.0.0.1'), 'ab');
    await converse(
      connectSecurely({ host: '127.0.0.1', port: site.httpsPort, servername: 'passed.test' }),
      '',
    );
    const connections = async () =>
      (await site.scrape()).by('haptic_route_connections_total', 'kind', 'name', 'service', 'result');
    await expect.poll(connections, { timeout: 15_000 }).toEqual({
      'Ingress database pod ok': 1,
      'Ingress passed pod ok': 1,
      'TCPRoute stream pod ok': 1,
    });
    const series = await site.scrape();
    const split = series.of(REQUESTS, { kind: 'HTTPRoute', name: 'split', host: '*' });
    expect(split.map(({ labels }) => labels['service']!).sort()).toEqual(['next', 'web']);
    expect(series.sum(REQUESTS, { name: 'split' })).toBe(40);
    expect(series.sum('haptic_route_sent_bytes_total', { name: 'stream' })).toBe(5);
    expect(series.sum('haptic_route_records_lost_total')).toBe(0);
  });
});
