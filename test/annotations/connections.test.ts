import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer, get, type RequestOptions } from 'node:https';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { beforeAll, expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { up } from '../e2e/haptic-process.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { ask, echo, echoPort, listening } from '../features/site.ts';
import { asYaml, backend } from '../support/gateway-objects.ts';
import { freePort } from '../haproxy/free-port.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { ingress, named, nginx, object, prefixed, secret, type Annotations } from './fixtures.ts';

const authority = await CertificateAuthority.create('authority');
const pair = await authority.issue({ commonName: 'pod' });
const annotated = (name: string, annotations: Annotations, more = {}) =>
  ingress(name, prefixed('haproxy-ingress.github.io/', annotations), { path: '/', ...more });
const auto = nginx({ 'backend-protocol': 'AUTO_HTTP', 'proxy-next-upstream': 'off' });
const classless = ingress('classless', { 'haproxy.org/ingress.class': 'haptic' }, { path: '/' });
const objects = [
  { ...named.ingressclasses[0]!, metadata: { name: 'haptic' } },
  ...backend('app', await echoPort('app'), 'shop'),
  ...backend('tls', await listening(createServer(pair, echo('tls'))), 'shop'),
  secret('ca', { 'ca.crt': authority.pair.cert, 'ca.crl': await authority.revoke(pair) }),
  ingress('auto-plain', auto, { path: '/' }),
  ingress('auto-tls', auto, { path: '/', to: 'tls' }),
  { ...classless, spec: { ...(classless['spec'] as object), ingressClassName: undefined } },
  annotated('revoked', { 'secure-backends': 'true', 'secure-verify-ca-secret': 'ca' }, { to: 'tls' }),
  annotated('pages', {
    'auth-tls-secret': 'ca',
    'http-response-421': 'elsewhere',
    'http-response-495': '403 Forbidden\nContent-Type: text/plain\n\n%[src] invalid',
    'http-response-496': 'missing',
  }),
  annotated('tcp', {
    'tcp-service-port': '5432',
    'tcp-service-proxy-protocol': 'true',
    'allowlist-source-range': '127.0.1.0/24,!127.0.1.2',
    'denylist-source-range': '127.0.1.3',
  }),
  annotated('closed-first', { 'tcp-service-port': '5433', 'allowlist-source-range': 'mistyped' }),
  annotated('open-second', { 'tcp-service-port': '5433' }),
  annotated('stranger', { 'tcp-service-port': '5432' }, { namespace: 'another' }),
];

forEachVersion(({ binary }) => {
  const ports = { http: 0, https: 0, tcp: 0, closed: 0 };
  beforeAll(async () => {
    const [dir, config] = [await tempDir(), await tempDir()];
    [ports.https, ports.tcp, ports.closed] = [await freePort(), await freePort(), await freePort()];
    const tcpPorts = {
      5432: { namespace: 'shop', bind: `127.0.0.1:${ports.tcp}` },
      5433: { namespace: 'shop', bind: `127.0.0.1:${ports.closed}` },
    };
    const own = {
      apiVersion: 'haproxy-haptic.org/v1alpha1',
      spec: { settings: { annotations: { tcpPorts } } },
    };
    await renameIntoPlace(config, 'config.yaml', asYaml([object('HAProxyTemplateConfig', 'own', own)]));
    await renameIntoPlace(dir, 'all.yaml', asYaml(objects));
    const args = [
      `--https-port=${ports.https}`,
      `--config=${config}`,
      '--annotations=ingress-nginx',
      '--annotations=haproxy-ingress',
    ];
    const run = await up({ haproxy: binary, resources: [dir], args });
    const held = run.events().find(({ event }) => event === 'held');
    if (held) throw new Error(JSON.stringify(held));
    ports.http = run.port;
  });

  test.each([
    ['auto-plain', false, 200],
    ['auto-tls', true, 200],
    ['classless', false, 200],
    ['revoked', false, 503],
    ['tcp', false, 404],
    ['closed-first', false, 404],
    ['stranger', false, 503],
  ])('%s with TLS %s is %i', async (name, tls, status) => {
    expect(await ask(tls ? ports.https : ports.http, name, { tls })).toMatchObject({ status });
  });

  test.each<[string, RequestOptions]>([
    ['496 text/html missing', {}],
    ['403 text/plain %[src] invalid', pair],
    ['421 text/html elsewhere', { servername: 'other.test' }],
  ])('a refused client gets %s', async (expected, options) => {
    const request = get({
      host: '127.0.0.1',
      port: ports.https,
      headers: { host: 'pages.test' },
      rejectUnauthorized: false,
      agent: false,
      ...options,
    });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    expect(`${response.statusCode} ${response.headers['content-type']} ${await text(response)}`).toBe(
      expected,
    );
  });

  test.each([
    ['127.0.1.1', true],
    ['127.0.1.2', false],
    ['127.0.1.3', false],
    ['127.0.2.1', false],
  ])('a TCP port passes the bytes of %s: %s', async (source, passes) => {
    const socket = connect(ports.tcp, '127.0.0.1');
    socket.write(`PROXY TCP4 ${source} 127.0.0.1 1 1\r\nGET /a/../b HTTP/1.0\r\n\r\n`);
    expect((await text(socket).catch(() => '')).includes('/a/../b')).toBe(passes);
  });

  test('an Ingress with an invalid access rule keeps its TCP port closed', async () => {
    await expect(ask(ports.closed, 'open-second')).rejects.toThrow('ECONNREFUSED');
  });
}, versionsOfOwnLogic);
