import type { Features, Route } from '@haptic/routing';
import { beforeAll, expect, test } from 'vitest';
import { forEachVersion } from '../haproxy/versions.ts';
import { echoPort, featureSite, route, siteOptions, type FeatureSite } from './site.ts';

const SALT = 'Zq9/Abcdefghijklmnop.e';
/** Passwords and their hashes, made by crypt(3). */
const vectors = [
  ['', `$2a$04$${SALT}t7ibc.9nVfrTBZEotMqkXPsln7ENfP.`],
  ['a', `$2b$04$${SALT}/.h1Wc6TlGMuHXpitTR2GNxsu7/5BAK`],
  ['sécret:ü', `$2y$04$${SALT}IaES9f3O9SNb0WYZw/yrdW1jCBkqLli`],
  ['x'.repeat(71), `$2b$04$${SALT}z6dfy8sff/4dlndCrzpywO2cFgAiOnS`],
  ['x'.repeat(72), `$2y$04$${SALT}yS6OMXzOJmF3ND5Kj0FYnZyUdMsZNCW`],
  ['long'.repeat(25), `$2a$04$${SALT}INlw2Txi8QRDl6EmiAZQ2DIgd1O1efS`],
] as const;
const ofCost12 = `$2y$12$${SALT}jZYzxCo/nVXeSBQqJUzPBUGJA7lLp4K`;

function guarded(namespace: string, name: string, hashes: readonly string[]): Route {
  const features: Features = {
    basicAuth: { realm: '', users: hashes.map((hash, index) => ({ name: `u${index}`, hash })) },
  };
  const { origin, ...rest } = route(name, features);
  return { ...rest, origin: { ...origin, object: { ...origin.object, namespace } } };
}

forEachVersion((haproxy) => {
  let site: FeatureSite;
  beforeAll(async () => {
    const routes = [
      // The hash of cost 12 takes the whole budget of its namespace.
      guarded('crowded', 'beyond', [...vectors.map(([, hash]) => hash), ofCost12]),
      guarded('crowded', 'costly', [ofCost12]),
      guarded('modest', 'modest', ['$2y$05$abcdefghijklmnopqrstuu/xigufL727A9oNAPDNuy6EV6h0Ql1Xy']),
    ];
    const options = siteOptions(routes, { app: [await echoPort('app')] });
    const templateSnippets = { 'global-test': { template: 'nbthread 1\n' } };
    const features = { passwordHashes: { namespace: 4 } };
    site = await featureSite(haproxy, { ...options, config: { templateSnippets } }, { features });
  });
  const statusOf = async (name: string, user: string, password: string): Promise<number> => {
    const authorization = `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
    return (await site.ask(name, { headers: { authorization } })).status;
  };

  test('hashes beyond the budget stay out of haproxy.cfg, and are checked all the same', async () => {
    expect(site.rendered.files.read('haproxy.cfg').toString()).not.toContain('$04$');
    expect(site.rendered.plan.events).toMatchObject([
      { object: { name: 'beyond' }, reason: 'PasswordHashesBeyondBudget' },
    ]);
    for (const [index, [password]] of vectors.entries()) {
      const tries = [password, password, `y${password}`].map((text) => statusOf('beyond', `u${index}`, text));
      expect(await Promise.all(tries)).toEqual([200, 200, 401]);
    }
  });

  test.runIf(haproxy.minor === '3.4')(
    'right passwords use up the time of their own tenant only',
    async () => {
      // bcrypt reads 72 bytes, so each of these is right and new.
      const variant = (index: number): Promise<number> =>
        statusOf('costly', 'u0', `${'a'.repeat(72)}${index}`);
      const statuses = await Promise.all(Array.from({ length: 14 }, (_, index) => variant(index)));
      expect(new Set(statuses)).toEqual(new Set([200, 429]));
      expect(await variant(statuses.indexOf(200))).toBe(200);
      expect(await statusOf('modest', 'u0', 'sécret:with more than thirty-two bytes')).toBe(200);
    },
  );
});
