import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { memoryLog } from '@haptic/core/testing';
import { expect, onTestFinished, test } from 'vitest';
import { Cookies, type Session } from './cookies.ts';
import { Flow } from './flow.ts';
import { guardedFetch } from './guarded-fetch.ts';
import { nowInSeconds } from './issuer.ts';
import type { Answer, Question } from './question.ts';

/** A browser's request whose session is due for a refresh at this issuer. */
async function dueAt(listener: RequestListener, claims: object = {}, namespace = 'shop'): Promise<Question> {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
  });
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const endpoints = ['authorization', 'token', 'userinfo'].map((name) => [
    `${name}_endpoint`,
    `${issuer}/${name}`,
  ]);
  const login = {
    name: `login-${namespace}`,
    namespace,
    keys: [btoa('key')],
    server: { issuer, ...(Object.fromEntries(endpoints) as object) },
    clientId: 'client',
    clientSecret: 'secret',
    scope: 'openid',
    lifetime: 3600,
    allowHosts: ['127.0.0.1'],
    allowAddresses: ['127.0.0.1/32'],
  };
  const site = 'http://app.test';
  const question = { login, site, base: site, path: '/oauth2', uri: '/', navigates: true, cookie: '' };
  const session = { since: nowInSeconds(), until: 0, claims: { sub: 'ann', ...claims }, refreshToken: 'r' };
  return { ...question, cookie: new Cookies(question).setSession(session, 60)![0]!.split(';')[0]! };
}

const answering =
  (status: number, tokens: object): RequestListener =>
  ({ url }, response) => {
    response.writeHead(status, { 'content-type': 'application/json' });
    response.end(JSON.stringify(url === '/userinfo' ? { sub: 'ann' } : tokens));
  };
const renewing = answering(200, { access_token: 'a', token_type: 'bearer' });

test.each([
  ['a refusal with 400 starts a sign-in', answering(400, { error: 'invalid_grant' }), {}, 302],
  ['a refusal with 403 starts a sign-in', answering(403, { error: 'invalid_grant' }), {}, 302],
  ['a failure of the issuer keeps the session', answering(503, {}), {}, 502],
  ['an answer without an ID token renews it', renewing, { iss: 'x', sid: 'y' }, 307],
  ['an answer that leaves a claim in doubt starts a sign-in', renewing, { groups: ['staff'] }, 302],
])('at a refresh, %s', async (_, listener, claims, status) => {
  const answer = await new Flow(memoryLog()).answer('session', await dueAt(listener, claims));
  expect(answer.status).toBe(status);
});

const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const sent = ({ cookies = [] }: Answer): string => cookies.map((one) => one.split(';')[0]).join('; ');

interface Issued {
  readonly claims?: object;
  readonly tokens?: readonly [number, object];
  readonly user?: readonly [number, object];
}

/** Signs in at an issuer that gives these answers. The library checks no signature of a token that the issuer itself has sent. */
async function signIn({ claims, tokens = [200, {}], user = [200, { groups: ['staff'] }] }: Issued) {
  let idToken = '';
  const due = await dueAt(({ url }, response) => {
    const [status, body] = url === '/userinfo' ? user : tokens;
    response.writeHead(status, { 'content-type': 'application/json' });
    const usual =
      url === '/userinfo' ? { sub: 'ann' } : { access_token: 'a', token_type: 'bearer', id_token: idToken };
    response.end(JSON.stringify({ ...usual, ...body }));
  });
  const [flow, question] = [new Flow(memoryLog()), { ...due, path: '/shop/oauth2', cookie: '' }];
  const start = await flow.answer('session', question);
  const { state, nonce } = Object.fromEntries(new URL(start.location!).searchParams);
  const [iss, iat] = [due.login.server.issuer, nowInSeconds()];
  idToken = `${part({ alg: 'RS256' })}.${part({ iss, aud: 'client', sub: 'ann', iat, exp: iat + 600, nonce, ...claims })}.AA`;
  const callback = (cookie: string) =>
    flow.answer('callback', { ...question, uri: `/?code=a&state=${state}`, cookie });
  const answer = await callback(sent(start));
  return { answer, callback, due, session: new Cookies({ ...question, cookie: sent(answer) }).session() };
}

const nested = (levels: number): unknown => (levels === 0 ? 1 : [nested(levels - 1)]);

test.each<[string, Issued, object?]>([
  ['null for what it lacks', { tokens: [200, { refresh_token: null, scope: null, expires_in: null }] }],
  ['an empty refresh token', { tokens: [200, { refresh_token: '' }] }],
  ['null for a claim that only userinfo has', { claims: { groups: null } }],
  ['a claim of too many levels', { claims: { a: nested(14), b: nested(15) } }, { a: nested(14) }],
  ['a link to a picture', { claims: { picture: 'https://a.test/' } }, { picture: 'https://a.test/' }],
  ['a whole picture', { claims: { picture: `data:image/png;base64,${'A'.repeat(20_000)}` } }],
])('a user signs in at an issuer that sends %s', async (_, issued, more = {}) => {
  const { session, due } = await signIn(issued);
  expect(session?.claims).toEqual({ iss: due.login.server.issuer, sub: 'ann', groups: ['staff'], ...more });
  expect(session?.retry).toBeUndefined();
});

test.each([401, 429, 503])(
  'after the status %i of userinfo, a session says when to ask again',
  async (status) => {
    const { since, retry } = (await signIn({ user: [status, {}] })).session as Session;
    expect(retry).toBeGreaterThan(since);
  },
);

test.each([
  ['invalid_grant', 400, 403],
  ['access_denied', 403, 403],
  ['access_denied', 401, 502],
  ['invalid_client', 401, 502],
  ['unauthorized_client', 400, 502],
])('the error %s and the status %i of the token endpoint give %i', async (error, sentStatus, status) => {
  const { answer } = await signIn({ tokens: [sentStatus, { error }] });
  expect(answer).toEqual({ status, text: `the issuer has refused: ${error}` });
});

test('a session that asks again for its claims does not get the answer of the last refresh', async () => {
  let refreshes = 0;
  const question = await dueAt((...both) => {
    if (both[0].url === '/token') refreshes += 1;
    renewing(...both);
  });
  const [flow, cookies] = [new Flow(memoryLog()), new Cookies(question)];
  for (const retry of [1, 1, 2]) {
    const lines = cookies.setSession({ ...cookies.session()!, retry }, 60)!;
    await flow.answer('session', { ...question, cookie: sent({ status: 307, cookies: lines }) });
  }
  expect(refreshes).toBe(2);
});

test('an old callback leads a user with a valid session to the application', async () => {
  const { answer, callback, due } = await signIn({});
  expect(await callback(sent(answer))).toEqual({ status: 302, location: 'http://app.test/shop/' });
  expect([(await callback(due.cookie)).status, (await callback('')).status]).toEqual([400, 400]);
});

test('a slow issuer holds a bounded number of questions, and none of another namespace', async () => {
  const [flow, release] = [new Flow(memoryLog()), Promise.withResolvers<void>()];
  const slow = await dueAt((...both) => void release.promise.then(() => renewing(...both)));
  const other = await dueAt(renewing, {}, 'blog');
  const waiting = Array.from({ length: 128 }, () => flow.answer('session', slow));
  expect((await flow.answer('session', slow)).status).toBe(502);
  expect((await flow.answer('session', other)).status).toBe(307);
  release.resolve();
  expect(new Set((await Promise.all(waiting)).map(({ status }) => status))).toEqual(new Set([307]));
});

test('a request that the issuer answers with 101 ends with its time-out', async () => {
  const { login } = await dueAt((_, { socket }) => {
    socket!.write('HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n');
  });
  const how = { method: 'GET', headers: {}, body: undefined, redirect: 'manual' } as const;
  const fetched = guardedFetch(login)(login.server.issuer, { ...how, signal: AbortSignal.timeout(200) });
  await expect(fetched).rejects.toThrow(/abort/i);
});

test('the time for reading cookies follows their length', async () => {
  const question = await dueAt(renewing);
  const start = performance.now();
  const cookies = new Cookies({ ...question, cookie: `${'a'.repeat(300_000)}; ${question.cookie}` });
  expect([cookies.session()?.claims, performance.now() - start < 5000]).toEqual([{ sub: 'ann' }, true]);
});
