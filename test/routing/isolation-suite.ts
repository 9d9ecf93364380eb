import { createServer } from 'node:https';
import type { Fixtures, KubeObject } from '@haptic/core/contract';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ask, echo, echoPort, listening, type Question } from '../features/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { forEachVersion, versionsOfOwnLogic, type Haproxy } from '../haproxy/versions.ts';
import { seed } from '../random.ts';
import { serviceObject, sliceObject } from './rules.ts';
import { startSite } from '../support/proxy.ts';
import { ingress, ingressBackend, ingressClass, secret } from '../support/objects.ts';
import { secureGet } from './tls-client.ts';
import { rsaPair, tlsSecret } from './tls-secrets.ts';
import { issue } from './tls-site.ts';

// The namespace `shop` has hosts below v.test and w.test. The namespace `evil` has objects with the same names, but no rule for these hosts.

type Annotations = Readonly<Record<string, string>>;
const own = (name: string): string => (name.includes('/') ? name : `haproxy-haptic.org/${name}`);
const NGINX = 'nginx.ingress.kubernetes.io/';

interface Sketch {
  readonly hosts: readonly (string | undefined)[];
  readonly paths?: readonly string[];
  readonly service?: string;
  readonly annotations?: Annotations;
  readonly tls?:
    { readonly hosts?: readonly string[] | undefined; readonly secretName?: string | undefined } | undefined;
  readonly hasDefaultBackend?: boolean;
  readonly day?: number;
}

function sketched(namespace: string, name: string, sketch: Sketch): KubeObject {
  const { hosts, paths = ['/'], service = 'web', annotations = {}, tls, day = 5 } = sketch;
  const backend = ingressBackend(service);
  // A list, because paths may repeat.
  const http = { paths: paths.map((path) => ({ path, pathType: 'ImplementationSpecific', backend })) };
  const object = ingress(name, {
    namespace,
    metadata: { creationTimestamp: `2030-01-0${day}T00:00:00Z` },
    annotations: Object.fromEntries(Object.entries(annotations).map(([key, text]) => [own(key), text])),
    spec: {
      rules: hosts.map((host) => ({ host, http })),
      tls: tls && [tls],
      defaultBackend: sketch.hasDefaultBackend ? backend : undefined,
    },
  });
  return JSON.parse(JSON.stringify(object)) as KubeObject;
}

function users(namespace: string, name: string, auth: string): KubeObject {
  return secret(name, { auth }, { namespace });
}

const everyName = ['*.v.test', '*.w.test', 'tls.v.test', 'e.test'];
const pairs = {
  exact: await rsaPair('shop exact', ['tls.v.test']),
  wide: await issue('shop wildcard', ['*.w.test']),
  ec: await issue('evil ec', everyName),
  rsa: await rsaPair('evil rsa', everyName),
};
const ports = {
  web: await echoPort('shop/web'),
  sso: await echoPort('shop/sso'),
  secure: await listening(createServer(await issue('shop pod', ['through.v.test']), echo('shop/secure'))),
};
const evilPort = await echoPort('evil');

const shopSketches: Readonly<Record<string, Sketch>> = {
  plain: { hosts: ['plain.v.test'], paths: ['/app'], annotations: { aliases: 'alias.v.test' } },
  admin: { hosts: ['plain.v.test'], paths: ['/app/admin'], annotations: { 'allow-list': '192.0.2.1' } },
  bare: { hosts: ['bare.v.test'], paths: ['/app'] },
  wildcard: { hosts: ['*.wild.v.test'], paths: ['/app'] },
  regex: { hosts: ['regex.v.test'], paths: ['/a(.*)'], annotations: { [`${NGINX}rewrite-target`]: '/$1' } },
  password: { hosts: ['password.v.test'], annotations: { 'auth-secret': 'users' } },
  asks: {
    hosts: ['asks.v.test'],
    annotations: { 'auth-url': 'https://login.test/app?h.x-user=jane', 'auth-copy-headers': 'X-User' },
  },
  login: { hosts: ['login.test'], service: 'sso' },
  tls: { hosts: ['tls.v.test'], tls: { hosts: ['tls.v.test'], secretName: 'exact' } },
  wide: { hosts: ['a.w.test'], tls: { hosts: ['*.w.test'], secretName: 'wide' } },
  through: { hosts: ['through.v.test'], service: 'secure', annotations: { 'ssl-passthrough': 'true' } },
  missing: { hosts: ['missing.v.test'], service: 'gone' },
};
/** `login.test` is not asked, since both namespaces may use it. */
const HOSTS = Object.values(shopSketches)
  .map(({ hosts: [host] }) => host!.replace('*', 'x'))
  .concat('alias.v.test')
  .filter((host, index, all) => host !== 'login.test' && all.indexOf(host) === index);
const WITH_CERTIFICATE = new Set(['tls.v.test', 'a.w.test', 'through.v.test']);

const bcrypt = (index: number): string =>
  `u${index}:$2y$05$${String(index).padStart(21, 'a')}u${'b'.repeat(31)}`;
const evilSecrets = [
  users('evil', 'users', 'jane::other'),
  users('evil', 'many', Array.from({ length: 200 }, (_, index) => bcrypt(index)).join('\n')),
  users('evil', 'broken', 'no hash'),
  ...(['exact', 'wide'] as const).map((name, index) => {
    const pair = index === 0 ? pairs.ec : pairs.rsa;
    const one = tlsSecret('evil', name, pair);
    return { ...one, data: { ...(one['data'] as object), 'ca.crt': btoa(pair.cert) } };
  }),
];

const evilAnnotations = fc.constantFrom<Annotations>(
  {},
  ...['users', 'many', 'broken', 'shop/users'].map((name) => ({ 'auth-secret': name })),
  ...['http://web.shop.svc/', 'https://login.test/app', 'https://$host/app', 'https://plain.v.test/app'].map(
    (url) => ({
      'auth-url': url,
      mirror: url,
    }),
  ),
  { 'allow-list': '192.0.2.1' },
  { 'allow-list': 'nobody' },
  { 'rate-limit': '1/m' },
  { 'path-type': 'regex', 'deny-list': '0.0.0.0/0' },
  { [`${NGINX}rewrite-target`]: '/$1' },
  { [`${NGINX}server-snippet`]: 'return 403;' },
  { aliases: '~.*', 'allow-list': '192.0.2.1' },
  { aliases: 'plain.v.test, bare.v.test, *.v.test' },
  { 'redirect-from': 'bare.v.test', 'app-root': '/x' },
  { canary: 'true', 'canary-weight': '100' },
  { 'ssl-passthrough': 'true' },
  { 'client-ca-secret': 'exact' },
  { 'client-ca-secret': 'broken' },
  { 'ssl-min-version': 'TLSv1.3', 'ssl-alpn': 'h2' },
  { 'backend-protocol': 'fastcgi' },
  { 'backend-tls': 'true', 'backend-tls-secret': 'exact', 'backend-tls-ca-secret': 'wide' },
  { 'https-redirect': 'always', 'max-body-size': '1' },
  { 'error-service': 'web', 'error-statuses': '404, 503' },
);
const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 });
const some = <T>(...values: T[]) =>
  fc.uniqueArray(fc.constantFrom(...values), { minLength: 1, maxLength: 2 });
const manyRegexes = Array.from({ length: 210 }, (_, index) => `/(a|b){${index}}.*`);
const evilSketch = fc
  .record({
    hosts: some(undefined, '*.v.test', '*.w.test', '*.test', 'e.test', 'e.v.test', 'login.test'),
    paths: fc.oneof(
      { weight: 15, arbitrary: some('/', '/app', '/app/admin', '/other', '/.*', '/(') },
      { weight: 1, arbitrary: fc.constant(manyRegexes) },
    ),
    service: fc.constantFrom('web', 'web', 'sso', 'gone'),
    annotations: evilAnnotations,
    tls: maybe(
      fc.record({
        hosts: maybe(some(...everyName, 'a.w.test', 'bare.v.test')),
        secretName: maybe(fc.constantFrom('exact', 'wide', 'broken')),
      }),
    ),
    hasDefaultBackend: fc.boolean(),
    day: fc.constantFrom(1, 9),
  })
  // A route that had the auth URL before its caller's namespace makes the call fail: docs/concepts/features.md.
  .map((sketch): Sketch => (sketch.hosts.includes('login.test') ? { ...sketch, day: 9 } : sketch));

function objectsWith(evil: readonly Sketch[]): Fixtures {
  const names = Object.keys(shopSketches);
  const named = (namespace: string) => Object.keys(ports).map((name) => ({ namespace, name }));
  const secrets = [
    users('shop', 'users', 'jane:$2b$04$Zq9/Abcdefghijklmnop.e/.h1Wc6TlGMuHXpitTR2GNxsu7/5BAK'),
    tlsSecret('shop', 'exact', pairs.exact),
    tlsSecret('shop', 'wide', pairs.wide),
    ...(evil.length > 0 ? evilSecrets : []),
  ];
  const ofEvil = evil.length > 0 ? named('evil') : [];
  return {
    ingressclasses: [ingressClass],
    ingresses: [
      ...names.map((name) => sketched('shop', name, shopSketches[name]!)),
      ...evil.map((sketch, index) => sketched('evil', names[index]!, sketch)),
    ],
    services: [...named('shop'), ...ofEvil].map(serviceObject),
    endpointslices: [
      ...named('shop').map((one, index) => sliceObject(one, Object.values(ports)[index]!)),
      // The Service `sso` has no pods.
      ...ofEvil.slice(0, 1).map((one) => sliceObject(one, evilPort)),
    ],
    certificates: secrets.filter((secret) => 'type' in secret),
    annotationSecrets: secrets,
  };
}

const QUESTIONS: readonly Question[] = [
  ...['/', '/app', '/app/admin', '/other', '/app/a%2Fb;c'].map((path) => ({ path })),
  { path: '/app', method: 'POST', body: 'text', headers: { authorization: `Basic ${btoa('jane:a')}` } },
];

/** What clients of the hosts of `shop` see. */
async function answers(
  haproxy: Haproxy,
  tenancy: string,
  evil: readonly Sketch[],
): Promise<Record<string, string>> {
  const tlsPort = await freePort();
  const site = await startSite(haproxy, {
    moreLibraries: ['annotations', 'annotations-ingress-nginx'],
    objects: objectsWith(evil),
    config: {
      tenancy: { hosts: tenancy },
      controller: { budgets: { routes: 300, regexes: 205, certificates: 2 } },
      settings: {
        ssl: { listeners: { 'i80-tls': { bind: `127.0.0.1:${tlsPort}` } } },
        features: { passwordHashes: { namespace: 1, total: 1 } },
      },
    },
  });
  const seen: Record<string, string> = {};
  const askHost = async (host: string): Promise<void> => {
    for (const question of QUESTIONS) {
      const { status, headers, seen: pod } = await ask(site.port, host.replace(/\.test$/, ''), question);
      const parts = [
        status,
        headers.location,
        headers['haptic-reason'],
        pod?.server,
        pod?.url,
        pod?.headers['x-user'],
      ];
      seen[`${question.method ?? 'GET'} ${host}${question.path}`] = parts.join(' ');
    }
    const secure = await secureGet(tlsPort, host, { path: '/app', maxVersion: 'TLSv1.2' }).catch(
      () => undefined,
    );
    // With shared hosts, a namespace may supply the certificate for a host that has none: docs/concepts/tls.md.
    const certificate = tenancy === 'strict' || WITH_CERTIFICATE.has(host) ? secure?.certificate : '';
    seen[`TLS ${host}`] = [
      secure?.status,
      /"server":"(.*?)"/.exec(secure?.body ?? '')?.[1],
      certificate,
    ].join(' ');
  };
  try {
    await Promise.all(HOSTS.map(askHost));
    return seen;
  } finally {
    await site.stop();
  }
}

/** Each run adds up to twelve Ingresses with their Secrets and Services. */
export function testIsolation(runsOfEachVersion: number): void {
  forEachVersion((haproxy) => {
    test.each(['shared', 'strict'])(
      'objects of one namespace change no answer for the hosts of another, with %s hosts',
      async (tenancy) => {
        const alone = await answers(haproxy, tenancy, []);
        expect(alone).toMatchObject({
          'POST password.v.test/app': expect.stringMatching(/^200 .*shop\/web/),
          'GET asks.v.test/': expect.stringMatching(/^200 .*jane$/),
          'GET alias.v.test/app/admin': expect.stringMatching(/^403/),
          'TLS a.w.test': '200 shop/web shop wildcard',
          'TLS through.v.test': '200 shop/secure shop pod',
        });
        await fc.assert(
          fc.asyncProperty(
            fc.array(evilSketch, { minLength: 1, maxLength: 12, size: 'max' }),
            async (evil) => {
              expect(await answers(haproxy, tenancy, evil)).toEqual(alone);
            },
          ),
          {
            seed: seed + Number(haproxy.minor) * 10 + Number(tenancy === 'strict'),
            numRuns: runsOfEachVersion,
            endOnFailure: true,
          },
        );
      },
      60_000 + runsOfEachVersion * 10_000,
    );
  }, versionsOfOwnLogic);
}
