import { expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { documents, endpoints, service } from '../support/yaml-objects.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { secureGet } from '../routing/tls-client.ts';
import { tlsOrigin } from '../routing/tls-origin.ts';
import { authority, issue } from '../routing/tls-site.ts';
import { isSoak } from '../support/soak.ts';
import { secret, secureIngress, secureUp, soon } from './secure-up.ts';

const REQUESTS = isSoak ? 10_000 : 400;
const alice = await issue('alice', ['alice.test']);

/** Asks hosts in turn, each time with a full handshake. `wanted` has the certificates that a host may show. */
function traffic(port: number, wanted: ReadonlyMap<string, RegExp>) {
  const seen = { requests: 0, problems: [] as string[] };
  const stop = new AbortController();
  const client = async (): Promise<void> => {
    while (!stop.signal.aborted) {
      const [host, pattern] = [...wanted][seen.requests++ % wanted.size]!;
      try {
        const { status, certificate } = await secureGet(port, host, alice);
        if (status !== 200 || !pattern.test(certificate))
          seen.problems.push(`${host}: ${status} ${certificate}`);
      } catch (error) {
        seen.problems.push(`${host}: ${(error as Error).message}`);
      }
    }
  };
  const clients = Promise.all([client(), client(), client(), client()]);
  const end = async (): Promise<void> => {
    stop.abort();
    await clients;
  };
  onCleanup(end);
  const more = async (count: number): Promise<void> => {
    const goal = seen.requests + count;
    await until(() => seen.requests >= goal, { deadlineMs: 120_000 });
  };
  return { seen, more, end };
}

function authorities(...certificates: readonly string[]) {
  return { ...secret('clients', alice), type: 'Opaque', data: { 'ca.crt': btoa(certificates.join('\n')) } };
}

forEachVersion(({ binary }) => {
  test(
    'no handshake fails or gets a wrong certificate while certificates and hosts change',
    { timeout: 600_000 },
    async () => {
      const secrets = ['shop', 'fallback', 'pay1', 'pay2'].map(async (name) =>
        secret(name, await issue(name, [`${name}.test`])),
      );
      const { dir, port, put, untilServed, reloads } = await secureUp(binary, {
        ssl: { defaultCertificate: 'default/fallback' },
        objects: [...(await Promise.all(secrets)), secureIngress('shop'), authorities(authority.pair.cert)],
      });
      const wanted = new Map([
        ['shop.test', /^(?:shop|renewed)$/],
        ['app.example', /^fallback$/],
      ]);
      const { seen, more, end } = traffic(port, wanted);
      const isAdmitted = async (host: string, client: object): Promise<boolean> =>
        (await secureGet(port, host, client)).status === 200;
      const keepAsking = async (host: string, certificate: string): Promise<void> => {
        await untilServed(host, certificate);
        await until(() => isAdmitted(host, alice), soon);
        wanted.set(host, new RegExp(`^${certificate}$`));
        await more(REQUESTS / 5);
      };

      await put(secret('shop', await issue('renewed', ['shop.test'])));
      await keepAsking('shop.test', 'renewed');
      for (const [vault, pay] of [
        ['vault1', 'pay1'],
        ['vault2', 'pay2'],
      ] as const) {
        const server = await tlsOrigin(await issue(vault, [`${vault}.test`]));
        await renameIntoPlace(dir, `${vault}.yaml`, documents(service(vault), endpoints(vault, server)));
        await put(secureIngress(vault, { 'haproxy-haptic.org/ssl-passthrough': 'true' }, vault));
        await keepAsking(`${vault}.test`, vault);
        await put(secureIngress(pay, { 'haproxy-haptic.org/client-ca-secret': 'clients' }));
        await keepAsking(`${pay}.test`, pay);
        expect(await isAdmitted(`${pay}.test`, {})).toBe(false);
      }
      const next = await CertificateAuthority.create('next');
      const bob = await next.issue({ commonName: 'bob', names: ['bob.test'] });
      expect(await isAdmitted('pay2.test', bob)).toBe(false);
      await put(authorities(authority.pair.cert, next.pair.cert));
      await until(() => isAdmitted('pay2.test', bob), soon);
      await end();
      console.log(`${seen.requests} handshakes and requests, ${seen.problems.length} wrong or failed`);
      expect(seen.problems).toEqual([]);
      expect(reloads(), 'for the first host of each kind').toHaveLength(2);
    },
  );
}, versionsOfOwnLogic);
