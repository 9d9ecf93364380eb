import { createServer } from 'node:http';
import { beforeAll, expect, test } from 'vitest';
import { up, type Up } from '../e2e/haptic-process.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { backend } from '../support/gateway-objects.ts';
import { asYaml, ingress, secret } from '../support/objects.ts';
import { discovered, LOOPBACK_STORE, own } from './issuer.ts';
import { CLIENT, startProvider, Visitor, type TestProvider } from './provider.ts';
import { ask, echoPort, listening } from './site.ts';

const POLL = { timeout: 60_000 };

forEachVersion(({ binary }) => {
  let run: Up;
  let provider: TestProvider;
  let app: string;
  /** What the server of an issuer was asked, whose document names a host that is not allowed. */
  const asked: string[] = [];

  beforeAll(async () => {
    const [dir, host, port] = [await tempDir(), await tempDir(), await freePort()];
    app = `http://app.test:${port}`;
    provider = await startProvider([`${app}/oauth2/callback`, `http://wrong.test:${port}/oauth2/callback`]);
    const otherPort: number = await listening(
      createServer(({ url = '' }, response) => {
        asked.push(url);
        response.end(
          discovered(`http://127.0.0.1:${otherPort}`, {
            token_endpoint: `http://localhost:${otherPort}/token`,
          })[1],
        );
      }),
    );
    const login = {
      'oidc-issuer': provider.issuer,
      'oidc-secret': 'client',
      'oidc-forward-claims': 'email:X-Mail',
    };
    const guarded = (name: string, more = {}, at = name, path = '/') =>
      ingress(name, {
        host: `${at}.test`,
        paths: { [path]: 'app' },
        annotations: own({ ...login, ...more }),
      });
    await renameIntoPlace(host, 'host.yaml', JSON.stringify({ plugins: [LOOPBACK_STORE] }));
    const secrets = [secret('client', CLIENT), secret('wrong', { ...CLIENT, 'client-secret': 'guess' })];
    await renameIntoPlace(
      dir,
      'app.yaml',
      asYaml([
        ...backend('app', await echoPort('app')),
        ...secrets,
        ingress('app-plain', { service: 'app' }),
      ]),
    );
    run = await up({ haproxy: binary, resources: [dir], port, args: [`--host-config=${host}/host.yaml`] });
    const routes = [
      guarded('app'),
      guarded('admin', { 'oidc-allowed-groups': 'admins' }, 'app', '/admin'),
      guarded('wrong', { 'oidc-secret': 'wrong' }),
      guarded('forbidden', { 'oidc-issuer': `http://127.0.0.1:${otherPort}` }),
    ];
    await renameIntoPlace(dir, 'logins.yaml', asYaml(routes));
    for (const name of ['app', 'wrong', 'forbidden'])
      await until(async () => (await ask(port, name)).status === 401, {
        deadlineMs: POLL.timeout,
        what: name,
      });
  }, 180_000);

  async function signedIn(user: string): Promise<Visitor> {
    const visitor = new Visitor();
    expect((await visitor.open(app, user)).status).toBe(200);
    return visitor;
  }

  /** Signs in with a session that HAProxy no longer accepts. Whether it has expired shows only by using it up, so this waits. */
  async function expired(user: string): Promise<Visitor> {
    const visitor = new Visitor();
    provider.tokenLife = 1;
    await visitor.ask((await visitor.open(app, user, '/callback')).headers.location!);
    provider.tokenLife = 3600;
    const end = Date.now() + 2100;
    await expect.poll(() => Date.now() > end, POLL).toBe(true);
    return visitor;
  }

  test('a user signs in and returns to the page, and no reload was needed', async () => {
    const visitor = new Visitor();
    const { seen } = await visitor.open(`${app}//other.test/a%2Bb?c=%26`, 'ann');
    expect(seen).toMatchObject({ url: '//other.test/a%2Bb?c=%26', headers: { 'x-mail': 'ann@shop.test' } });
    expect(visitor.cookie(app)).toMatch(/^haptic-login-\w+\.0=[^;]*$/);
    expect((await visitor.ask(`${app}/admin`)).status).toBe(403);
    expect(
      run.events().filter(({ event, result }) => event === 'applied' && /reload/.test(String(result))),
    ).toEqual([]);
  });

  test('a session holds 250 groups, and one that is too large is an error', async () => {
    const groups = (length: number) => [
      ...Array.from({ length }, (_, index) => String(index).padStart(36, '0')),
      'admins',
    ];
    provider.groups.set('bob', groups(250)).set('eve', groups(400));
    expect((await (await signedIn('bob')).ask(`${app}/admin`)).status).toBe(200);
    expect(await new Visitor().open(app, 'eve')).toMatchObject({
      status: 502,
      body: expect.stringContaining('do not fit') as unknown,
    });
  });

  test('a callback counts only once, and only in the browser that started the sign-in', async () => {
    const [visitor, victim] = [new Visitor(), new Visitor()];
    const callback = (await visitor.open(app, 'mallory', '/callback')).headers.location!;
    await victim.ask(app);
    const cookie = visitor.cookie(app);
    expect((await victim.ask(callback)).status).toBe(400);
    expect((await visitor.ask(callback.replace(/iss=[^&]*/, 'iss=https://other.test'))).status).toBe(502);
    expect((await visitor.ask(callback.replace(/code=[^&]*/, 'error=access_denied'))).body).toBe(
      'the issuer has refused: access_denied\n',
    );
    expect((await visitor.ask(callback)).status).toBe(302);
    expect((await victim.ask(callback, { headers: { cookie } })).status).toBe(403);
  });

  test('sign-ins that are never finished leave few cookies', async () => {
    const visitor = new Visitor();
    for (let tab = 0; tab < 7; tab += 1) await visitor.ask(`${app}/${'a'.repeat(tab * 1000)}`);
    expect(
      visitor
        .cookie(app)
        .split('; ')
        .map((one) => one.length < 4096),
    ).toEqual([true, true, true, true]);
  });

  test('requests at once share one refresh, keep their method, and get the new groups', async () => {
    const visitor = await expired('cleo');
    provider.groups.set('cleo', ['admins']);
    provider.isDown = true;
    expect((await visitor.ask(app)).status).toBe(502);
    provider.isDown = false;
    provider.grants.length = 0;
    const answers = await Promise.all(
      [1, 2, 3, 4].map(() => visitor.ask(`${app}/cart?a`, { method: 'POST' })),
    );
    expect(new Set(answers.map(({ status, headers }) => `${status} ${headers.location}`))).toEqual(
      new Set([`307 ${app}/cart?a`]),
    );
    expect(provider.grants).toEqual(['refresh_token']);
    expect((await visitor.ask(`${app}/admin`)).status).toBe(200);
  });

  test('signing out removes the cookies, and a copy of them cannot be renewed', async () => {
    const visitor = await expired('dan');
    const cookie = visitor.cookie(app);
    const linked = await visitor.ask(`${app}/oauth2/sign_out`, {
      headers: { 'sec-fetch-site': 'cross-site' },
    });
    expect([linked.status, visitor.cookie(app)]).toEqual([403, cookie]);
    const { headers } = await visitor.ask(`${app}/oauth2/sign_out`);
    expect([headers.location, visitor.cookie(app)]).toEqual([
      `${provider.issuer}/session/end?client_id=shop`,
      '',
    ]);
    expect((await visitor.ask(app, { headers: { cookie, accept: '*/*' } })).status).toBe(401);
  });

  test('a wrong secret gives no session, and the log names the cause but no secret', async () => {
    expect((await new Visitor().open(app.replace('app', 'wrong'), 'ann')).status).toBe(502);
    await expect.poll(() => run.stdout() + run.stderr(), POLL).toMatch(/wrong\.test.*(?:invalid_client|401)/);
    expect(run.stdout() + run.stderr()).not.toMatch(/guess|with-signs/);
  });

  test('the agent sends nothing to a host that the operator has not allowed', async () => {
    const [visitor, site] = [new Visitor(), app.replace('app', 'forbidden')];
    const state = new URL((await visitor.ask(site)).headers.location!).searchParams.get('state');
    expect((await visitor.ask(`${site}/oauth2/callback?code=a&state=${state}`)).status).toBe(502);
    expect(asked).not.toContain('/token');
  });
}, versionsOfOwnLogic);
