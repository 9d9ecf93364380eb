import type { Shape } from '@haptic/agent/protocol';
import type { Fixtures, KubeObject } from '@haptic/core/contract';
import { fixtureView, overlay } from '@haptic/core/store';
import { memoryLog } from '@haptic/core/testing';
import { impactOnSample } from '@haptic/impact/effects';
import { servedOf } from '@haptic/inspect/why';
import { onceOnlyPreset } from '@haptic/presets';
import { compose } from '@haptic/presets/compose';
import { afterAll, expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { ingress, ingressClass, secret, service, slice } from '../support/objects.ts';

const call = { signal: new AbortController().signal, caller: 'validate' } as const;
const namespace = 'shop';
const authority = await CertificateAuthority.create('sites');

async function certificate(name: string, host: string): Promise<KubeObject> {
  const { cert, key } = await authority.issue({ commonName: host, names: [host] });
  return secret(name, { 'tls.crt': cert, 'tls.key': key }, { namespace, type: 'kubernetes.io/tls' });
}

const home = (secretName?: string, host = 'shop.test') =>
  ingress(host === 'shop.test' ? 'home' : 'apps', {
    namespace,
    host,
    service: 'web',
    spec: secretName ? { tls: [{ hosts: [host], secretName }] } : {},
  });
const rule = (name: string, path: string, own: Readonly<Record<string, string>> = {}) =>
  ingress(name, {
    namespace,
    host: 'shop.test',
    paths: { [path]: 'web' },
    annotations: Object.fromEntries(
      Object.entries(own).map(([key, text]) => [`haproxy-haptic.org/${key}`, text]),
    ),
  });

const objects: Fixtures = {
  ingressclasses: [ingressClass],
  services: [service('web', { namespace })],
  endpointslices: [slice('web', ['127.0.0.1'], 9, { namespace })],
  certificates: [
    await certificate('tls', 'shop.test'),
    await certificate('next', 'shop.test'),
    await certificate('other', 'other.test'),
    await certificate('apps', '*.apps.test'),
  ],
  ingresses: [
    home('tls'),
    home('apps', '*.apps.test'),
    rule('admin', '/admin', { 'allow-list': '10.0.0.0/8' }),
    rule('old', '/old', { redirect: 'https://new.test/' }),
  ],
};

const controller = await compose({ preset: onceOnlyPreset({ haproxyOptional: true }, {}), log: memoryLog() });
afterAll(() => controller.close());
const { pipeline, host } = controller;
const settings = { ssl: { listeners: { 'i80-tls': { bind: ':8443' } } } };
const sources = (await pipeline.load(call)).sources.toSpliced(-1, 1, {
  kind: 'config',
  name: 'test',
  spec: { settings },
});
const { config } = pipeline.prepare(pipeline.merge({ sources }), () => true);
const view = fixtureView(config.watchedResources, objects);

async function served(changed: readonly KubeObject[]) {
  const proposals = changed.map((object) => ({
    watch: object.kind === 'Secret' ? 'certificates' : 'ingresses',
    object,
  }));
  const fleet = { haproxyVersion: '3.4.0', paths: { base: '/etc/haproxy', workerSocket: '/worker.sock' } };
  const input = { config, fleet, view: overlay(view, proposals) };
  const services = { use: host.use.bind(host), tryUse: host.tryUse.bind(host) };
  return servedOf(services, { input, rendered: await pipeline.render(input, call) });
}

/** What a change does to requests of one shape, in the words after the share. */
async function effects(changed: KubeObject, shape: Partial<Shape>): Promise<string> {
  const usual = { listener: 'i80', scheme: 'https', host: 'shop.test', method: 'GET', path: '/' } as const;
  const shapes = [{ ...usual, headers: [], requests: 200, sampled: 200, ...shape }];
  const impact = await impactOnSample(await served([]), await served([changed]), {
    shapes,
    minutes: 60,
    isWhole: true,
  });
  return (impact?.statements ?? [])
    .map(({ tone, text }) => `${tone}: ${/(?:would|may) .*/.exec(text)![0]}`)
    .join('\n');
}

const WRONG = 'harm: would get a certificate for another name, which clients refuse';
const UNKNOWN = 'change: may be answered differently; the sample cannot tell';
const ambiguous = { path: '/files/{x}', isAmbiguous: true } as const;

test.for<[string, KubeObject, Partial<Shape>, string]>([
  ['TLS is dropped', home(), {}, WRONG],
  ['the Secret is missing', home('tsl'), {}, WRONG],
  ['the Secret is for another host', home('other'), {}, WRONG],
  ['the Secret gets another certificate', await certificate('tls', 'other.test'), {}, WRONG],
  ['a wildcard gets a wrong Secret', home('tls', '*.apps.test'), { host: 'a.apps.test' }, WRONG],
  ['another Secret fits, too', home('next'), {}, ''],
  ['the certificate is renewed', await certificate('tls', 'shop.test'), {}, ''],
  ['TLS ends at a proxy in front', home('other'), { scheme: 'proxied' }, ''],
  [
    'a redirect gets another target',
    rule('old', '/old', { redirect: 'https://newer.test/' }),
    { path: '/old' },
    'change: would be redirected elsewhere',
  ],
  ['a redirect keeps its target', rule('new', '/new'), { path: '/old' }, ''],
  ['an ambiguous path, and a new rule apart from the guards', rule('new', '/new'), ambiguous, ''],
  ['an ambiguous path, and a new rule below a guard', rule('new', '/admin/open'), ambiguous, UNKNOWN],
  [
    'an ambiguous path, and a new guard',
    rule('new', '/new', { 'allow-list': '10.0.0.0/8' }),
    ambiguous,
    UNKNOWN,
  ],
  [
    'an ambiguous path, and a first route that is closed',
    ingress('closed', {
      namespace,
      host: '*.apps.test',
      paths: { '/admin': 'web' },
      annotations: { 'haproxy-haptic.org/auth-secret': 'missing' },
    }),
    { ...ambiguous, host: 'a.apps.test' },
    UNKNOWN,
  ],
  ['an ambiguous path, and a dropped guard', rule('admin', '/admin'), ambiguous, UNKNOWN],
])('%s', async ([, changed, shape, expected]) => {
  expect(await effects(changed, shape)).toBe(expected);
});
