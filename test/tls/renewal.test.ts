import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { httpsChanges } from '../../plugins/certificates/src/https-secret.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, forNewestAnd, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { secureGet } from '../routing/tls-client.ts';
import { issue, SELF_SIGNED, start } from '../routing/tls-site.ts';
import { isStapled, ocspAuthority } from './ocsp.ts';
import { secret, secureIngress, secureUp, sharedSecret, soon } from './secure-up.ts';

forEachVersion((haproxy) => {
  test('faults 24, 25, 26, 28: late, renewed and broken Secrets of hosts and of the default need no reload', async () => {
    const { run, dir, port, put, certificateOf, untilServed, untilLogged, reloads } = await secureUp(
      haproxy.binary,
      {
        ssl: { defaultCertificate: 'default/fallback' },
      },
    );
    await put(secureIngress('shop'));
    await untilLogged('SecretMissing');
    expect(await certificateOf('shop.test')).toBe(SELF_SIGNED);
    for (const [name, host] of [
      ['shop', 'shop.test'],
      ['fallback', 'unknown.test'],
    ] as const) {
      for (const revision of [`${name}-1`, `${name}-2`]) {
        await put(secret(name, await issue(revision, [host])));
        await untilServed(host, revision);
      }
    }
    expect(run.events().find(({ event }) => event === 'secured')).toMatchObject({
      urls: [`https://shop.test:${port}`],
    });

    // A certificate becomes the fallback once `haproxy -c` has passed it. Warnings are logged after that check, too.
    await put(secureIngress('marker'));
    await untilLogged('marker.test');

    const third = await issue('shop-3', ['shop.test']);
    await put(secret('shop', { ...third, key: 'garbage' }));
    await untilLogged('password; shop.test is served with the last valid certificate');
    await put(
      secret('shop', { ...third, cert: 'garbage' }),
      secret('fallback', { ...third, cert: 'garbage' }),
    );
    await untilLogged('no certificate; shop.test is served with the last valid certificate');
    await untilLogged('stays as it was');
    expect([await certificateOf('shop.test'), await certificateOf('')]).toEqual(['shop-2', 'fallback-2']);
    await put(secret('shop', third));
    await untilServed('shop.test', 'shop-3');
    await rm(join(dir, 'Secret-shop.json'));
    await untilServed('shop.test', 'fallback-2');
    expect(reloads()).toEqual([]);
  });

  test('another HAProxy accepts a ticket, also one rotation apart; keys rotate without a reload', async () => {
    const ssl = { sharedSecret: 'default/https' };
    let texts = await httpsChanges({}, Date.now());
    const other = await start(haproxy, [], {}, { ssl, secrets: [sharedSecret(texts)] });
    const { run, port, put, reloads } = await secureUp(haproxy.binary, {
      ssl,
      objects: [sharedSecret(texts)],
    });
    const resumes = async (from: number, at: number, maxVersion: 'TLSv1.2' | 'TLSv1.3'): Promise<boolean> => {
      const { session } = await secureGet(from, 'a.test', { maxVersion });
      return (await secureGet(at, 'a.test', { maxVersion, session })).resumed;
    };
    for (const [rotations, wanted] of [true, true, false].entries()) {
      await until(() => run.events().filter(({ event }) => event === 'applied').length === rotations, soon);
      expect([
        await resumes(port, other.port, 'TLSv1.3'),
        await resumes(other.port, port, 'TLSv1.2'),
      ]).toEqual([wanted, wanted]);
      texts = { ...texts, ...(await httpsChanges({ ...texts, rotated: '' }, Date.now())) };
      await put(sharedSecret(texts));
    }
    expect(reloads()).toEqual([]);
    const isTheSecrets = {
      ca: texts['tls.crt'],
      rejectUnauthorized: true,
      checkServerIdentity: () => undefined,
    };
    await secureGet(port, 'a.test', isTheSecrets);
    expect(other.site.rendered.plan.files).toContainEqual(
      expect.objectContaining({ path: 'ticket-keys/https', secret: true }),
    );
  });
}, versionsOfOwnLogic);

forNewestAnd('3.0', ({ binary }) => {
  test('OCSP responses of trusted authorities are stapled through renewals; other responders are not asked', async () => {
    const [trusted, tenant] = [await ocspAuthority(), await ocspAuthority()];
    const { port, put, untilServed, reloads } = await secureUp(binary, {
      env: { NODE_EXTRA_CA_CERTS: trusted.file },
      objects: [
        ...['shop', 'copy', 'own'].map((name) => secureIngress(name)),
        secret('own', await tenant.issue('own', 'own.test')),
        secret('shop', await trusted.issue('first', 'shop.test')),
      ],
    });
    const untilStapled = async (host: string, name: string): Promise<void> => {
      await untilServed(host, name);
      await until(() => isStapled(port, host), { deadlineMs: 10_000, what: `${host} staples for ${name}` });
    };
    await untilStapled('shop.test', 'first');
    const second = await trusted.issue('second', 'shop.test');
    await put(secret('shop', second));
    await untilStapled('shop.test', 'second');
    await put(secret('copy', second));
    await untilStapled('copy.test', 'second');
    await put(secret('shop', await tenant.issue('untrusted', 'shop.test')));
    await untilServed('shop.test', 'untrusted');
    await put(secret('shop', await trusted.issue('third', 'shop.test')));
    await untilStapled('shop.test', 'third');
    expect(tenant.requests()).toBe(0);
    expect(reloads()).toEqual([]);
  });
});

forEachVersion(({ binary }) => {
  test('the last valid certificate survives a restart, and is kept only while its Secret is invalid', async () => {
    const folder = await tempDir();
    const host = join(await tempDir(), 'host.yaml');
    await writeFile(host, JSON.stringify({ plugins: [{ use: '@haptic/state-file', options: { folder } }] }));
    const args = [`--host-config=${host}`];
    const good = await issue('good', ['shop.test']);
    const broken = secret('shop', { ...good, key: 'garbage' });
    const isKept = async (): Promise<boolean> =>
      (await readFile(join(folder, 'last-good-certificates'), 'utf8')).includes(btoa(good.key));

    const first = await secureUp(binary, { objects: [secureIngress('shop'), secret('shop', good)], args });
    await first.put(broken);
    await until(isKept, { ...soon, what: 'the certificate is kept' });
    process.kill(-first.run.pid, 'SIGKILL');
    await first.run.ended;

    const second = await secureUp(binary, { objects: [secureIngress('shop'), broken], args });
    expect(await second.certificateOf('shop.test')).toBe('good');
    await second.put(secret('shop', await issue('next', ['shop.test'])));
    await until(async () => !(await isKept()), { ...soon, what: 'the key is removed' });
  });
}, versionsOfOwnLogic);
