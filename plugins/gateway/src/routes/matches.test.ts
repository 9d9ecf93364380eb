import { expect, test } from 'vitest';
import { routeSpec } from '../api/route.ts';
import { matchOf } from './matches.ts';

const translated = (match: object) =>
  matchOf(routeSpec.parse({ rules: [{ matches: [match] }] }).rules[0]!.matches[0]!);
const type = 'RegularExpression';

test.each([
  [
    { service: 'a.B', method: 'Get' },
    { kind: 'exact', value: '/a.B/Get' },
  ],
  [{ service: 'a.B' }, { kind: 'prefix', value: '/a.B' }],
  [{}, { kind: 'prefix', value: '/' }],
  [{ method: 'Get' }, { kind: 'regex', value: '/(?:[^/]+)/(?:Get)$', followsPrefixes: true }],
  [
    { type, service: '^a.*$' },
    { kind: 'regex', value: '/(?:a.*)/(?:[^/]+)$', followsPrefixes: true },
  ],
  [
    { type, service: 'a|b', method: 'G.*' },
    { kind: 'regex', value: '/(?:a|b)/(?:G.*)$' },
  ],
])('the method %j of gRPC is the path %j', (method, path) => {
  expect({ ...translated({ method }).path, writtenLength: undefined }).toEqual(path);
});

test('one character of a service ranks above the longest method', () => {
  const rank = (method: object): number => translated({ method: { type, ...method } }).path.writtenLength!;
  expect(rank({ service: 'a' })).toBeGreaterThan(rank({ method: 'a'.repeat(1024) }));
  expect(rank({ service: 'a', method: 'bb' })).toBeGreaterThan(rank({ service: 'a', method: 'b' }));
});

test('of equivalent names only the first counts; those of headers ignore case', () => {
  const pairs = ['a', 'A', 'a'].map((name, index) => ({ name, value: String(index) }));
  const { conditions } = translated({ headers: pairs, queryParams: pairs });
  expect(conditions.map((one) => Object.values(one).join(' '))).toEqual([
    'header a 0 exact',
    'query a 0 exact',
    'query A 1 exact',
  ]);
});
