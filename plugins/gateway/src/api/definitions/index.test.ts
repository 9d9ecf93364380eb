import { expect, test } from 'vitest';
import { objectChecks } from '../checks.ts';
import { violationsOf } from './index.ts';

const apiVersion = 'gateway.networking.k8s.io/v1';
const route = (spec: object, more: object = {}) => ({
  apiVersion,
  kind: 'HTTPRoute',
  metadata: { name: 'app' },
  spec,
  ...more,
});
const check = objectChecks.find((one) => one.apiVersion === apiVersion && one.kind === 'HTTPRoute')!;
const rule = { backendRefs: [{ name: 'web', port: 80 }] };

test.each([
  [route({ rules: [{ ...rule, filter: [] }] }), 'spec.rules.0.filter', /unknown field "filter".*filters/],
  [route({ rules: [{ matches: [{ pth: {} }] }] }), 'spec.rules.0.matches.0.pth', /path/],
  [route({}, { rules: [rule] }), 'rules', /unknown field "rules"/],
  [route({}, { metadata: { name: 'app', namepsace: 'shop' } }), 'metadata.namepsace', /namespace/],
  [route({ rules: [{ matches: [{ method: 'get' }] }] }), 'spec.rules.0.matches.0.method', /GET/],
  [route({ rules: [{ filters: [{ type: 'CORS' }] }] }), 'spec.rules.0.filters.0.cors', /missing/],
  [route({ rules: [{ timeouts: { request: '1d' } }] }), 'spec.rules.0.timeouts.request', /duration/],
])('a folder refuses %j', (object, path, message) => {
  expect(check.problems(object).map((problem) => [problem.path.join('.'), problem.message])).toEqual([
    [path, expect.stringMatching(message)],
  ]);
});

test.each([
  route({ rules: Array.from({ length: 17 }, () => rule) }),
  route({ hostnames: ['Shop.test'] }),
  route({ rules: [{ matches: [{ path: { value: '/a b' } }] }] }),
])('a folder warns of %j, whose meaning is clear', (object) => {
  expect([check.problems(object), violationsOf(object).length]).toEqual([[], 1]);
});
