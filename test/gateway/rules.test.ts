import { createServer } from 'node:http2';
import { beforeAll, expect, test } from 'vitest';
import { up } from '../e2e/haptic-process.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { ask, echoPort, listening, type Question, type Seen } from '../features/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { asYaml, backend, gateway, object, route, to } from '../support/gateway-objects.ts';

/** CheckResponses in hexadecimal digits, as the protocol buffers of Envoy encode them, by a word in the question. */
const VERDICTS = {
  allow:
    '0a001a3a120f0a0d0a06782d757365721203616461120b0a090a04686f73741201622a06782d73656e7432120a100a09782d636865636b65641203796573',
  deny: '0a02080712270a03089103121c0a1a0a107777772d61757468656e74696361746512064265617265721a026e6f',
  broken: '0a05',
  failed: '',
};
const questions: string[] = [];
const authPort = await listening(
  createServer((request, response) => {
    request.once('data', (data: Buffer) => {
      questions.push(data.toString('latin1'));
      const [word, hex] = Object.entries(VERDICTS).find(([word]) => data.includes(word))!;
      response.addTrailers({ 'grpc-status': word === 'failed' ? '13' : '0' });
      response.end(Buffer.from((hex.length / 2).toString(16).padStart(10, '0') + hex, 'hex'));
    });
  }),
);

const log: Seen[] = [];
const at = (value: string, more: object, type = 'PathPrefix') => ({
  matches: [{ path: { type, value } }],
  ...to('web'),
  ...more,
});
const extensionRef = { group: 'haproxy-haptic.org', kind: 'HAProxyRoutePolicy', name: 'office' };
const guarded = (regex: string) =>
  at(regex, { filters: [{ type: 'ExtensionRef', extensionRef }] }, 'RegularExpression');
const web = { name: 'web', port: 80 };
const redirecting = (hostname: string) => ({
  ...web,
  filters: [{ type: 'RequestRedirect', requestRedirect: { hostname, port: 80 } }],
});
const externalAuth = {
  protocol: 'GRPC',
  backendRef: { name: 'auth', port: 80 },
  grpc: { allowedHeaders: ['X-Sent'] },
};
const objects = [
  gateway('main', [{}]),
  route('app', [
    to('web'),
    guarded('/admin/\\y.*'),
    guarded('/slow/(?:(a|aa)+b|.*c)'),
    at('/open/\\y', to('auth'), 'RegularExpression'),
    at('/split', { backendRefs: [web, redirecting('one.test'), redirecting('two.test')] }),
    at('/retry', { retry: { attempts: 2, codes: [418], backoff: '60ms' } }),
    at('/hurried', { retry: { attempts: 2, codes: [418], backoff: '1m' }, timeouts: { request: '30s' } }),
    at('/late', { retry: { attempts: 1, backoff: '60ms' }, timeouts: { backendRequest: '300ms' } }),
    at('/grpc', { filters: [{ type: 'ExternalAuth', externalAuth }] }),
  ]),
  object('HAProxyRoutePolicy', 'office', { allow: ['10.0.0.0/8'] }),
  ...backend('web', await echoPort('web', log)),
  ...backend('auth', authPort),
];

forEachVersion(({ binary }) => {
  let send: (path: string, question?: Question) => ReturnType<typeof ask>;
  beforeAll(async () => {
    const [dir, httpsPort] = [await tempDir(), await freePort()];
    await renameIntoPlace(dir, 'all.yaml', asYaml(objects));
    const { port } = await up({
      haproxy: binary,
      resources: [dir],
      args: ['--https-port', String(httpsPort)],
    });
    send = (path, question) => ask(question?.tls ? httpsPort : port, 'a', { path, ...question });
  });

  test.each([
    ['/admin/y', 503],
    ['/slow/ac', 403],
    [`/slow/${'a'.repeat(60)}c`, 503],
    ['/slow/ad', 200],
    ['/open/y', 200],
  ])(
    'an undecided regular expression closes only rules with access checks: %s is %i',
    async (path, status) => {
      expect(await send(path)).toMatchObject({ status });
    },
  );

  test('a listener for HTTP does not answer on the TLS port of the Ingresses', async () => {
    expect(await send('/', { tls: true })).toMatchObject({ status: 404 });
  });

  test('backendRefs redirect their shares', async () => {
    const answers = await Promise.all(Array.from({ length: 60 }, () => send('/split')));
    expect(new Set(answers.map(({ headers, seen }) => headers.location ?? seen?.server))).toEqual(
      new Set(['web', 'http://one.test/split', 'http://two.test/split']),
    );
  });

  test.each([
    ['GET', '/retry?status=418', 0, 418, 3],
    ['PUT', '/retry?status=418', 100, 418, 3],
    ['PUT', '/retry?status=418', 60_000, 418, 1],
    ['POST', '/retry?status=418', 0, 418, 1],
    ['GET', '/retry?status=425', 0, 425, 1],
    ['GET', '/retry', 0, 200, 1],
    ['GET', '/hurried?status=418', 0, 418, 1],
    ['GET', '/late?sleep=5000', 0, 504, 2],
  ])('%s %s with %i bytes is %i after %i attempts', async (method, path, bytes, status, attempts) => {
    const [before, start] = [log.length, performance.now()];
    const answer = await send(path, { method, body: 'x'.repeat(bytes) });
    expect([answer.status, log.length - before]).toEqual([status, attempts]);
    expect(performance.now() - start).toBeGreaterThan((attempts - 1) * 58);
    expect(JSON.stringify(answer)).not.toContain('x-haptic');
  });

  test('an auth service decides over gRPC', async () => {
    const { headers, seen } = await send('/grpc/allow', {
      headers: { 'x-user': 'forged', 'x-sent': 'token' },
    });
    expect([
      seen?.headers['x-user'],
      seen?.headers['x-sent'],
      seen?.headers.host,
      headers['x-checked'],
    ]).toEqual(['ada', undefined, 'a.test', 'yes']);
    expect(questions.at(-1)?.match(/token|forged/g)).toEqual(['token']);
    expect(await send('/grpc/deny')).toMatchObject({
      status: 401,
      body: 'no',
      headers: { 'www-authenticate': 'Bearer' },
    });
    for (const word of ['broken', 'failed'])
      expect(await send(`/grpc/${word}`)).toMatchObject({ status: 503 });
  });
}, versionsOfOwnLogic);
