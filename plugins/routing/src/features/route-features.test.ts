import { expect, test } from 'vitest';
import { anyHost } from '../model/host.ts';
import { prepareRoute, type PreparedRoute } from '../match/prepared-route.ts';
import type { Route } from '../model/route.ts';
import { describeFeatures } from './describe.ts';
import type { Features, Text } from './model.ts';
import { programEntries } from './route-entries.ts';

function routeWith(features: Features): Route {
  return {
    origin: {
      object: { apiVersion: 'v1', kind: 'Route', namespace: 'shop', name: 'app' },
      rule: 0,
      index: 0,
    },
    listener: { portKey: 'i80', host: anyHost, fallThrough: 'namespace' },
    host: anyHost,
    path: { kind: 'regex', value: '/' },
    conditions: [],
    targets: [
      { to: { kind: 'backend', backend: { namespace: 'shop', service: 'app', port: 80 } }, weight: 1 },
    ],
    features,
  };
}

const prepared = (features: Features) => prepareRoute(routeWith(features)) as PreparedRoute;
const asks = (url: Text): Features => ({ externalAuth: { to: { url } } });
const users = (hash: string, length = 1): Features => ({
  basicAuth: { realm: '', users: Array.from({ length }, () => ({ name: 'jane', hash })) },
});

test.each<[Features, string]>([
  [{ alow: [] } as Features, 'did you mean "allow"'],
  [asks('ftp://a.test'), 'expected http(s)'],
  [asks('http://a.test@b.test'), 'expected http(s)'],
  [asks(['http://a.test', { from: 'query' }]), 'expected http(s)'],
  [asks(['http://', { from: 'header', name: 'x' }]), 'expected http(s)'],
  [asks(['http://', { from: 'host' }, ':81']), 'needs a rule with an exact host'],
  [users('password'), 'user 1 has an unknown hash'],
  [users(`$2y$13$${'a'.repeat(53)}`), 'too slow'],
  [users(`$5$rounds=999999$a$${'a'.repeat(43)}`), 'too slow'],
  [{ requestHeaders: [{ kind: 'remove', name: 'Content-Length' }] }, 'length of a body'],
  [{ hsts: '\ud800' }, 'hsts'],
  [{ rewrites: [{ kind: 'prefix', path: '/' }] }, 'no prefix'],
])('invalid features close their route: %#', (features, problem) => {
  expect(prepared(features)).toMatchObject({
    value: expect.stringMatching(/^_503\|=\w+\|\|closed$/),
    backends: [],
    features: { problem: expect.stringContaining(problem) as string },
  });
});

test('a route without features takes the fast path, and one with features needs the library to be served', () => {
  expect(prepared({}).value).toBe('shop_app_80');
  expect(prepared({ allow: [] }).value).toMatch(/^_503\|/);
});

test('nothing public depends on a password', () => {
  const [one, other] = ['{PLAIN}one', '{PLAIN}other'].map((hash) => {
    const route = prepared(users(hash));
    return [route.value, programEntries(route), describeFeatures(route.route)];
  });
  expect(one).toEqual(other);
});
