import { readFile } from 'node:fs/promises';
import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { backend, gateway, object, route, to } from '../support/gateway-objects.ts';
import { gatewayHarness } from './harness.ts';

const load = await gatewayHarness({ settings: { features: { enforced: { deny: ['192.0.2.1'] } } } });
const world = [
  gateway('main', [{ port: 8000 }, { port: 8001, protocol: 'TCP' }]),
  object('Gateway', 'foreign', {
    gatewayClassName: 'other',
    listeners: [{ name: 'a', port: 1, protocol: 'HTTP' }],
  }),
  route('app', [{ name: 'first', ...to('web') }]),
  route('db', [to('web')], {}, 'TCPRoute'),
  ...backend('web', 1),
  ...backend('auth', 1, 'sso'),
];
const on = (kind: string, name: string, sectionName?: string) => ({
  targetRefs: [{ kind, name, ...(sectionName && { sectionName }) }],
});
const [app, listener] = [on('HTTPRoute', 'app'), on('Gateway', 'main', 'l0')];
const policy = (name: string, spec: object, second = 0) => object('HAProxyRoutePolicy', name, spec, second);
const asking = { externalAuth: { to: { backend: { namespace: 'sso', name: 'auth', port: 80 } } } };
const grant = object('ReferenceGrant', 'sso/all', {
  from: [{ group: 'haproxy-haptic.org', kind: 'HAProxyRoutePolicy', namespace: 'default' }],
  to: [{ group: '', kind: 'Service' }],
});

interface Ancestor {
  readonly ancestorRef: { readonly kind: string };
  readonly conditions: readonly { readonly type: string; readonly reason: string }[];
}

test.each<[string, object, string, KubeObject[]?]>([
  ['a rule', { ...on('HTTPRoute', 'app', 'first'), hsts: 'a' }, 'Gateway'],
  ['a balance by hash', { ...app, backend: { balanceBy: { hash: [{ from: 'path' }] } } }, 'Gateway'],
  ['a missing route', { ...on('HTTPRoute', 'gone'), hsts: 'a' }, 'HTTPRoute TargetNotFound'],
  ['a missing rule', { ...on('HTTPRoute', 'app', 'frist'), hsts: 'a' }, 'HTTPRoute TargetNotFound'],
  ['a missing listener', { ...on('Gateway', 'main', 'l9'), hsts: 'a' }, 'Gateway TargetNotFound'],
  ["another controller's Gateway", { ...on('Gateway', 'foreign'), hsts: 'a' }, ''],
  ['a misspelt field', { ...app, alow: [] }, 'Gateway Invalid'],
  ['a route that enforces', { ...app, enforce: true }, 'Gateway Invalid'],
  [
    "a claim to be the operator's",
    { ...app, mirrors: [{ to: { url: 'http://a.b.svc', byOperator: true } }] },
    'Gateway Invalid',
  ],
  [
    'a check of another address',
    { ...app, backend: { healthCheck: { address: '192.0.2.1' } } },
    'Gateway Invalid',
  ],
  [
    "proxies that could pass the operator's guard",
    { ...on('Gateway', 'main'), clients: { trustedProxies: ['0.0.0.0/0'] } },
    'Gateway Invalid',
  ],
  ['an unknown cipher', { ...listener, clients: { tls: { ciphers: 'NONE-SUCH' } } }, 'Gateway Invalid'],
  ['a Service without a grant', { ...app, ...asking }, 'Gateway Invalid RefNotPermitted'],
  ['a Service with a grant', { ...app, ...asking }, 'Gateway', [grant]],
  [
    'a missing Service of no guard',
    { ...app, fallback: { name: 'gone', port: 80 } },
    'Gateway BackendNotFound',
  ],
  [
    'HTTP features for a TCP listener',
    { ...on('Gateway', 'main'), hsts: 'a', allow: [] },
    'Gateway PartiallyProgrammed',
  ],
  [
    'an older policy with its field',
    { ...app, hsts: 'a' },
    'Gateway Overridden',
    [policy('old', { ...app, hsts: 'b' })],
  ],
  [
    'an older one with one of two',
    { ...app, hsts: 'a', deny: [] },
    'Gateway PartiallyProgrammed',
    [policy('old', { ...app, hsts: 'b' })],
  ],
  [
    'a younger one with its field',
    { ...app, hsts: 'a' },
    'Gateway',
    [policy('new', { ...app, hsts: 'b' }, 9)],
  ],
  [
    'an enforced value',
    { ...app, hsts: 'a' },
    'Gateway Overridden',
    [policy('all', { ...on('Gateway', 'main'), enforce: true, hsts: 'b' })],
  ],
])('the status of a policy with %s', (_, spec, expected, more = []) => {
  const own = load([...world, ...more, policy('own', spec, 5)])
    .statuses()
    .find(({ object }) => object.metadata.name === 'own')!;
  const { ancestors } = own.fields({}, { generation: 1, time: 'now' }) as unknown as {
    ancestors: Ancestor[];
  };
  const words = ancestors.flatMap(({ ancestorRef, conditions }) => [
    ancestorRef.kind,
    ...conditions.flatMap(({ type, reason }) => (type === reason ? [] : reason)),
  ]);
  expect(words.join(' ')).toBe(expected);
});

test.each([
  ['client-address', 'base', { trustedProxies: [] }],
  ['frontend-bind-gateway', 'gateway', { tls: { minVersion: 'TLSv1.3' } }],
])('the status names a copy of the snippet %s that ignores a field', async (name, library, clients) => {
  const objects = [gateway('main', [{ port: 8000 }]), policy('own', { ...on('Gateway', 'main'), clients })];
  const statusIn = (loaded: typeof load) =>
    loaded(objects)
      .statuses()
      .find(({ object }) => object.metadata.name === 'own')!.content;
  expect(statusIn(load)).not.toContain('PartiallyProgrammed');
  const { templateSnippets } = parse(
    await readFile(new URL(`../releases/0.3.2/chart/libraries/${library}.yaml`, import.meta.url), 'utf8'),
  ) as { templateSnippets: Record<string, object> };
  const copied = await gatewayHarness({ templateSnippets: { [name]: templateSnippets[name] } });
  expect(statusIn(copied)).toMatch(new RegExp(`PartiallyProgrammed.*${name}`));
});

test('a policy takes effect when it comes, changes and goes', async () => {
  const programs = async (...policies: KubeObject[]) =>
    Buffer.from((await load([...world, ...policies]).render()).files.read('maps/features.map')).toString();
  const realm = (name: string) => policy('a', { ...listener, appRoot: `/${name}` });
  expect(await programs()).not.toContain('appRoot');
  expect(await programs(realm('one'))).toContain('one');
  expect(await programs(realm('two'))).toContain('two');
  expect(await programs(policy('a', { ...on('Gateway', 'foreign'), appRoot: '/two' }))).not.toContain(
    'appRoot',
  );
});
