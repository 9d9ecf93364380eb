import type { KubeObject, WatchView } from '@haptic/core/contract';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { rsaPair, tlsSecret } from '../../../../test/routing/tls-secrets.ts';
import { CertificateTable, type CertificatesToServe } from './certificate-table.ts';
import type { CertificateClaim } from './claim.ts';
import { selfSignedCertificate } from './self-signed.ts';

function secret(namespace: string, name: string): KubeObject {
  const [cert = '', key = ''] = selfSignedCertificate(name, Date.now()).split(/(?=-----BEGIN PRIVATE KEY)/);
  const data = { 'tls.crt': btoa(cert), 'tls.key': btoa(key) };
  return { apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name }, data };
}

const secrets = ['red/a', 'red/b', 'red/c', 'blue/a'].map((key) => {
  const [namespace = '', name = ''] = key.split('/');
  return secret(namespace, name);
});
secrets.push(tlsSecret('red', 'rsa', await rsaPair('rsa', [])));
const watch = {
  get: (namespace: string, name: string) =>
    secrets.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name),
} as Partial<WatchView> as WatchView;

function claim(age: number, key: string, ...hosts: readonly string[]): CertificateClaim {
  const [namespace = '', name = ''] = key.split('/');
  const object = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', namespace, name: `i${age}` };
  return {
    object,
    index: 0,
    age,
    secret: { namespace, name },
    hosts: hosts.map((host) => ({ name: host, rules: [host] })),
  };
}

function serve(
  claims: readonly CertificateClaim[],
  options: Partial<CertificatesToServe> = {},
  table = new CertificateTable(),
) {
  const defaults = {
    budget: undefined,
    ocsp: 'none' as const,
    lastGood: () => undefined,
    hostOptions: new Map(),
    mayServe: () => true,
    ruleHosts: () => [],
    namespacesOn: () => [],
    now: Date.now(),
  };
  const served = table.serve({ claims, secrets: watch, ...defaults, ...options });
  const hosts = served.certificates.map(({ name, lines }) => [name, ...lines.flat()].join(' '));
  const warnings = served.warnings
    .filter(({ reason }) => reason !== 'CertificateMismatch')
    .map(({ object, reason }) => `${object.name} ${reason}`);
  return { ...served, hosts, warnings };
}

test('of two certificates for a host, that of the older object is served, in any order', () => {
  const claims = [claim(2, 'blue/a', 'x.test', 'y.test'), claim(1, 'red/a', 'x.test')];
  const both = ['blue_a y.test', 'red_a x.test'];
  expect(serve(claims)).toMatchObject({
    hosts: both,
    warnings: ['i2 CertificateShadowed', 'i1 CertificateContested'],
  });
  expect(serve(claims.toReversed()).hosts.toSorted()).toEqual(both);
});

test('only the namespace of the oldest object adds a key type to a host, in any order and across chunks', () => {
  const rivals = [claim(1, 'red/rsa', 'x.test'), claim(2, 'blue/a', 'x.test')];
  expect(serve(rivals)).toMatchObject({
    hosts: ['red_rsa x.test'],
    warnings: ['i2 CertificateShadowed', 'i1 CertificateContested'],
  });
  const others = Array.from({ length: 100 }, (_, at) => claim(10 + at, 'red/c', `${at}.test`));
  const all = [...rivals, claim(3, 'red/a', 'x.test'), ...others];
  const table = new CertificateTable();
  fc.assert(
    fc.property(fc.shuffledSubarray(all, { minLength: all.length }), (claims) => {
      const { hosts, warnings } = serve(claims, {}, table);
      expect(hosts.filter((line) => line.includes('x.test')).toSorted()).toEqual([
        'red_a x.test',
        'red_rsa x.test',
      ]);
      expect(warnings).toEqual(['i2 CertificateShadowed', 'i1 CertificateContested']);
    }),
    { numRuns: 30 },
  );
});

test('two objects may name the same Secret for a host', () => {
  const claims = [claim(1, 'red/a', 'x.test'), claim(2, 'red/a', 'x.test', 'y.test')];
  expect(serve(claims)).toMatchObject({ hosts: ['red_a x.test y.test'], warnings: [] });
});

test('controller.budgets.certificates counts the certificates of a namespace, oldest first', () => {
  const claims = [
    claim(4, 'red/c', 'four.test'),
    claim(1, 'red/a', 'one.test'),
    claim(2, 'red/a', 'two.test'),
    claim(3, 'red/b', 'three.test'),
    claim(5, 'blue/a', 'five.test'),
  ];
  const { hosts, warnings, ...served } = serve(claims, { budget: 2 });
  expect(hosts).toEqual(['red_a one.test two.test', 'red_b three.test', 'blue_a five.test']);
  expect(warnings).toEqual(['i4 BudgetExceeded']);
  expect(served.secureHosts.map(({ key }) => key)).not.toContain('four.test');
});

test('with strict tenancy, only the owner of a host brings its certificate', () => {
  const claims = [claim(1, 'blue/a', 'x.test'), claim(2, 'red/a', 'x.test')];
  const mayServe = (_host: string, namespace: string): boolean => namespace === 'red';
  expect(serve(claims, { mayServe })).toMatchObject({ hosts: ['red_a x.test'] });
  expect(serve(claims.slice(0, 1), { mayServe })).toMatchObject({ hosts: [], warnings: ['i1 HostOwned'] });
});

test('hosts without a certificate below a secure wildcard are marked', () => {
  const ruleHosts = (): string[] => ['a.x.test', 'b.x.test', 'a.b.x.test'];
  const claims = [claim(1, 'red/a', '*.x.test'), claim(2, 'red/b', 'a.x.test')];
  const { secureHosts } = serve(claims, { ruleHosts });
  expect(Object.fromEntries(secureHosts.map(({ key, value }) => [key, value]))).toEqual({
    '*.x.test': 'yes',
    'a.x.test': 'yes',
    'b.x.test': 'no',
  });
});

test('objects that share a Secret for a wildcard have all their hosts marked', () => {
  const claims = ['a.x.test', 'b.x.test'].map((rule, age) => {
    return { ...claim(age, 'red/a'), hosts: [{ name: '*.x.test', rules: [rule] }] };
  });
  const { hosts, warnings, secureHosts } = serve(claims);
  expect({ hosts, warnings }).toEqual({ hosts: ['red_a *.x.test'], warnings: [] });
  expect(secureHosts.map(({ key, value }) => `${key} ${value}`)).toEqual(['a.x.test yes', 'b.x.test yes']);
});

test('a wildcard does not take over hosts with a certificate of a less preferred key type', () => {
  const claims = [
    claim(1, 'blue/a', '*.x.test'),
    claim(2, 'red/rsa', 'a.x.test'),
    claim(3, 'red/b', 'b.x.test'),
  ];
  expect(serve(claims, { ruleHosts: () => ['a.x.test', 'b.x.test', 'c.x.test'] }).hosts).toEqual([
    'blue_a *.x.test !a.x.test',
    'red_rsa a.x.test',
    'red_b b.x.test',
  ]);
});

test('with strict tenancy, a wildcard does not cover hosts of other namespaces', () => {
  const ruleHosts = (): string[] => ['a.x.test', 'b.x.test', '*.x.test'];
  const mayServe = (host: string, namespace: string): boolean => host !== 'a.x.test' || namespace === 'red';
  const { hosts } = serve([claim(1, 'blue/a', '*.x.test')], { ruleHosts, mayServe });
  expect(hosts).toEqual(['blue_a *.x.test !a.x.test']);
});

test('unchanged certificates are the same objects in the next render', () => {
  const table = new CertificateTable();
  const claims = [claim(1, 'red/a', 'x.test'), claim(2, 'red/b', 'y.test')];
  const before = serve(claims, {}, table).certificates;
  const after = serve([claims[0]!, claim(2, 'red/b', 'z.test')], {}, table).certificates;
  expect(after[0]).toBe(before[0]);
  expect(after[1]).not.toBe(before[1]);
});

test('a line of the crt-list stays below the limit of HAProxy', () => {
  const hosts = Array.from({ length: 500 }, (_, index) => `${index}.test`);
  const [certificate] = serve([claim(1, 'red/a', ...hosts)]).certificates;
  expect(certificate?.lines.map(({ length }) => length)).toEqual([200, 200, 100]);
  expect(certificate?.lines.flat()).toEqual(hosts);
});

test('after any change, a table that has served before serves what a new one does', () => {
  const all = [claim(1, 'red/a', '*.x.test'), claim(2, 'red/b', 'a.x.test'), claim(3, 'blue/a', 'a.x.test')];
  const renewed = [secret('red', 'a'), { ...secrets.at(-1)!, metadata: { namespace: 'red', name: 'b' } }];
  const views = renewed.map((one): WatchView => {
    return {
      ...watch,
      get: (namespace, name) =>
        namespace === 'red' && name === one.metadata.name ? one : watch.get(namespace, name),
    };
  });
  const start = { claims: all, mayServe: () => true, ruleHosts: () => [], now: 0 };
  const change = fc.constantFrom<Partial<CertificatesToServe>>(
    ...[watch, ...views].map((view) => ({ secrets: view })),
    { claims: all.slice(1) },
    { claims: all },
    { budget: 1 },
    { mayServe: (_, namespace) => namespace === 'red' },
    { ruleHosts: () => ['b.x.test'] },
    { hostOptions: new Map([['*.x.test', { words: 'alpn h2' }]]) },
    { now: Number.MAX_SAFE_INTEGER },
  );
  fc.assert(
    fc.property(fc.array(change), (changes) => {
      const table = new CertificateTable();
      let options: Partial<CertificatesToServe> = start;
      for (const one of changes) {
        options = { ...options, ...one };
        expect(serve([], options, table)).toEqual(serve([], options));
      }
    }),
  );
});
