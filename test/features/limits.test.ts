import { rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { Redis } from 'iovalkey';
import { parseList } from 'structured-headers';
import { beforeAll, expect, test } from 'vitest';
import { pidsOf } from '../e2e/haptic-process.ts';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { backend } from '../support/gateway-objects.ts';
import { ingress, secret } from '../support/objects.ts';
import type { CountedSite } from '../traffic/counted-site.ts';
import { bearer, jwks, own, signed, signingKey } from './issuer.ts';
import { limitedPod, limitSettings, questionsByHttp, socketOf, untilStore } from './limited-pod.ts';
import { from } from './row.ts';
import { ask, echoPort, listening, type Answer, type Question } from './site.ts';
import { PASSWORD, startValkey, type Valkey } from './valkey.ts';

const key = signingKey('key');
const token = async (claims: object, more = {}): Promise<Question> => ({
  headers: { ...bearer(await signed(key, claims)).headers, ...more },
});
const sends = (headers: Record<string, string | string[]>) => ({ headers }) as Question;
const team = (value: string | string[], address = '192.0.2.1') =>
  sends({ 'x-team': value, 'x-forwarded-for': address });
const password = (text: string) => sends({ authorization: `Basic ${btoa(text)}` });
const by = (part: string, more = {}) => ({ 'rate-limit': '1/h', 'rate-limit-key': part, ...more });
const jwt = { 'jwt-secret': 'clients' };
const long = 'k'.repeat(9000);

/** The annotations of a route, and its requests with their statuses. */
const KEYS: Record<string, readonly [Record<string, string>, ...(readonly [Question, number])[]]> = {
  header: [
    by('header:X-Team'),
    [team('a'), 200],
    [team('a', '192.0.2.2'), 429],
    [team('b'), 200],
    [team(`${long}1`), 200],
    [team(`${long}2`), 200],
    [team(`${long}2`), 429],
  ],
  'no-header': [
    by('header:X-Team'),
    // No text takes the count of an address.
    [team('00000000000000000000FFFFC0000201'), 200],
    [team('@00000000000000000000FFFFC0000201'), 200],
    [from('192.0.2.1'), 200],
    [team(''), 429],
    [team(['a', 'b']), 429],
    [from('192.0.2.1', { 'x-team': 'junk', 'X.Team': 'a' }), 429],
    [from('192.0.2.2'), 200],
    [from('2001:db8::1'), 200],
    [from('2001:db8::2'), 429],
    [from('2001:db8:0:1::1'), 200],
  ],
  'forged-header': [
    by('header:X-Team', { 'rate-limit': '1/h\n2/h by ip' }),
    [team('a'), 200],
    [team('b'), 200],
    [team('c'), 429],
  ],
  path: [
    by('path'),
    [{ path: '/a/b' }, 200],
    ...['/a/b?c', '/a//b/', '/a/%62', '/A/b', '/a/b;c', '/a/b;%2Fc'].map((path) => [{ path }, 429] as const),
    [{ path: '/a/c' }, 200],
  ],
  both: [
    by('path, header:X-Team'),
    [{ path: '/a', ...team('bc') }, 200],
    [{ path: '/ab', ...team('c') }, 200],
    [{ path: '/a', ...team('bc') }, 429],
  ],
  route: [
    by('route', { 'rate-limit-allowlist': '192.0.2.9' }),
    [from('192.0.2.1'), 200],
    [from('192.0.2.2'), 429],
    [from('192.0.2.9'), 200],
  ],
  claim: [
    by('claim:org.id', jwt),
    [bearer(await signed(signingKey('key'), { org: { id: 1 } })), 401],
    [await token({ sub: 'ann', org: { id: 1 } }), 200],
    [await token({ sub: 'bob', org: { id: 1 } }), 429],
    [await token({ org: { id: 2 } }), 200],
    [await token({}), 200],
    [await token({ org: { id: [3] } }), 429],
  ],
  subject: [
    by('consumer', jwt),
    [await token({ sub: 'ann' }), 200],
    [await token({ sub: 'ann', n: 1 }), 429],
    [await token({ sub: 'bob' }), 200],
  ],
  'header-of-claim': [
    by('header:X-Team', { ...jwt, 'jwt-forward-claims': 'team:X-Team' }),
    [await token({ team: 'a' }, { 'x-team': 'x' }), 200],
    [await token({ team: 'a' }, { 'x-team': 'y' }), 429],
    [await token({}, { 'x-team': 'x' }), 200],
    [await token({}, { 'x-team': 'y' }), 429],
  ],
  'header-of-service': [
    by('header:X-Team', { 'auth-url': 'http://auth.default.svc/', 'auth-copy-headers': 'X-Team' }),
    [sends({ 'x-true': 'a', 'x-team': 'x' }), 200],
    [sends({ 'x-true': 'a', 'x-team': 'y' }), 429],
    [sends({ 'x-true': 'b' }), 200],
    [sends({ 'x-team': 'x' }), 200],
    [sends({ 'x-team': 'y' }), 429],
  ],
  consumer: [
    by('consumer', { 'api-key-secret': 'clients' }),
    [sends({ 'x-api-key': 'guess', 'x-consumer': 'ann' }), 401],
    [sends({ 'x-api-key': 'one' }), 200],
    [sends({ 'x-api-key': 'two', 'x-consumer': 'bob' }), 429],
    [sends({ 'x-api-key': 'three' }), 200],
    [sends({ 'x-api-key': 'four' }), 200],
    [sends({ 'x-api-key': 'four' }), 429],
  ],
  'key-and-token': [
    by('consumer, claim:org', { ...jwt, 'api-key-secret': 'clients' }),
    [await token({ org: 1 }, { 'x-api-key': 'one' }), 200],
    [await token({ org: 1 }, { 'x-api-key': 'two' }), 429],
    [await token({ org: 2 }, { 'x-api-key': 'one' }), 200],
    [await token({ org: 1 }, { 'x-api-key': 'three' }), 200],
  ],
  'header-of-key': [
    by('header:X-API-Key', { 'api-key-secret': 'clients' }),
    [sends({ 'x-api-key': 'one' }), 200],
    [sends({ 'x-api-key': 'two' }), 200],
    [sends({ 'x-api-key': 'two' }), 429],
  ],
  user: [
    by('consumer', { 'auth-secret': 'clients' }),
    [password('ann:guess'), 401],
    [password('ann:a'), 200],
    [password('ann:a'), 429],
    [password('bob:b'), 200],
  ],
  'no-login': [by('consumer'), [password('ann:a'), 200], [await token({ sub: 'bob' }), 429]],
};

const OTHERS: Record<string, Record<string, string>> = {
  told: { 'rate-limit': '60/h burst 1\n10/500ms burst 99', 'limit-headers': 'always' },
  'told-by-store': { 'rate-limit': '60/h burst 1 shared\n10/500ms burst 99 by path' },
  plain: { 'rate-limit': '1/m' },
  silent: by('path', { 'limit-headers': 'never' }),
  soon: { 'rate-limit': '1/1500ms shared' },
  'kept-address': { 'rate-limit': '1/h' },
  'kept-key': by('path'),
  alone: by('path'),
  crowd: { 'rate-limit': '5/h by path' },
  'shared-crowd': { 'rate-limit': '5/h by path shared\n99/h by host,path' },
  open: {
    ...jwt,
    'jwt-forward-claims': 'sub:X-Auth-User',
    'auth-url': 'http://auth.default.svc/',
    'auth-copy-headers': 'X-Role-*',
    'auth-open-rules': '/',
  },
  shared: { 'rate-limit-requests': '3', 'rate-limit-period': '1h', 'rate-limit-key': 'header:X-Team' },
};

const auth = createServer(({ headers }, response) =>
  response.writeHead(200, headers['x-true'] ? { 'x-team': headers['x-true'] } : {}).end(),
);
const appPort = await echoPort('app');
const objects = [
  ...backend('app', appPort),
  ...backend('app', appPort, 'other'),
  ...backend('auth', await listening(auth)),
  secret('clients', {
    'jwks.json': jwks(key),
    keys: 'one:ann\ntwo:ann\nthree\nfour',
    auth: 'ann:{PLAIN}a\nbob:{PLAIN}b',
  }),
  ...[
    ...Object.entries(KEYS).map(([name, [annotations]]) => [name, annotations] as const),
    ...Object.entries(OTHERS),
  ].map(([name, annotations]) => ingress(name, { service: 'app', annotations: own(annotations) })),
  ingress('shared', {
    namespace: 'other',
    host: 'other.test',
    service: 'app',
    annotations: own(OTHERS['shared']!),
  }),
];

/** The items of a header, as a parser of RFC 9651 reads them. */
function items({ headers }: Answer, name: string): Record<string, object> {
  const list = parseList(String(headers[name] ?? ''));
  return Object.fromEntries(list.map(([policy, parameters]) => [policy, Object.fromEntries(parameters)]));
}
/** Up to a minute, of which the test may have taken some seconds. */
const MINUTE = expect.toSatisfy((seconds: unknown) => Number(seconds) > 40 && Number(seconds) <= 60);

forEachVersion(({ binary }) => {
  let valkey: Valkey;
  let pod: CountedSite;
  let second: CountedSite;
  const store = { timeout: '5s' };
  const status = async (name: string, question?: Question, at = pod) =>
    (await ask(at.port, name, question)).status;
  const inTurn = async (name: string, question: Question, pods: readonly CountedSite[]) => {
    const statuses = [];
    for (const at of pods) statuses.push(await status(name, question, at));
    return statuses;
  };

  beforeAll(async () => {
    valkey = await startValkey();
    pod = await limitedPod(binary, objects, valkey, store);
    second = await limitedPod(binary, objects, valkey, store);
  }, 120_000);

  test.each(Object.entries(KEYS))('the key %s', async (name, [, ...asks]) => {
    const statuses = [];
    for (const [question] of asks) statuses.push(await status(name, question));
    expect(statuses).toEqual(asks.map(([, expected]) => expected));
  });

  test.each(['told', 'told-by-store'])('%s has the headers of the draft', async (name) => {
    const first = await ask(pod.port, name, { path: '/?h.ratelimit="app";r=7' });
    const [last, refused] = [await ask(pod.port, name), await ask(pod.port, name)];
    expect(items(first, 'ratelimit-policy')).toEqual({
      '60-in-3600s': { q: 60, w: 3600 },
      '10-in-500ms': { q: 20, w: 1 },
    });
    expect(items(first, 'ratelimit')).toEqual({
      app: { r: 7 },
      '60-in-3600s': { r: 1, t: MINUTE },
      '10-in-500ms': { r: 99, t: 1 },
    });
    expect([last.status, last.headers['retry-after'], items(last, 'ratelimit')['60-in-3600s']]).toEqual([
      200,
      undefined,
      { r: 0, t: MINUTE },
    ]);
    const wait = Number(refused.headers['retry-after']);
    expect([refused.status, wait, items(refused, 'ratelimit')]).toEqual([
      429,
      MINUTE,
      { '60-in-3600s': { r: 0, t: wait } },
    ]);
  });

  test('a limit by address has headers in refusals, and `never` has none', async () => {
    const seen = [];
    for (const name of ['plain', 'plain', 'silent', 'silent']) {
      const { status: code, headers } = await ask(pod.port, name);
      seen.push([code, headers['retry-after'], headers['ratelimit-policy']]);
    }
    const none = [undefined, undefined];
    expect(seen).toEqual([
      [200, ...none],
      [429, MINUTE, '"1-in-60s";q=1;w=60'],
      [200, ...none],
      [429, ...none],
    ]);
  });

  test('a client that waits for Retry-After passes', async () => {
    let answer = await ask(pod.port, 'soon');
    while (answer.status === 200) answer = await ask(pod.port, 'soon');
    await new Promise((resolve) => setTimeout(resolve, 1000 * Number(answer.headers['retry-after'])));
    expect([answer.status, await status('soon')]).toEqual([429, 200]);
  });

  test('a rule without the login removes all spellings of its trusted headers', async () => {
    const forged = [
      'X-Auth-User',
      'X_Auth_User',
      'X.Auth.User',
      'x-auth_user',
      'X~Auth.user',
      'X-Role-A',
      'X.Role_B',
    ];
    const headers = Object.fromEntries([...forged, 'X.Auth.Users'].map((name) => [name, 'root']));
    const { seen } = await ask(pod.port, 'open', { headers });
    expect(Object.keys(seen!.headers).filter((name) => seen!.headers[name] === 'root')).toEqual([
      'x.auth.users',
    ]);
  });

  test('pods count together, namespaces apart, and the store gets no key of a client', async () => {
    const question = team('a-secret-key');
    expect(await inTurn('shared', question, [pod, second, pod, second, pod])).toEqual([
      200, 200, 200, 429, 429,
    ]);
    expect(await status('other', question)).toBe(200);
    const admin = new Redis({ host: '127.0.0.1', port: valkey.port, password: PASSWORD });
    const stored = await admin.zrange('haptic:other/0', 0, -1).finally(() => admin.disconnect());
    expect(stored).toEqual([expect.stringMatching(/^[\w+/]{20}$/)]);
    await expect
      .poll(async () =>
        (await pod.scrape()).sum('haptic_route_own_answers_total', { name: 'shared', reason: 'limits' }),
      )
      .toBe(1);
  });

  test.each(['crowd', 'shared-crowd'])('each request of a %s gets its own count', async (name) => {
    let paths = 0;
    /** The requests that the client of a path has left, as twelve of its requests at once have learnt it. */
    const crowd = async (): Promise<string> => {
      const question = { path: `/${paths++}` };
      const answers = await Promise.all(Array.from({ length: 12 }, () => ask(pod.port, name, question)));
      const left = answers.map((one) =>
        one.status === 429 ? '-' : /r=(\d)/.exec(String(one.headers['ratelimit']))![1]!,
      );
      return left.toSorted().join('');
    };
    const seen = new Set<string>();
    // Once the threads have their connections for lines, no question goes by HTTP.
    await until(async () => {
      const before = await questionsByHttp(pod);
      for (const left of await Promise.all(Array.from({ length: 8 }, crowd))) seen.add(left);
      return (await questionsByHttp(pod)) === before;
    });
    expect([...seen]).toEqual(['-------01234']);
  });

  test('without the store each pod counts for itself, until it is back', async () => {
    await valkey.kill('SIGKILL');
    expect(await inTurn('shared', team('b'), [pod, pod, pod, pod, second])).toEqual([
      200, 200, 200, 429, 200,
    ]);
    const series = await pod.scrape();
    expect(series.of('haptic_limit_store_up')[0]?.value).toBe(0);
    expect(series.sum('haptic_limit_shared_checks_total', { counted: 'pod' })).toBe(4);
    await valkey.start();
    for (const one of [pod, second]) await untilStore(one, 1);
    expect(await inTurn('shared', team('c'), [pod, second, pod, second])).toEqual([200, 200, 200, 429]);
  });

  test('counts survive a reload, and an enforced limit counts by the login of a route', async () => {
    // The first worker waits up to ten seconds for a table, and hands none over meanwhile.
    const uptime = async () =>
      /Uptime_sec: (\d+)/.exec(await runtimeCommand(await socketOf(pod, 'worker.sock'), 'show info'))![1];
    await until(async () => Number(await uptime()) > 10, { deadlineMs: 60_000 });
    expect([await status('kept-address'), await status('kept-key')]).toEqual([200, 200]);
    const before = await pod.reloads();
    await pod.setConfig(limitSettings({ url: valkey.url, ...store }, { timeouts: { client: '47s' } }));
    await until(async () => (await pod.reloads()) > before, { deadlineMs: 60_000 });
    // Only the old worker's end shows that it has handed over its table: a master and one worker are left.
    await until(async () => (await pidsOf(pod, ' -W ')).length === 2);
    expect([await status('kept-address'), await status('kept-key')]).toEqual([429, 429]);

    const rates = [{ requests: 1, period: 3_600_000, burst: 0, key: ['claim:org', 'header:X-Team'] }];
    await pod.setConfig({ settings: { features: { enforced: { limits: { rates } } } } });
    const of = async (sub: string, org: string) => ask(pod.port, 'subject', await token({ sub, org }));
    let user = 0;
    await until(async () => (await of(`user-${user++}`, 'a')).status === 429, { deadlineMs: 60_000 });
    expect(Object.keys(items(await of('carl', 'b'), 'ratelimit'))).toEqual(['1-in-3600s', '1-in-3600s-2']);
    // The route's auth service cannot choose the key of an enforced limit.
    const named = (name: string) => status('header-of-service', from('192.0.2.7', { 'x-true': name }));
    expect([await named('c'), await named('d')]).toEqual([200, 429]);
    expect((await pod.scrape()).of('haptic_limit_store_up')).toEqual([]);
  });

  test('a shared limit without a store has a warning', async () => {
    await expect
      .poll(() => pod.stdout() + pod.stderr())
      .toContain('a shared limit needs settings.features.limitStore.url');
    expect(second.stdout() + second.stderr()).not.toContain('a shared limit needs');
  });

  test('while the agent hangs, HAProxy counts by the same keys', async () => {
    const [agent] = await pidsOf(second, ' agent ');
    await until(async () => {
      const before = await questionsByHttp(second);
      await Promise.all(
        Array.from({ length: 20 }, (_, at) => status('crowd', { path: `/${before}/${at}` }, second)),
      );
      return (await questionsByHttp(second)) === before;
    });
    process.kill(agent!, 'SIGSTOP');
    try {
      // Clients that leave while their questions wait.
      for (let index = 0; index < 20; index++) {
        const socket = connect(second.port, '127.0.0.1').on('error', () => undefined);
        socket.write(`GET /left-${index} HTTP/1.1\r\nhost: alone.test\r\n\r\n`, () =>
          setTimeout(() => socket.resetAndDestroy(), 50),
        );
      }
      const statuses = [];
      for (const path of ['/a', '/a', '/b']) statuses.push(await status('alone', { path }, second));
      expect(statuses).toEqual([200, 429, 200]);
    } finally {
      process.kill(agent!, 'SIGCONT');
    }
    await until(async () => {
      await status('alone', { path: `/${performance.now()}` }, second);
      return (await second.scrape()).sum('haptic_limit_missed_checks_total') >= 2;
    });
  });

  test('a question after a pause counts once', async () => {
    const before = await second.reloads();
    const templateSnippets = { 'global-one-thread': { template: 'nbthread 1\n' } };
    await second.setConfig({ templateSnippets });
    await until(async () => (await second.reloads()) > before, { deadlineMs: 60_000 });
    const left = [];
    for (const pause of [0, 100, 560, 800, 1100, 100]) {
      await new Promise((resolve) => setTimeout(resolve, pause));
      left.push(items(await ask(second.port, 'crowd', { path: `/after-${left.length}` }), 'ratelimit'));
    }
    expect(left).toMatchObject(left.map(() => ({ '5-in-3600s': { r: 4 } })));
    expect(await questionsByHttp(second)).toBeLessThan(6);
  });

  test('an agent of release 0.6 has no socket for lines, and counts all the same', async () => {
    await rm(await socketOf(second, 'plugin-own-counts.sock'));
    const before = await second.reloads();
    await second.setConfig(limitSettings({ url: valkey.url, ...store }, { timeouts: { client: '46s' } }));
    await until(async () => (await second.reloads()) > before, { deadlineMs: 60_000 });
    expect(await inTurn('crowd', { path: '/old' }, Array(6).fill(second))).toEqual([
      200, 200, 200, 200, 200, 429,
    ]);
    expect(await questionsByHttp(second)).toBe(6);
  });

  test('the last worker does not wait for a successor to take its table', async () => {
    const start = performance.now();
    process.kill(pod.pid, 'SIGTERM');
    await pod.ended;
    expect(performance.now() - start).toBeLessThan(4900);
  });
}, versionsOfOwnLogic);
