import { expect, test } from 'vitest';
import { httpsChanges } from './https-secret.ts';

const [NOW, HOUR] = [Date.parse('2030-01-01'), 3_600_000];
const first = await httpsChanges({}, NOW);

test('after six hours the oldest ticket key gives way to a new one, and the certificate stays', async () => {
  expect(await httpsChanges(first, NOW + 5 * HOUR)).toEqual({});
  const next = await httpsChanges(first, NOW + 6 * HOUR);
  const [before = [], after = []] = [first, next].map(({ tickets = '' }) => tickets.trim().split('\n'));
  expect(after.slice(0, 2)).toEqual(before.slice(1));
  expect(new Set([...before, ...after]).size).toBe(4);
  expect(next).not.toHaveProperty(['tls.crt']);
});

test('the keys of logins move on after a week', async () => {
  expect(await httpsChanges(first, NOW + 167 * HOUR)).not.toHaveProperty('logins');
  const { logins = '' } = await httpsChanges(first, NOW + 168 * HOUR);
  expect(logins.split('\n').slice(0, 2)).toEqual(first['logins']!.split('\n').slice(1, 3));
});

test.each([
  [{ tickets: 'garbage' }, ['tickets', 'rotated']],
  [{ rotated: '' }, ['tickets', 'rotated']],
  [{ rotated: '2099-01-01' }, ['tickets', 'rotated']],
  [{ 'tls.crt': 'garbage' }, ['tls.crt', 'tls.key']],
])('a damaged part is made again: %j', async (damage, keys) => {
  expect(Object.keys(await httpsChanges({ ...first, ...damage }, NOW))).toEqual(keys);
});
