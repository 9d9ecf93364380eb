import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DIALECTS } from '../../lib/presets/src/shipped-libraries.ts';
import { reportText } from '../../cli/src/reports/migration.ts';
import type { Report } from '../../lib/migrate/src/report.ts';
import { haptic } from '../e2e/haptic-process.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { applications, folderOf, ingress, NGINX, plan } from './plan.ts';

// The comments in the manifests are the expected results. They are model-labelled.
test.each(DIALECTS)('ten applications of %s get the right report', async (controller) => {
  const { report, objects } = await plan(join(applications, controller));
  expect(report.ingresses).toHaveLength(10);
  for (const found of report.ingresses) {
    const text = await readFile(join(applications, controller, `${found.name}.yaml`), 'utf8');
    const expected = Array.from(
      text.matchAll(/^ {4}(\S+): .* # (\w+)$/gm),
      ([, name, kind]) => `${name} ${kind}`,
    );
    const isBlocked = text.includes('Blocked.');
    expect
      .soft(
        found.items
          .filter(({ name }) => name !== 'ambiguousPaths')
          .map(({ name, kind }) => `${name} ${kind}`)
          .toSorted(),
        found.name,
      )
      .toEqual(expected.toSorted());
    expect.soft([found.controller, found.verdict === 'blocked'], found.name).toEqual([controller, isBlocked]);
    expect(found.items.filter(({ kind, message }) => kind !== 'exact' && message === '')).toEqual([]);
    const written = objects.find(({ metadata }) => metadata.name === found.name)!;
    expect(written.metadata.annotations?.['haproxy-haptic.org/rules'] === 'respond 503').toBe(isBlocked);
  }
  expect(JSON.stringify([report, objects])).not.toContain('jane');
});

test('the Ingresses that will refuse some paths with %2F are told, with the switch', async () => {
  const annotations = { [`${NGINX}allowlist-source-range`]: '10.0.0.0/8' };
  const { report } = await plan([
    ingress('a', annotations),
    ingress('b', {}, { host: 'a.test', services: ['other'] }),
    ingress('c', annotations, { services: ['app', 'other'] }),
    ingress('d', { [`${NGINX}auth-url`]: 'http://app.default.svc/check' }),
  ]);
  const told = report.ingresses.filter(({ items }) => items.some(({ name }) => name === 'ambiguousPaths'));
  expect(told.map(({ name, verdict }) => `${name} ${verdict}`)).toEqual(['b differs']);
  expect(JSON.stringify(told)).toContain('haproxy-haptic.org/ambiguous-paths: allow');
});

test('annotations of the other nginx controller are named', async () => {
  const { report } = await plan([ingress('a', { 'nginx.org/basic-auth-secret': 'users' })]);
  expect(report.ingresses).toMatchObject([
    { verdict: 'blocked', items: [{ name: 'nginx.org/basic-auth-secret' }] },
  ]);
});

test("the controller's ConfigMap, conflicts and absent Secrets are reported", async () => {
  const { report, objects } = await plan([
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'controller', labels: { 'app.kubernetes.io/name': 'ingress-nginx' } },
      data: {
        'whitelist-source-range': '10.0.0.0/8',
        'use-forwarded-headers': 'true',
        'proxy-body-size': 'huge',
      },
    },
    ingress('a', {
      [`${NGINX}auth-type`]: 'basic',
      [`${NGINX}auth-secret`]: 'users',
      'example.test/owner': 'shop',
    }),
    ingress('b', {}, { host: 'a.test' }),
    ingress('c', { [`${NGINX}app-root`]: '\x1B[2J' }),
  ]);
  expect(report.configMaps[0]?.items.map(({ kind }) => kind)).toEqual(['invalid', 'differs', 'exact']);
  expect(report.values).toMatchObject({
    ingressClass: { shadow: ['nginx'] },
    config: {
      settings: {
        ssl: { hsts: 'max-age=31536000; includeSubDomains' },
        annotations: { defaults: { [`${NGINX}allowlist-source-range`]: '10.0.0.0/8' } },
      },
    },
  });
  expect(objects[0]?.metadata.annotations).toMatchObject({
    'example.test/owner': 'shop',
    'haproxy-haptic.org/allow-list': '10.0.0.0/8',
    'haproxy-haptic.org/auth-secret': 'users',
  });
  expect(report.ingresses.map(({ name, verdict, items }) => [name, verdict, items[0]?.name])).toEqual([
    ['b', 'incomplete', 'RouteShadowed'],
    ['c', 'incomplete', `${NGINX}app-root`],
    ['a', 'differs', `${NGINX}auth-secret`],
  ]);
  expect(reportText(report, (_, text) => text)).not.toContain('\x1B');
});

test('authentication that would fail, cannot be checked or never worked is told apart', async () => {
  const inside = { [`${NGINX}auth-url`]: 'http://auth.sso.svc/check' };
  const { report } = await plan(
    [
      ingress('outside', { [`${NGINX}auth-url`]: 'https://sso.test/check' }),
      ingress('inside', inside),
      ingress('dropped', { ...inside, [`${NGINX}auth-request-redirect`]: '$request_uri' }),
      ingress('typeless', { [`${NGINX}auth-secret`]: 'users' }),
    ],
    { set: { externalNames: false } },
  );
  expect(
    report.ingresses.map(({ name, verdict, items }) => [name, verdict, items[0]?.name === 'unprotected']),
  ).toEqual([
    ['outside', 'blocked', false],
    ['dropped', 'incomplete', true],
    ['typeless', 'incomplete', true],
    ['inside', 'differs', false],
  ]);
});

test('an annotation of one Service stays with its paths', async () => {
  const metadata = {
    name: 'admin',
    annotations: { 'haproxy-ingress.github.io/allowlist-source-range': '10.0.0.0/8' },
  };
  const service = { apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ port: 80 }] } };
  const { objects } = await plan([ingress('a', {}, { services: ['app', 'admin'] }), service], {
    from: 'haproxy-ingress',
  });
  expect(objects).toMatchObject(
    ['/app', '/admin'].map((path) => ({ spec: { rules: [{ http: { paths: [{ path }] } }] } })),
  );
  expect(objects.map(({ metadata }) => metadata.annotations?.['haproxy-haptic.org/allow-list'])).toEqual([
    undefined,
    '10.0.0.0/8',
  ]);
});

forEachVersion(
  ({ binary }) => {
    test('the command sends requests, writes files and has exit codes', async () => {
      const out = join(await tempDir(), 'move');
      const args = [
        'migrate',
        '--resources',
        await folderOf([ingress('a', { [`${NGINX}from-to-www-redirect`]: 'true' })]),
      ];
      const { stdout, ...result } = await haptic([
        ...args,
        '--haproxy',
        binary,
        '--out',
        out,
        '--output',
        'json',
      ]);
      expect(result).toMatchObject({ exitCode: 0 });
      const { requests } = JSON.parse(stdout) as Report;
      expect(requests[0]).toMatchObject({
        outcome: 'ours',
        expected: '308 http://ww1.test:80/foo',
        answer: '308 http://ww1.test/foo',
      });
      expect(await readdir(out)).toEqual([
        'objects',
        'report.html',
        'report.json',
        'takeover.yaml',
        'values.yaml',
      ]);
      expect(await haptic([...args, '--no-requests', '--fail-on', 'differs'])).toMatchObject({ exitCode: 1 });
      expect(await haptic([...args, '--out', out])).toMatchObject({ exitCode: 2, stdout: '' });
      expect(await haptic([...args, '--class', 'other'])).toMatchObject({ exitCode: 2, stdout: '' });
    });
  },
  ['3.4'],
);

test.each([
  ['default', [], 'differs'],
  ['sso', [], 'blocked'],
  ['sso', ['sso/oauth2'], 'differs'],
])(
  'an auth-url to a route of the namespace %s, with the listed Services %j, is %s',
  async (namespace, listed, verdict) => {
    const login = {
      ...ingress('login', {}, { host: 'app.test', services: ['oauth2'] }),
      metadata: { name: 'login', namespace },
    };
    const app = ingress('app', { [`${NGINX}auth-url`]: 'https://$host/oauth2/auth' });
    const { report } = await plan([app, login], {
      set: { externalNames: false, features: { otherNamespaces: listed } },
    });
    const found = report.ingresses.find(({ name }) => name === 'app');
    expect(found?.verdict).toBe(verdict);
    expect(JSON.stringify(found).includes('leads to the Service sso/oauth2')).toBe(verdict === 'blocked');
  },
);
