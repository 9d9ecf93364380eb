import type { Fixtures, Rendered } from '@haptic/core/contract';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ingress, named, nginx, own, renderer, secret, service } from './fixtures.ts';

const host = 'shop.test';
const paths = ({ files }: Rendered): string => Buffer.from(files.read('maps/paths.map')).toString();

test('a render after any changes equals one of objects that were never seen', async () => {
  const ingresses = [
    ingress('main', {}, { host }),
    ingress('canary', nginx({ canary: 'true', 'canary-weight': '5' }), { host, to: 'new' }),
    ingress('regex', nginx({ 'use-regex': 'true' }), { host, path: '/v[0-9]' }),
    ingress('root', own({ 'auth-secret': 'users' }), { host, path: '/' }),
    ingress('moved', nginx({ 'permanent-redirect': 'https://new.test' }), { host, path: '/old' }),
    ingress('alias', nginx({ 'server-alias': 'taken.test', 'custom-headers': 'headers' })),
    ingress('taken', {}),
    ingress('beside', own({ 'allow-list': '10.0.0.1' }), { host: 'alias.test', path: '/admin' }),
    ingress('wide', own({ 'path-type': 'regex' }), { host: 'alias.test', path: '/.*' }),
  ];
  const state = fc.record({
    ingresses: fc.subarray(ingresses),
    services: fc.constantFrom(
      named.services,
      [...named.services, service('new')],
      [service('app', own({ balance: 'first' }))],
    ),
    annotationSecrets: fc.constantFrom([], named.annotationSecrets, [
      secret('users', { auth: 'ann::other' }),
    ]),
    annotationConfigMaps: fc.subarray(named.annotationConfigMaps),
  });
  const [warm, cold] = [await renderer(), await renderer()];
  const summary = ({ files, plan }: Rendered) => [
    files.entries.filter(({ path }) => path.startsWith('maps/')),
    plan.events,
  ];
  const nothing: Fixtures = { services: [], annotationSecrets: [], annotationConfigMaps: [] };
  await fc.assert(
    fc.asyncProperty(state, async (objects) => {
      await cold.render(nothing);
      expect(summary(await warm.render(objects))).toEqual(
        summary(await cold.render(structuredClone(objects))),
      );
    }),
  );
});

test.each([
  ['a canary', nginx({ canary: 'true', 'canary-weight': '100' }), 'shared'],
  ['an alias', nginx({ 'server-alias': host }), 'shared'],
  ['use-regex', nginx({ 'use-regex': 'true' }), 'strict'],
])('%s of another namespace leaves a host alone', async (what, annotations, hosts) => {
  const { render } = await renderer('3.4', { tenancy: { hosts } });
  const stranger = ingress('other', annotations, {
    namespace: 'third',
    ...(what !== 'an alias' && { host }),
  });
  const rendered = await render({
    ingresses: [ingress('main', {}, { host }), stranger],
    services: [service('app'), service('app', {}, 'third')],
  });
  expect(paths(rendered)).toContain(`i80/${host}/app/ shop_app_80\n`);
  expect(rendered.plan.events.map(({ object }) => object.name)).toContain('other');
});

test('equal annotations in two namespaces name two Secrets', async () => {
  const { render } = await renderer();
  const annotations = own({ 'auth-secret': 'users' });
  const { plan } = await render({
    ingresses: [ingress('main', annotations), ingress('other', annotations, { namespace: 'third' })],
    services: [service('app'), service('app', {}, 'third')],
  });
  expect(plan.events).toMatchObject([{ object: { name: 'other' }, reason: 'AnnotationObjectMissing' }]);
});

test('pods get the weights of their labels', async () => {
  const { render } = await renderer();
  const names = ['blue', 'other'];
  const endpoints = names.map((name, index) => ({
    addresses: [`127.0.0.${index + 1}`],
    targetRef: { kind: 'Pod', name },
  }));
  const annotations = own({ 'pod-groups': 'v=blue=7', 'pod-groups-per-pod': 'true' });
  const { files } = await render({
    ingresses: [ingress('main', { ...annotations, 'haproxy.org/load-balance': 'uri depth 2' })],
    endpointslices: [{ ...named.endpointslices[0]!, endpoints }],
    pods: names.map((name) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'shop', name, labels: { v: name } },
    })),
  });
  const text = Buffer.from(files.read('haproxy.cfg')).toString();
  expect(text).toMatch(/server blue .*weight 7.*\n.*server other .*weight 0/);
  expect(text).toContain('balance uri depth 2\n');
});

test('a mistake on a Service is reported there', async () => {
  const { render } = await renderer();
  const rendered = await render({
    ingresses: [ingress('main', {})],
    services: [service('app', own({ 'allow-list': 'all' }))],
  });
  expect(paths(rendered)).toContain('_503');
  expect(rendered.plan.events).toMatchObject([{ object: { kind: 'Service' }, reason: 'AnnotationInvalid' }]);
});
