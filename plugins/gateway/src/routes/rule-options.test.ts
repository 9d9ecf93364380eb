import { backendFeaturesProblem, featuresProblem, longestDuration } from '@haptic/routing';
import { expect, test } from 'vitest';
import { routeSpec } from '../api/route.ts';
import { combine } from './filters.ts';
import { optionsOf } from './rule-options.ts';

const route = { apiVersion: 'v1', kind: 'HTTPRoute', metadata: { namespace: 'shop', name: 'app' } };
const effectOf = (rule: object, index = 0) =>
  combine(optionsOf(routeSpec.parse({ rules: [rule] }).rules[0]!, index, route));

const DURATIONS = ['0s', '1ms', '596h', '597h', '99999h99999h99999h99999h'];

test.each([
  ...DURATIONS.flatMap((time) => [
    { timeouts: { request: time } },
    { timeouts: { request: time, backendRequest: time }, retry: {} },
    {
      sessionPersistence: { absoluteTimeout: time, idleTimeout: time, cookie: { lifetimeType: 'Permanent' } },
    },
  ]),
  { retry: { attempts: 2 ** 31 - 1, codes: [400, 599] } },
])('the extreme %j is served', (rule) => {
  const { problem, features = {}, backend = {} } = effectOf(rule);
  expect(problem ?? featuresProblem(features) ?? backendFeaturesProblem(backend)).toBeUndefined();
});

test.each([
  ['0s', 0],
  ['1m30s', 90_000],
  ['1680h', longestDuration],
])('the time-out %s is %i ms', (request, server) => {
  expect(effectOf({ timeouts: { request } }).features?.timeouts).toMatchObject({ server });
});

test.each([
  [
    { sessionName: 'AUTH', cookieConfig: { lifetimeType: 'Permanent' } },
    { cookie: { name: 'AUTH', lifetimeType: 'Permanent' } },
    { name: 'AUTH', path: '/', maxAgeSeconds: 3600 },
  ],
  [
    { type: 'Header', sessionName: 'X-Pod' },
    { type: 'Header', header: { name: 'X-Pod' } },
    { name: 'X-Pod', asHeader: true },
  ],
])('session persistence of v1.6, %j, equals that of v1.7', (old, present, cookie) => {
  for (const fields of [old, present])
    expect(effectOf({ sessionPersistence: { absoluteTimeout: '1h', ...fields } }).backend).toMatchObject({
      cookie,
    });
});

test('each rule has a cookie name of its own', () => {
  const [first, second] = [0, 1].map(
    (index) => effectOf({ sessionPersistence: {} }, index).backend?.cookie?.name,
  );
  expect(first).not.toBe(second);
});

test('no attempts switch retries off', () => {
  expect(effectOf({ retry: { attempts: 0 } }).backend?.retry).toMatchObject({ retries: 0 });
});
