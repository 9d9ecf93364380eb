import { generateKeyPairSync } from 'node:crypto';
import { expect, test } from 'vitest';
import { endpointOf } from './discovery.ts';
import { readKeys } from './shipped/jwt/keys.ts';

test.each([
  'null',
  '[]',
  '{"issuer":{"toString":1}}',
  `{"issuer":${'['.repeat(60_000)}${']'.repeat(60_000)}}`,
])('a document of another shape is a problem, and no exception: %#', (text) => {
  expect(endpointOf('https://issuer.test', text, 'jwks_uri')).toHaveProperty('problem');
});

test('a key that no token would be tried with is refused', () => {
  const pem = () =>
    generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ type: 'spki', format: 'pem' });
  const keys = (length: number) => readKeys(Array.from({ length }, pem).join(''));
  expect([keys(4), keys(5)]).toMatchObject([
    { keys: { length: 4 } },
    { problem: expect.stringContaining('at most 4 keys') as string },
  ]);
});
