import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { objectRef, type HostTls } from '@haptic/routing';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { haptic, root } from '../e2e/haptic-process.ts';
import { backend, route, to } from '../features/site.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic, type Haproxy } from '../haproxy/versions.ts';
import { releases } from '../releases/index.ts';
import { replaceOnce } from './libraries.ts';
import { secureGet, type SecureRequest } from './tls-client.ts';
import { rsaPair } from './tls-secrets.ts';
import { authority, ingress, issue, SELF_SIGNED, start } from './tls-site.ts';

// Operators replace a snippet by an edited copy, which keeps the text of its release through upgrades.

interface Library {
  readonly haproxyConfig: object;
  readonly files: object;
  readonly templateSnippets: Readonly<Record<string, { readonly template: string }>>;
}

const released = (name: string): Library =>
  parse(readFileSync(join(releases[0]!.chart, `libraries/${name}.yaml`), 'utf8')) as Library;
const base = released('base');
const copies = { ...base.templateSnippets, ...released('ssl').templateSnippets };
const snippet = (name: string, template: string): object => ({ templateSnippets: { [name]: { template } } });
const bindOptions = (more: string): object =>
  snippet('ssl-bind-options', `${copies['ssl-bind-options']!.template} ${more}`);

const pair = await issue('shop', ['shop.test']);
const shop = ingress('shop', ['shop.test'], [{ secretName: 'shop' }]);
const [pay, passed] = [
  ingress('pay', ['pay.test', '*.pay.test'], []),
  ingress('passed', ['passed.test'], []),
];
const hostTls: readonly HostTls[] = [
  {
    object: objectRef(pay),
    age: 1,
    hosts: ['pay.test', '*.pay.test'],
    clientCertificates: { ca: authority.pair.cert, verify: 'required' },
  },
  { object: objectRef(passed), age: 1, hosts: ['passed.test'], passthrough: { backend: backend('web') } },
];

async function startWith(haproxy: Haproxy, config: object) {
  const routes = [
    route('small', { maxBody: { bytes: 1 } }, to('web')),
    route('small', { bandwidth: 1e6 }, { ...to('web'), host: { kind: 'exact', name: 'slow.test' } }),
  ];
  const options = { config, hostTls, routes, settings: { limits: { body: '1M' } } };
  const { site, port, warnings } = await start(haproxy, [shop, pay, passed], { shop: pair }, options);
  return {
    warnings: [...new Set(warnings)].filter((one) => !one.endsWith('SnippetUnused')),
    http: async (host: string) => {
      const request = `POST / HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\nContent-Length: 2\r\n\r\nab`;
      return (await site.send('i80', request)).status;
    },
    https: async (host: string, request?: SecureRequest) =>
      (await secureGet(port, host, request).catch(() => undefined))?.status ?? 'refused',
  };
}

const { frontend, ...others } = base.templateSnippets;
const everything = { haproxyConfig: base.haproxyConfig, files: base.files, templateSnippets: copies };
const [NO_FEATURES, NOT_PASSED] = ['small FeatureUnavailable', 'passed TlsOptionIgnored'];

forEachVersion((haproxy) => {
  test.for([
    ['haproxyConfig and router.lua', { haproxyConfig: base.haproxyConfig, files: base.files }, 413, []],
    ['frontend', { templateSnippets: { frontend } }, 503, [NO_FEATURES]],
    ['the other snippets of base', { templateSnippets: others }, 413, []],
    ['all of base but the frontend', { ...everything, templateSnippets: others }, 413, []],
    ['everything', everything, 503, [NOT_PASSED, NO_FEATURES]],
    ['all snippets', { templateSnippets: copies }, 503, [NOT_PASSED, NO_FEATURES]],
  ] as const)('released copies of %s serve and protect', async ([, config, limited, wanted]) => {
    const { http, https, warnings } = await startWith(haproxy, config);
    expect([await https('shop.test'), await http('shop.test')]).toEqual([200, 308]);
    expect([await https('pay.test'), await http('small.test')]).toEqual([400, limited]);
    expect(warnings).toEqual(wanted);
  });

  test('a frontend that cannot check clients closes the routes that ask for it', async () => {
    const template = replaceOnce(frontend!.template, '{% include "frontend-before-*" %}', '');
    const { https } = await startWith(haproxy, snippet('frontend', template));
    expect([await https('shop.test'), await https('pay.test')]).toEqual([200, 503]);
  });

  test("passthrough does not take other hosts past the operator's rules for connections", async () => {
    const rule = 'tcp-request connection reject if { src 127.0.0.1 }\n';
    const { https, warnings } = await startWith(haproxy, snippet('frontend-before-block', rule));
    expect(await https('shop.test')).toBe('refused');
    expect(warnings).toEqual([NOT_PASSED]);
    expect((await startWith(haproxy, bindOptions('accept-proxy'))).warnings).toEqual([NOT_PASSED]);
  });

  test("a host's own client check does not stand in for the operator's", async () => {
    const company = await CertificateAuthority.create('company');
    const file = join(await tempDir(), 'company.pem');
    writeFileSync(file, company.pair.cert);
    const { https } = await startWith(haproxy, bindOptions(`verify required ca-file ${file}`));
    expect(await https('shop.test', await company.issue({ commonName: 'a', names: ['a.test'] }))).toBe(200);
    expect(await https('shop.test')).toBe('refused');
    for (const servername of ['pay.test', 'a.pay.test'])
      expect(await https('shop.test', { servername })).toBe(421);
  });

  test("a host's client check does not turn off that in a copy of the present bind options", async () => {
    const company = await CertificateAuthority.create('company');
    const file = join(await tempDir(), 'company.pem');
    writeFileSync(file, company.pair.cert);
    const ssl = parse(readFileSync(join(root, 'chart/libraries/ssl.yaml'), 'utf8')) as Library;
    const template = `${ssl.templateSnippets['ssl-bind-options']!.template} verify required ca-file ${file}`;
    const { https } = await startWith(haproxy, snippet('ssl-bind-options', template));
    const customer = await issue('b', ['b.test']);
    expect(await https('shop.test', await company.issue({ commonName: 'a', names: ['a.test'] }))).toBe(200);
    expect([await https('shop.test', customer), await https('pay.test', customer)]).toEqual([403, 200]);
  });

  test("a certificate of the operator's authority does not pass a host's own client check", async () => {
    const company = await CertificateAuthority.create('company');
    const file = join(await tempDir(), 'company.pem');
    writeFileSync(file, company.pair.cert);
    const employee = await company.issue({ commonName: 'a', names: ['a.test'] });
    const customer = await issue('b', ['b.test']);
    const ingresses = [
      ingress('wide', ['*.test'], [{ secretName: 'wide' }]),
      ingress('pay', ['pay.test', '*.pay.test'], [{ hosts: ['pay.test'], secretName: 'pay' }]),
    ];
    const pairs = { wide: await rsaPair('wide', ['*.test']), pay: await issue('pay', ['pay.test']) };
    const config = bindOptions(`verify required ca-file ${file}`);
    const { port } = await start(haproxy, ingresses, pairs, { config, hostTls: hostTls.slice(0, 1) });
    const onlyRsa = { maxVersion: 'TLSv1.2', ciphers: 'ECDHE-RSA-AES128-GCM-SHA256' } as const;
    const cases: readonly (readonly [host: string, request: SecureRequest, wanted: string])[] = [
      ['pay.test', customer, 'pay 200'],
      ['pay.test', employee, 'refused'],
      ['pay.test', { ...employee, servername: 'pay.test.' }, `${SELF_SIGNED} 421`],
      ['a.pay.test', { ...employee, servername: 'a.pay.test.' }, `${SELF_SIGNED} 421`],
      ['pay.test', { ...employee, ...onlyRsa }, 'refused'],
      ['pay.test', { ...customer, ...onlyRsa }, 'wide 200'],
      ['other.test', employee, 'wide 200'],
    ];
    for (const [index, [host, request, wanted]] of cases.entries()) {
      const answer = await secureGet(port, host, request).catch(() => undefined);
      const outcome = answer ? `${answer.certificate} ${answer.status}` : 'refused';
      expect.soft(outcome, `${index}: ${host}`).toBe(wanted);
    }
  });

  test("the operator's rules for paths hold for requests that pass HAProxy twice", async () => {
    const rules = ['path', 'lookup'].map(
      (name) => `http-request deny if { var(txn.${name}) -m beg /${name} }\n`,
    );
    const { https } = await startWith(haproxy, snippet('profile-hidden', rules.join('')));
    const paths = ['/', '//path', '/lookup'];
    expect(await Promise.all(paths.map((path) => https('slow.test', { path })))).toEqual([200, 403, 403]);
  });
}, versionsOfOwnLogic);

forEachVersion(({ binary }) => {
  test('released copies of everything pass the validation tests of the libraries', async () => {
    const folder = await tempDir();
    const head = {
      apiVersion: 'haproxy-haptic.org/v1alpha1',
      kind: 'HAProxyTemplateConfig',
      metadata: { name: 'old' },
    };
    writeFileSync(join(folder, 'config.yaml'), JSON.stringify({ ...head, spec: everything }));
    const { exitCode, stdout, stderr } = await haptic(['validate', '--config', folder, '--haproxy', binary]);
    expect(exitCode, stdout + stderr).toBe(0);
  });
}, versionsOfOwnLogic);
