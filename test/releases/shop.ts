import { createHash } from 'node:crypto';
import type { KubeObject } from '@haptic/core/contract';
import { origin, seenBy, type Origin } from '../haproxy/origin.ts';
import { rawRequest, request, type SimpleRequest } from '../haproxy/raw-request.ts';
import { ingressclasses, ingressOf } from '../routing/objects.ts';
import { serviceObject, sliceObject } from '../routing/rules.ts';
import { secureGet } from '../routing/tls-client.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { authority, issue } from '../routing/tls-site.ts';
import { secret as secretObject } from '../support/objects.ts';

// A site with one route for each part of the libraries, and what it answers.

const namespace = 'shop';
const pair = await issue('shop', ['tls.test', 'mutual.test']);
const customer = await issue('customer', ['customer.test']);
const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** The annotations of the Ingress for the host `<name>.test`. */
const ANNOTATED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  allowed: { 'allow-list': '127.0.0.0/8' },
  foreign: { 'allow-list': '10.0.0.0/8' },
  denied: { 'deny-list': '127.0.0.1' },
  password: { 'auth-secret': 'users' },
  asked: { 'auth-url': 'http://yes.shop.svc/check', 'auth-copy-headers': 'x-user' },
  cached: { 'auth-url': 'http://yes.shop.svc/check', 'auth-cache-key': '$http_authorization' },
  refused: { 'auth-url': 'http://no.shop.svc/check' },
  rate: { 'rate-limit': '1/h' },
  small: { 'max-body-size': '4' },
  rules: { rules: 'respond 403 if $uri ~ ^/admin' },
  rewritten: { 'rewrite-regex': '^/api/(.*) /v2/$1' },
  moved: { redirect: 'https://example.test/new' },
  headers: { 'request-headers': 'x-in: one', 'response-headers': 'x-out: two', 'cors-origins': '*' },
  slow: { bandwidth: '10M', 'timeout-server': '9s' },
  sticky: { cookie: 'pod', balance: 'leastconn' },
  errors: { 'allow-list': '10.0.0.0/8', 'error-service': 'yes:80', 'error-statuses': '403' },
  mutual: { 'client-ca-secret': 'authority' },
};

function secret(name: string, key: string, text: string): KubeObject {
  return secretObject(name, { [key]: text }, { namespace });
}

function ingress(name: string, annotations: object = {}, path = '/'): KubeObject {
  const object = ingressOf(name, [`Prefix ${name.replace(/-.*/, '')}.test${path} web`], { annotations });
  const tls = [{ hosts: [`${name}.test`], secretName: 'pair' }];
  return ['tls', 'mutual'].includes(name)
    ? { ...object, spec: { ...(object['spec'] as object), tls } }
    : object;
}

function prefixed(annotations: Readonly<Record<string, string>>): object {
  return Object.fromEntries(
    Object.entries(annotations).map(([name, value]) => [`haproxy-haptic.org/${name}`, value]),
  );
}

/** Starts the servers of the site, and returns its objects. */
export async function shopObjects(): Promise<readonly KubeObject[]> {
  const origins: readonly Origin[] = [
    await origin('web'),
    await origin('yes', { headers: { 'x-user': 'ann' } }),
    await origin('no', { status: 401 }),
  ];
  return [
    ...ingressclasses,
    ...origins.flatMap(({ name, port }) => [
      serviceObject({ namespace, name }),
      sliceObject({ namespace, name }, port),
    ]),
    secret('users', 'auth', `ann:{SHA}${createHash('sha1').update('open').digest('base64')}`),
    secret('authority', 'ca.crt', authority.pair.cert),
    tlsSecret(namespace, 'pair', pair),
    ingressOf('plain', [
      'Prefix plain.test/ web',
      'Exact plain.test/yes yes',
      'Prefix *.wild.test/ web',
      'Prefix /anywhere yes',
    ]),
    ingressOf('empty', ['Prefix empty.test/ missing']),
    ingress('tls'),
    ingress('mixed'),
    ingress('mixed-admin', prefixed(ANNOTATED['foreign']!), '/admin'),
    ingress(
      'nginx',
      {
        'nginx.ingress.kubernetes.io/use-regex': 'true',
        'nginx.ingress.kubernetes.io/rewrite-target': '/$2',
      },
      '/api(/|$)(.*)',
    ),
    ...Object.entries(ANNOTATED).map(([name, annotations]) => ingress(name, prefixed(annotations))),
  ].map((object) => (object.metadata.name === 'nginx' ? implementationSpecific(object) : object));
}

function implementationSpecific(object: KubeObject): KubeObject {
  return JSON.parse(JSON.stringify(object).replace('"Prefix"', '"ImplementationSpecific"')) as KubeObject;
}

export interface Ports {
  readonly http: number;
  readonly https: number;
}

type Ask = (ports: Ports) => Promise<string>;

/** The server and the target that it got, or else the status. `names` are headers of the request or the response. */
function get(url: string, more: SimpleRequest = {}, ...names: readonly string[]): Ask {
  const [, host, path = '/'] = /^([^/]+)(\/.*)?$/.exec(url)!;
  return async ({ http }) => {
    const response = await request(http, { host: `${host}.test`, path, ...more });
    if (response.status !== 200) return [response.status, response.header('location') ?? []].flat().join(' ');
    const seen = seenBy(response);
    const values = names.map(
      (name) => response.header(name) ?? seen.headers.find(([key]) => key.toLowerCase() === name)?.[1],
    );
    return [seen.origin, seen.path, ...values].join(' ');
  };
}

const secure =
  (host: string, client: object = {}): Ask =>
  async ({ https }) =>
    String((await secureGet(https, host, client).catch(() => undefined))?.status ?? 'refused');

const chunked =
  (body: string): Ask =>
  async ({ http }) => {
    const head = 'POST / HTTP/1.1\r\nhost: small.test\r\nconnection: close\r\ntransfer-encoding: chunked';
    return String((await rawRequest(http, `${head}\r\n\r\n${body.length}\r\n${body}\r\n0\r\n\r\n`)).status);
  };

const refusedInAnyWay =
  (ask: Ask): Ask =>
  async (ports) =>
    (await ask(ports)).replace(/^40[03]$/, 'refused');

/** What a request needs: nothing, the library `ssl`, or the features of routes and annotations. */
export type Part = 'routing' | 'tls' | 'features';

export const QUESTIONS: readonly (readonly [part: Part, title: string, ask: Ask, answer: string])[] = [
  ['routing', 'prefix', get('plain/a?b=c'), 'web /a?b=c'],
  ['routing', 'exact', get('plain/yes'), 'yes /yes'],
  ['routing', 'dot segments', get('plain/a/../yes'), 'yes /yes'],
  ['routing', 'escapes', get('plain/a%20b'), 'web /a%20b'],
  ['routing', 'escaped slash', get('plain/a%2Fb'), 'web /a%2Fb'],
  ['routing', 'wildcard', get('a.wild'), 'web /'],
  ['routing', 'any host', get('other/anywhere'), 'yes /anywhere'],
  ['routing', 'no route', get('other'), '404'],
  ['routing', 'no Service', get('empty'), '503'],
  [
    'routing',
    'forwarding headers',
    get('plain', {}, 'x-forwarded-for', 'x-forwarded-proto'),
    'web / 127.0.0.1 http',
  ],
  ['routing', 'beside a guard', get('mixed/shop'), 'web /shop'],
  ['tls', 'https', secure('tls.test'), '200'],
  ['tls', 'redirect to https', get('tls/a'), '308 https://tls.test/a'],
  ['features', 'inside an allow list', get('allowed'), 'web /'],
  ['features', 'outside an allow list', get('foreign'), '403'],
  ['features', 'deny list', get('denied'), '403'],
  ['features', 'guarded path', get('mixed/admin'), '403'],
  ...['//admin', '/%61dmin', '/admin;x', '/admin%2Fx', '/x/..%2Fadmin', '/x/..;/admin'].map(
    (path) =>
      ['features', `guarded path as ${path}`, refusedInAnyWay(get(`mixed${path}`)), 'refused'] as const,
  ),
  ['features', 'no password', get('password'), '401'],
  [
    'features',
    'wrong password',
    get('password', { headers: { authorization: `Basic ${base64('ann:x')}` } }),
    '401',
  ],
  [
    'features',
    'password',
    get('password', { headers: { authorization: `Basic ${base64('ann:open')}` } }),
    'web /',
  ],
  ['features', 'auth service', get('asked', { headers: { 'x-user': 'root' } }, 'x-user'), 'web / ann'],
  ['features', 'auth cache', get('cached'), 'web /'],
  ['features', 'auth cache again', get('cached'), 'web /'],
  ['features', 'refusing auth service', get('refused'), '401'],
  ['features', 'within a rate', get('rate'), 'web /'],
  ['features', 'beyond a rate', get('rate'), '429'],
  ['features', 'small body', get('small', { method: 'POST', body: 'ab' }), 'web /'],
  ['features', 'large body', get('small', { method: 'POST', body: 'abcdef' }), '413'],
  ['features', 'few chunks', chunked('ab'), '200'],
  ['features', 'many chunks', chunked('abcdef'), '413'],
  ['features', 'rule that denies', get('rules/admin'), '403'],
  ['features', 'rule that does not apply', get('rules/shop'), 'web /shop'],
  ['features', 'rewrite', get('rewritten/api/a?b=c'), 'web /v2/a?b=c'],
  ['features', 'redirect', get('moved'), '302 https://example.test/new'],
  [
    'features',
    'headers',
    get('headers', { headers: { origin: 'https://a.test' } }, 'x-in', 'x-out', 'access-control-allow-origin'),
    'web / one two *',
  ],
  ['features', 'bandwidth', get('slow/a%20b'), 'web /a%20b'],
  ['features', 'affinity', get('sticky'), 'web /'],
  ['features', 'error service', get('errors'), 'yes /'],
  ['features', 'dialect', get('nginx/api/a', {}, 'x-real-ip'), 'web /a 127.0.0.1'],
  ['features', 'no client certificate', secure('mutual.test'), '400'],
  ['features', 'client certificate', secure('mutual.test', customer), '200'],
];
