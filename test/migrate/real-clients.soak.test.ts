import { spawn } from 'node:child_process';
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer, get, type IncomingMessage, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { mergeJson, type JsonObject, type KubeObject } from '@haptic/core/contract';
import { memoryLog } from '@haptic/core/testing';
import { beforeAll, expect, test } from 'vitest';
import { parseCases } from '../../lib/migrate/src/cases/case-table.ts';
import { openSite, type Site } from '../../lib/migrate/src/cases/site.ts';
import { condaProgram } from '../../tools/nodes/conda-program.ts';
import { nginx } from '../annotations/fixtures.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { noise } from '../random.ts';
import { ingress, service, slice } from '../support/objects.ts';
import { plan } from './plan.ts';
import { reflectingServer } from './reflecting-server.ts';

// Real programs behind Ingresses of ingress-nginx, served with the values that `haptic migrate` writes for them.

const PACKAGES = {
  'oauth2-proxy': {
    file: 'oauth2-proxy-7.15.1-ha8f183a_0.conda',
    sha256: '8783036839c1f9ea9bf7225aa0c2ac33243628e574385eea63865077d99835f5',
  },
  grpcurl: {
    file: 'grpcurl-1.9.3-ha8f183a_1.conda',
    sha256: 'b530fbffe1789d187be1679353475913514f7e206c96a416d39dfb578af34346',
  },
};
const LARGE = { maxHeaderSize: 200_000 };

async function run(name: keyof typeof PACKAGES, args: readonly string[]) {
  const program = await condaProgram('clients', name, PACKAGES[name], console.error);
  const child = spawn(program, args, { env: {}, stdio: ['pipe', 'pipe', 'inherit'] });
  onCleanup(() => void child.kill('SIGKILL'));
  return child;
}

async function listen(listener: RequestListener): Promise<number> {
  const server = createServer(LARGE, listener).listen(0, '127.0.0.1');
  onCleanup(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

/** An OpenID provider whose one user is in so many groups that the session needs several cookies. */
async function startProvider(): Promise<string> {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const groups = Array.from({ length: 150 }, (_, index) => noise(18, String(index)).toString('hex'));
  const claims = { aud: 'shop', sub: 'jane', email: 'jane@shop.test', email_verified: true, groups };
  const port = await listen(({ url }, response) => {
    const body = [{ alg: 'RS256' }, { ...claims, iss: issuer, exp: Math.floor(Date.now() / 1000) + 3600 }]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    const token = `${body}.${sign('sha256', Buffer.from(body), privateKey).toString('base64url')}`;
    const answer =
      url === '/keys'
        ? { keys: [publicKey.export({ format: 'jwk' })] }
        : { access_token: 'a', token_type: 'Bearer', expires_in: 3600, id_token: token };
    response.setHeader('content-type', 'application/json').end(JSON.stringify(answer));
  });
  const issuer = `http://127.0.0.1:${port}`;
  return issuer;
}

async function startOauth2Proxy(): Promise<number> {
  const [issuer, port] = [await startProvider(), await freePort()];
  const options = {
    provider: 'oidc',
    'skip-oidc-discovery': true,
    'oidc-issuer-url': issuer,
    'login-url': `${issuer}/login`,
    'redeem-url': `${issuer}/token`,
    'oidc-jwks-url': `${issuer}/keys`,
    'redirect-url': 'http://shop.test/oauth2/callback',
    'client-id': 'shop',
    'client-secret': 'secret',
    'cookie-secret': 'x'.repeat(32),
    'cookie-secure': false,
    'email-domain': '*',
    'set-xauthrequest': true,
    'request-logging': false,
    'auth-logging': false,
    upstream: 'static://202',
    'http-address': `127.0.0.1:${port}`,
  };
  const child = await run(
    'oauth2-proxy',
    Object.entries(options).map(([name, value]) => `--${name}=${value}`),
  );
  child.stdout.resume();
  await until(async () => (await fetch(`http://127.0.0.1:${port}/ping`)).ok, { what: 'oauth2-proxy' });
  return port;
}

const spec = { ingressClassName: null };
const INGRESSES = [
  ingress('login', {
    host: 'shop.test',
    paths: { '/oauth2': 'login' },
    annotations: nginx({ 'proxy-buffer-size': '32k' }),
    spec,
  }),
  ingress('shop', {
    annotations: nginx({
      'auth-url': 'http://$host/oauth2/auth',
      'auth-signin': 'http://$host/oauth2/start?rd=$escaped_request_uri',
      'auth-response-headers': 'X-Auth-Request-Email, X-Auth-Request-Groups',
      'proxy-buffer-size': '32k',
    }),
    spec,
  }),
  ingress('echo', { annotations: nginx({ 'backend-protocol': 'GRPC' }), spec }),
];

let objects: KubeObject[];
beforeAll(async () => {
  const ports = {
    login: await startOauth2Proxy(),
    shop: await listen(({ headers }, response) => response.end(headers['x-auth-request-email'])),
    echo: await reflectingServer(),
  };
  objects = [
    ...INGRESSES,
    ...Object.entries(ports).flatMap(([name, port]) => [service(name), slice(name, ['127.0.0.1'], port)]),
  ];
});

forEachVersion(({ binary }) => {
  let ports: Site['ports'];
  beforeAll(async () => {
    const { report } = await plan(objects, { from: 'ingress-nginx' });
    expect(report.ingresses.filter(({ verdict }) => verdict === 'blocked')).toEqual([]);
    const { settings = {} } = (report.values as { config?: { settings?: JsonObject } }).config ?? {};
    const one = {
      id: 'real',
      controller: 'ingress-nginx',
      objects: [{ host: 'unused.test', paths: [] }],
      extra: objects,
      settings: mergeJson(settings, { accessLog: false }),
      requests: [{ r: 'GET /', expect: { status: 404 } }],
    };
    const options = { haproxy: binary, log: memoryLog(), signal: new AbortController().signal };
    const site = await openSite(parseCases('real', { cases: [one] }), options);
    onCleanup(async () => site[Symbol.asyncDispose]());
    ({ ports } = site);
  });

  test('a user signs in at oauth2-proxy with a session above 16 KB', async () => {
    const jar = new Map<string, string>();
    const cookie = (): string =>
      [...jar].flatMap(([name, value]) => (value ? `${name}=${value}` : [])).join('; ');
    const visit = async (path: string) => {
      const headers = { host: 'shop.test', cookie: cookie() };
      const request = get({ ...LARGE, host: '127.0.0.1', port: ports.http, path, headers });
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      for (const line of response.headers['set-cookie'] ?? [])
        jar.set(line.split('=')[0]!, /=([^;]*)/.exec(line)![1]!);
      const location = new URL(response.headers.location ?? '', 'http://shop.test');
      return { status: response.statusCode, location, body: await text(response) };
    };
    const { location: start } = await visit('/cart');
    const { location: login } = await visit(start.pathname + start.search);
    const state = encodeURIComponent(login.searchParams.get('state')!);
    expect(await visit(`/oauth2/callback?code=1&state=${state}`)).toMatchObject({
      status: 302,
      location: { pathname: '/cart' },
    });
    expect(cookie().length).toBeGreaterThan(16 * 1024);
    expect(await visit('/cart')).toMatchObject({ status: 200, body: 'jane@shop.test' });
  });

  test('grpcurl finds a method by reflection, and holds a conversation', async () => {
    const target = ['-insecure', '-max-time', '20', '-authority', 'echo.test', `127.0.0.1:${ports.https}`];
    expect(await text((await run('grpcurl', [...target, 'describe'])).stdout)).toContain('rpc Chat');
    const chat = await run('grpcurl', ['-d', '@', ...target, 'Echo/Chat']);
    const lines = createInterface(chat.stdout)[Symbol.asyncIterator]();
    // Each message waits for the answer to the one before.
    for (const word of ['one', 'two', 'three']) {
      chat.stdin.write(`{"text":"${word}"}\n`);
      const answer = [await lines.next(), await lines.next(), await lines.next()].map(({ value }) => value);
      expect(JSON.parse(answer.join(''))).toEqual({ text: word });
    }
    chat.stdin.end();
    expect(await once(chat, 'exit')).toEqual([0, null]);
  });
});
