import { expect, test } from 'vitest';
import { rankedHashes, withinHashBudget } from './hash-budget.ts';

const budget = { namespace: 16, total: 32, luaChecksBcrypt: true };

function hashes(namespace: string, count: number, start = '$2y$10$') {
  const objects = [{ apiVersion: 'v1', kind: 'Route', namespace, name: 'a' }];
  return Array.from({ length: count }, (_, index) => {
    return { key: `${namespace}.${start}${index}`, value: `${start}${namespace}${index}`, objects };
  });
}

function listed(...namespaces: ReturnType<typeof hashes>[]): Record<string, number | undefined> {
  const { userlist } = withinHashBudget(namespaces.flatMap(rankedHashes), budget);
  const groups = Map.groupBy(userlist, ({ key }) => key.split('.')[0]!);
  return Object.fromEntries([...groups].map(([namespace, own]) => [namespace, own.length]));
}

test.each([
  ['cost 10', '$2y$10$', 16],
  ['cost 12', '$2y$12$', 4],
  ['cost 5', '$2y$05$', 512],
  ['DES', 'ab', 4096],
])('a namespace has a limit for %s', (_, start, count) => {
  expect(listed(hashes('a', 5000, start))).toEqual({ a: count });
});

test('namespaces share the total, and a modest one keeps its hashes', () => {
  expect(listed(hashes('a', 99), hashes('b', 99), hashes('c', 99), hashes('z', 2))).toEqual({
    a: 10,
    b: 10,
    c: 10,
    z: 2,
  });
});

test('bcrypt hashes of others leave those of DES alone', () => {
  expect(listed(hashes('a', 16), hashes('b', 16), hashes('z', 4000, 'ab'))).toEqual({
    a: 16,
    b: 16,
    z: 4000,
  });
});

test('a hash that many routes and namespaces use counts once', () => {
  const shared = hashes('a', 16);
  expect(listed([...shared, ...shared], shared, shared, hashes('b', 16))).toEqual({ a: 16, b: 16 });
});

test('the order of objects does not change the list, which would cause a reload', () => {
  const all = [hashes('a', 40), hashes('b', 40, '$2y$09$'), hashes('c', 40, '$2y$11$')];
  const reversed = all.map((own) => own.toReversed()).toReversed();
  const [one, other] = [all, reversed].map(
    (own) => withinHashBudget(own.flatMap(rankedHashes), budget).userlist,
  );
  expect(one).toEqual(other);
});
