import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { up } from '../e2e/haptic-process.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { backend, gateway, object, route, to } from '../support/gateway-objects.ts';
import { asYaml, ingress, secret } from '../support/objects.ts';
import {
  bearer,
  jwks,
  LOOPBACK_STORE,
  own,
  sharedKey,
  signed,
  signingKey,
  type SigningKey,
} from './issuer.ts';
import { ask, echoPort, listening, type Question } from './site.ts';

const app = (name: string, annotations = {}, paths: Record<string, string> = { '/': 'app' }) =>
  ingress(name, { paths, annotations: own(annotations) });

forEachVersion(({ binary, minor }) => {
  test('keys are fetched and rotate, and an issuer that fails harms only its own routes', async () => {
    const [first, second, third] = ['1', '2', '3'].map((kid) => signingKey(kid)) as [
      SigningKey,
      SigningKey,
      SigningKey,
    ];
    const pages = new Map([['/keys', jwks(first)]]);
    const asked: string[] = [];
    const port = await listening(
      createServer(({ url = '' }, response) => {
        asked.push(url);
        if (url !== '/silent') response.writeHead(pages.has(url) ? 200 : 500).end(pages.get(url));
      }),
    );
    const issuer = `http://127.0.0.1:${port}`;
    const document = JSON.stringify({ issuer, jwks_uri: `${issuer}/keys` });
    for (const path of ['', '/other']) pages.set(`${path}/.well-known/openid-configuration`, document);

    const [dir, config, host, gatewayPort] = [
      await tempDir(),
      await tempDir(),
      await tempDir(),
      await freePort(),
    ];
    const write = (name: string, objects: readonly object[]) =>
      renameIntoPlace(dir, `${name}.yaml`, asYaml(objects));
    await renameIntoPlace(host, 'host.yaml', JSON.stringify({ plugins: [LOOPBACK_STORE] }));
    await renameIntoPlace(config, 'config.yaml', 'settings: { features: { issuerRefresh: 1s } }');
    const secrets = (key: SigningKey, lines: string) =>
      write('secrets', [secret('keys', { 'pubkey.pem': key.pem, keys: lines })]);
    await secrets(first, 'one:ann');
    await write('sites', [
      ...backend('app', await echoPort('app')),
      app('plain'),
      gateway('main', [{ port: gatewayPort }]),
    ]);
    const args = [`--config=${config}`, `--host-config=${host}/host.yaml`];
    const run = await up({ haproxy: binary, resources: [dir], args });
    const answer = (name: string, question: Question) =>
      ask(name === 'policy' ? gatewayPort : run.port, name, question);
    const status = (name: string, question: Question) =>
      expect.poll(async () => (await answer(name, question)).status, { timeout: 60_000, message: name });
    const reloads = () =>
      run.events().filter(({ event, result }) => event === 'applied' && /reload/.test(String(result))).length;
    const [one, two, three] = await Promise.all(
      [first, second, third].map(async (key) => bearer(await signed(key, { iss: issuer, sub: 'ann' }))),
    );
    const fetchedAgain = async () => {
      asked.length = 0;
      await expect
        .poll(() => asked.filter((url) => url === '/keys').length, { timeout: 60_000 })
        .toBeGreaterThan(1);
    };

    await write('guarded', [
      app('url', { 'jwt-jwks-url': `${issuer}/keys` }),
      app(
        'secret',
        { 'jwt-secret': 'keys', 'jwt-forward-claims': 'sub:X-User', 'auth-open-rules': '/open' },
        { '/': 'app', '/open': 'app' },
      ),
      app('key', { 'api-key-secret': 'keys' }),
      app('silent', { 'jwt-jwks-url': `${issuer}/silent` }),
      app('forbidden', { 'jwt-jwks-url': `http://localhost:${port}/forbidden` }),
      app('impostor', { 'jwt-issuer': `${issuer}/other` }),
      object('HAProxyRoutePolicy', 'policy', {
        targetRefs: [{ kind: 'HTTPRoute', name: 'policy' }],
        jwt: { issuer },
      }),
      route('policy', [to('app')], { hostnames: ['policy.test'] }),
    ]);
    for (const name of ['url', 'secret', 'policy']) await status(name, one!).toBe(200);
    for (const name of ['silent', 'forbidden', 'impostor']) await status(name, one!).toBe(503);
    await status('url', two!).toBe(401);
    expect(asked).not.toContain('/forbidden');
    const forged = await answer('secret', { path: '/open', headers: { 'x-user': 'root', x_user: 'root' } });
    expect([forged.status, JSON.stringify(forged.seen).includes('root')]).toEqual([200, false]);

    // The former key serves all the time while a new one arrives.
    pages.set('/keys', jwks(second, first));
    const meanwhile = new Set<number>();
    const isRotated = async () =>
      meanwhile.add((await answer('url', one!)).status) && (await answer('url', two!)).status;
    await expect.poll(isRotated, { timeout: 60_000, interval: 5 }).toBe(200);
    expect([...meanwhile]).toEqual([200]);
    pages.set('/keys', jwks(second));
    for (const name of ['url', 'policy']) await status(name, one!).toBe(401);

    for (const broken of ['<html>Maintenance</html>', '{"error":"later"}']) {
      pages.set('/keys', broken);
      await fetchedAgain();
      expect((await answer('url', two!)).status).toBe(200);
    }
    await secrets(third, 'two:bob');
    await status('secret', three!).toBe(200);
    await status('secret', one!).toBe(401);
    await status('key', { headers: { 'x-api-key': 'two' } }).toBe(200);
    // Once a later change has arrived, the former one is complete. Entries that leave a map would still be there.
    let marks = 0;
    const settled = async () => {
      await write('mark', [app(`mark${(marks += 1)}`)]);
      await status(`mark${marks}`, {}).toBe(200);
    };
    await settled();
    expect((await answer('key', { headers: { 'x-api-key': 'one' } })).status).toBe(401);

    // A shared secret is any bytes, and rotates by the same Secret. It counts only without public keys.
    const [old, recent] = [sharedKey('HS256'), sharedKey('HS256')];
    const [ofOld, ofRecent] = [bearer(await signed(old)), bearer(await signed(recent))];
    const share = (data: object) => write('secrets', [{ ...secret('keys', {}), data }]);
    await share({ secret: recent.base64, 'previous-secret': old.base64 });
    for (const token of [ofOld, ofRecent]) await status('secret', token).toBe(200);
    await share({ secret: recent.base64, 'previous-secret': '' });
    await status('secret', ofOld).toBe(401);
    await status('secret', ofRecent).toBe(200);
    await share({ secret: recent.base64, 'pubkey.pem': btoa(third.pem) });
    await status('secret', three!).toBe(200);
    await status('secret', ofRecent).toBe(401);

    // The issuer withdraws all keys.
    pages.set('/keys', jwks());
    await expect.poll(() => run.stderr(), { timeout: 60_000 }).toMatch(/url\.test.*tokens are unusable/);
    await settled();
    expect((await answer('url', two!)).status).toBe(503);
    expect([run.errors(), reloads() > 0]).toEqual([[], minor !== '3.4']);
  }, 240_000);
});
