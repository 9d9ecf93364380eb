import { hash } from 'node:crypto';
import {
  registeredFeatures,
  type Features,
  type HeaderEdit,
  type PathPattern,
  type Rewrite,
  type Text,
} from '@haptic/routing';
import * as fc from 'fast-check';
import { seconds, sharedKey, signed } from './issuer.ts';
import { oidc } from './session-cookies.ts';
import type { Question } from './site.ts';

const one = fc.constantFrom;
const some = <T>(item: fc.Arbitrary<T>, most: number) => fc.array(item, { maxLength: most });
const partial = <T>(fields: { [K in keyof T]: fc.Arbitrary<T[K]> }) =>
  fc.record(fields, { requiredKeys: [], noNullPrototype: true });
const rarely = <T>(usual: fc.Arbitrary<T>, rare: fc.Arbitrary<T>) =>
  fc.oneof({ weight: 7, arbitrary: usual }, { weight: 1, arbitrary: rare });

const networks = some(
  one(
    '10.0.0.0/8',
    '10.1.0.0/17',
    '10.1.2.3',
    '!10.1.2.0/23',
    '0.0.0.0/0',
    '0.0.0.0/1',
    '192.0.2.64/26',
    '::/0',
    'fd00::/8',
    '2001:db8::/33',
    '!2001:db8::1',
    'a00::/8',
    '::ffff:10.0.0.0/104',
    '::/1',
  ),
  3,
);
const addresses = one(
  '10.1.2.3',
  '10.1.127.255',
  '10.1.128.0',
  '10.1.4.0',
  '11.0.0.0',
  '192.0.2.63',
  '192.0.2.64',
  '253.0.0.1',
  'fd00::1',
  '2001:db8::1',
  '2001:db8:7fff::1',
  '2001:db8:8000::',
  'a01:203::',
  '::ffff:10.1.2.3',
  '::a01:203',
);

const origins = ['https://a.test', 'https://B.test:8443', 'http://a.test'];

function edits(...names: string[]): fc.Arbitrary<readonly HeaderEdit[]> {
  const name = rarely(
    one('X-A', 'x-a', 'x-b', 'x_c', ...names),
    one('keep-alive', 'te', 'proxy-authorization'),
  );
  const literal = one('1', '', `a b, "c" %41+;#|\\'é`, 'v'.repeat(240), 'w'.repeat(2300));
  const value = rarely<Text>(literal, fc.constant([{ from: 'host' }] as const));
  return some(
    fc.oneof(fc.record({ kind: one('set', 'add'), name, value }), fc.record({ kind: one('remove'), name })),
    4,
  );
}

const regexRewrite = fc
  .tuple(
    one('^%', '^(?:(?i)%)', '(?i)^%', '^(?:%)', '%'),
    one('/api(/|$)(.*)', '/api(?:/|$)(.*)', '/api/?(.*)', '/api(.*)', '/api/(.*)$', '/(.*)', '/a.i/(.*)'),
    one('/', '/new/', '/new', '/new.'),
    one(0, 0, 0, 0, 0, 1),
  )
  .map(([form, body, to, shift]): Rewrite => {
    const index = (body.includes('(/|') ? 2 : 1) - shift;
    return { kind: 'regex', regex: form.replace('%', () => body), path: [to, { from: 'group', index }] };
  });
const newPath = rarely(one('/', '/new', '/new/', '/a/b'), one('', 'new', '/new?a=1', '/a b', '/a/../b'));
const rewrite = fc.oneof(regexRewrite, fc.record({ kind: one('full', 'prefix', 'prefix'), path: newPath }));

/** Buckets that do not drain during a test, or cannot fill. */
const rate = one(
  { requests: 1, period: 3_600_000, burst: 0 },
  { requests: 3, period: 86_400_000, burst: 2 },
  { requests: 100_000, period: 1000, burst: 500_000 },
);

const key = sharedKey('HS256');
const claims = { sub: 'ann', groups: ['staff', 'a,b'] };
const [valid, ...others] = await Promise.all(
  [{}, { groups: [] }, { sub: 'x'.repeat(3500) }, { exp: seconds(-60) }, { aud: 'other' }].map(
    async (more) => `Bearer ${await signed(key, { ...claims, ...more })}`,
  ),
);
const trusted = rarely(
  one('X-User', 'X-A', 'X-Token'),
  one('X-Real-IP', 'X-Request-ID', 'Cookie', 'Authorization', 'X-API-Key'),
);
const claimRules = partial({
  claims: one([{ name: 'groups', values: ['staff'] }], [{ name: 'sub' }]),
  forwardClaims: some(fc.record({ claim: one('sub', 'groups', 'none'), header: trusted }), 3),
});

/** Stands in a question for the cookie of a session, which depends on the host. */
export const SESSION = 'session=…';

/** Values of the features that have fast rules: mostly those that the rules take, and their near relatives. */
export const fastFeatures = {
  accessLog: fc.boolean(),
  tracePercent: one(0, 100),
  maxBody: fc.record({ bytes: one(0, 10, 1e6), declaredOnly: fc.boolean() }),
  cors: fc
    .tuple(
      rarely(some(one(...origins, '*'), 3), fc.constant<string[]>(['https://*.test'])),
      partial({
        methods: one(['GET', 'PUT'], ['*'], []),
        headers: one(['X-A'], ['*']),
        expose: one(['X-B', 'X-C'], []),
        credentials: fc.boolean(),
        maxAgeSeconds: one(0, 600),
        preflight: one('standard', 'allowed', 'all', 'none'),
        allHeaders: fc.boolean(),
        withoutOrigin: fc.boolean(),
      }),
    )
    .map(([list, rest]) => ({ origins: list, ...rest })),
  httpsRedirect: fc.record({ when: one('always', 'certificate', 'never', 'never') }),
  limits: partial({
    rates: rarely(some(rate, 1), some(rate, 2)),
    concurrent: fc.constant(50),
    status: one(429, 503),
  }),
  deny: networks,
  allow: networks,
  satisfy: one('all', 'any'),
  apiKey: partial({ header: one('X-API-Key', 'X-A'), consumerHeader: trusted, forward: fc.boolean() }).map(
    (rest) => ({
      keys: [{ sha256: hash('sha256', 'own'), consumer: 'Ann' }],
      ...rest,
    }),
  ),
  // Public keys are lines of haproxy.cfg.
  jwt: claimRules.map((rest) => ({ sharedSecrets: [key.base64], ...rest })),
  oidc: claimRules.map((rest) => ({ ...oidc, ...rest })),
  proxyHeaders: fc.boolean(),
  rewrites: rarely(
    rewrite.map((only) => [only]),
    some(rewrite, 2),
  ),
  requestHeaders: edits('Host', 'X-Real-IP', 'cookie'),
  timeouts: partial({ server: one(0, 9000), tunnel: one(8000), request: one(7000) }),
  responseHeaders: edits('Vary', 'access-control-allow-origin', 'set-cookie', 'strict-transport-security'),
  hsts: one('', 'max-age=5; preload'),
} satisfies { [K in keyof Features]: fc.Arbitrary<NonNullable<Features[K]>> };

/** Up to four of these features. */
export function featuresFrom(all: Readonly<Record<string, fc.Arbitrary<unknown>>>): fc.Arbitrary<Features> {
  return fc
    .subarray(Object.entries(all), { minLength: 1, maxLength: 4 })
    .chain((chosen) => fc.record(Object.fromEntries(chosen), { noNullPrototype: true }))
    .map((features) => features as Features);
}

export const routePath = one<PathPattern[]>(
  { kind: 'prefix', value: '/' },
  { kind: 'prefix', value: '/api' },
  { kind: 'prefix', value: '/api/v1/' },
);

const path = rarely(
  one('/api/v1', '/api/v1/', '/api/v1/a.b/.c', '/api/v1/x', '/api', '/api/', '/API/v1/x', '/apix'),
  one('/api..', '/api../x', '/api//v1//x', '/%61pi/v1/%41', '/api/v1/a%20b', '/api/x/../v1', '/api/v1/>"|'),
);
const query = one(
  '',
  '',
  '?',
  '?a=%2f&b',
  '?status=500',
  '?h.x-a=up&h.vary=x&h.set-cookie=a&h.access-control-allow-origin=up&h.access-control-allow-credentials=up',
);

export const question: fc.Arbitrary<Question> = fc
  .record({
    path,
    query,
    tls: rarely(fc.constant(false), fc.constant(true)),
    method: one('GET', 'GET', 'GET', 'POST', 'POST', 'OPTIONS', 'PROPFIND'),
    bytes: one(0, 10, 11, 200),
    isChunked: fc.boolean(),
    address: addresses,
    headers: partial({
      origin: one(...origins, 'HTTPS://A.TEST', 'https://a.test.evil', 'https://a.test,', 'a.test', '*', ''),
      'access-control-request-method': one('PUT'),
      'x-forwarded-proto': one('https', 'https', 'http'),
      'x-forwarded-host': one('front.test'),
      'x-a': one('own'),
      x_c: one('own'),
      cookie: one('a=1'),
      'x-token': one('right', 'right', 'wrong'),
      'x-user': one('root'),
      x_user: one('root'),
    }),
    credentials: rarely(
      fc.record({
        authorization: rarely(fc.constant(valid!), one(...others, valid!.slice(0, -1))),
        'x-api-key': rarely(one('own'), one('other')),
        cookie: one(SESSION, `a=1;${SESSION}; b=2`),
      }),
      fc.constant({}),
    ),
  })
  .map(({ path, query, bytes, isChunked, address, headers, credentials, ...rest }) => {
    const hasBody = rest.method === 'POST';
    const framing = hasBody && isChunked && { 'transfer-encoding': 'chunked' };
    return {
      ...rest,
      path: path + query,
      headers: { ...headers, ...credentials, ...framing, 'x-forwarded-for': address },
      ...(hasBody && { body: 'x'.repeat(bytes) }),
    };
  });

const withoutChecks = Object.entries(fastFeatures).filter(([name]) => {
  const { checks, hasStep, isLate } = registeredFeatures().all.find((other) => other.name === name)!.rules!;
  return !checks && !hasStep && !isLate;
});

/** Features that check at most the body, half of them with the headers of nginx. */
export const lightFeatures: fc.Arbitrary<Features> = fc
  .tuple(
    featuresFrom(Object.fromEntries(withoutChecks)),
    partial({ maxBody: fastFeatures.maxBody }),
    fc.boolean(),
  )
  .map(([features, limit, proxyHeaders]) => ({ ...features, ...limit, proxyHeaders }));

/** The headers that the rules for nginx's headers remove, replace or keep, and near relatives. */
const takenHeader = one(
  'x-real-ip',
  'x-request-id',
  'x-scheme',
  'x-forwarded-scheme',
  'x-forwarded-for',
  'x-forwarded-host',
  'x-forwarded-port',
  'x-forwarded-proto',
  'x-forwarded-protocol',
  'x-original-forwarded-for',
  'forwarded',
  'proxy',
  'x_c',
  'x.c',
);

const ofBalancer = partial({
  'x-forwarded-for': one('10.1.2.3', '192.0.2.64, 10.1.2.3'),
  'x-forwarded-proto': one('https', 'http'),
  'x-forwarded-port': one('8443'),
});

/** Mostly a request that the early exit takes: of a client itself, or through a load balancer. */
export const usualQuestion: fc.Arbitrary<Question> = fc
  .tuple(
    question,
    fc.boolean(),
    ofBalancer,
    some(takenHeader, 1),
    one('https', 'http', 'http, https', '10.0.0.1', ''),
  )
  .map(([asked, tls, added, names, value]) => {
    const kept = Object.entries(asked.headers!).filter(([name]) => !/forwarded|_/.test(name));
    const taken = names.map((name) => [name, value] as const);
    const headers = { ...Object.fromEntries(kept), ...added, ...Object.fromEntries(taken), 'x-trace': 'own' };
    return { ...asked, tls, headers };
  });
