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
/** Slow hashes of the password `a`. */
const slow = [
  '$5$rounds=20000$1$vwOSRJGHJhlE.H1.dZw44AQNPyRH1O5gOBTLgS/i3/.',
  '$5$rounds=20000$2$eNZZtMqFK6UrE2TQDJF95U5yjjKGjxGE528uk2e09/1',
  '$5$rounds=20000$3$Cto4gHwOaczlyN/i9SuiM8tPZWO69MZh7hJ4Z.D3zT8',
  '$5$rounds=20000$4$GnWFRSetg9jFgoEHnIsXksqN2fbTsncxMkroUDVfCe/',
  '$5$rounds=20000$5$rl1zJK8JBMzkL6XKkYhslHEsHpfzDa9IySE9.12GF6A',
  '$5$rounds=20000$6$ksumDecQ.XtnN.8VomIT0zEHgeTeGyQvh/.YnHDR7vA',
  '$5$rounds=20000$7$LInmZQ4s5hPQzgtH8rpvCpj3eq.WJ.5e0S9mT3KnjQ9',
  '$5$rounds=20000$8$G8UcEhBiZ3UTxB69oCN9EjJ8Vc3vxSvX46KF2FepnhA',
  '$5$rounds=20000$9$c12FIN1MSAAJqQoFXjJqs4Kg70.u6cnrJiRwkxkdMR.',
  '$5$rounds=20000$10$3fBRPHSWTiGASMJTClAU1XEu7QzjOCXgwfyh1slG5M4',
  '$5$rounds=20000$11$9j6L1.LLPrjGgO4L0DIgwy7M82XQ3X6zVW8B12nWAtB',
  '$5$rounds=20000$12$7B9VMy9cHUwXf6KrDf6pWPHZvq/.BYXsELsIgh8eNi3',
  '$5$rounds=20000$13$YqSh8bJ3Baz62V9Q8trZh6CF8/Fr4XqjDY2jNEs2lCB',
  '$5$rounds=20000$14$iYF7Hp8uUAxHLtcFheF8M09Blcwzi1pBSffIlqG24OC',
  '$5$rounds=20000$15$ELv.iLDOKLairElsFgNrbzVExntWWJtz8CEaMsH6v.B',
  '$5$rounds=20000$16$cOoEqzm/siQwCuwnWv3ALU/riFqEscAxixiLC9qZwFC',
];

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
      guarded('greedy', 'greedy', slow),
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
    'variants beyond the 72 bytes that bcrypt reads take one check',
    async () => {
      const variants = Array.from({ length: 14 }, (_, index) =>
        statusOf('costly', 'u0', `${'a'.repeat(72)}${index}`),
      );
      expect(new Set(await Promise.all(variants))).toEqual(new Set([200]));
    },
  );

  test.runIf(haproxy.minor === '3.4')(
    'right passwords use up the time of their own tenant only',
    async () => {
      const statuses = await Promise.all(slow.map((_, index) => statusOf('greedy', `u${index}`, 'a')));
      expect(new Set(statuses)).toEqual(new Set([200, 429]));
      expect(await statusOf('greedy', `u${statuses.indexOf(200)}`, 'a')).toBe(200);
      expect(await statusOf('modest', 'u0', 'sécret:with more than thirty-two bytes')).toBe(200);
    },
  );
});
