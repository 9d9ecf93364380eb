import { createHmac, createPublicKey, generateKeyPairSync, hash, sign } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Features } from '@haptic/routing';
import { beforeAll, expect, test } from 'vitest';
import { listId } from '../../plugins/routing/src/features/shipped/api-key/index.ts';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { bearer, jwks, seconds, sharedKey, signed, signingKey, type SigningKey } from './issuer.ts';
import { routesOf, testRows, type Rows } from './row.ts';
import { echoPort, featureSite, route, siteOptions, type FeatureSite } from './site.ts';

const [rsa, weak] = [signingKey('rsa', 'RS256'), signingKey('weak', 'RS256', 1024)];
const [p256, p384, p521] = [signingKey('p256'), signingKey('p384', 'ES384'), signingKey('p521', 'ES512')];
const [forEncryption, stranger] = [signingKey('enc'), signingKey('p256')];
const iss = 'https://login.test';
const usual = { iss, aud: 'shop', sub: 'ann', exp: seconds(3600) };
const keys = jwks(
  rsa,
  p256,
  p384,
  p521,
  weak,
  { jwk: { ...rsa.jwk, kid: 'only-ps', alg: 'PS256' } },
  { jwk: { ...forEncryption.jwk, use: 'enc' } },
  { jwk: { kty: 'oct', kid: 'shared', k: Buffer.from('secret').toString('base64url') } },
);
const jwt = { keys, issuer: iss, audiences: ['shop', 'till'] };

const part = (value: object | string): string =>
  Buffer.from(typeof value === 'string' || value instanceof Buffer ? value : JSON.stringify(value)).toString(
    'base64url',
  );
const token = (claims: object = {}, header = {}, key = p256) => signed(key, { ...usual, ...claims }, header);

/** A token that `jose` refuses to make. */
function raw(
  header: object | string,
  claims: object | string = usual,
  { privateKey: key }: SigningKey = p256,
): string {
  const text = `${part(header)}.${part(claims)}`;
  return `${text}.${sign('sha256', Buffer.from(text), { key, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}

function withSecret(kid: string, secret: string): string {
  const text = `${part({ alg: 'HS256', kid })}.${part(usual)}`;
  return `${text}.${createHmac('sha256', secret).update(text).digest('base64url')}`;
}

const ES = { alg: 'ES256', kid: 'p256' };
const good = await token();
const [head, payload, signature] = good.split('.') as [string, string, string];
const bytes = Buffer.from(signature, 'base64url');
const resigned = (...parts: readonly Buffer[]) =>
  `${head}.${payload}.${Buffer.concat(parts).toString('base64url')}`;
const claimsAnd = (more: string) => JSON.stringify(usual).replace(/}$/, `,${more}}`);

const GOOD: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    await Promise.all(
      ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512'].map(
        async (alg) => [alg, await token({}, { alg }, rsa)] as const,
      ),
    ),
  ),
  ES256: good,
  ES384: await token({}, {}, p384),
  ES512: await token({}, {}, p521),
  'made as the bad ones are': raw(ES),
  'no kid': await token({}, { kid: undefined }),
  'a key for one algorithm': await token({}, { alg: 'PS256', kid: 'only-ps' }, rsa),
  'typ at+jwt': await token({}, { typ: 'application/at+JWT' }),
  'typ JWT': await token({}, { typ: 'JWT' }),
  'several audiences': await token({ aud: ['other', 'till'] }),
  'an expiry with a fraction': await token({ exp: seconds(3600) + 0.5 }),
  'a clock that is a little ahead': await token({ nbf: seconds(20) }),
  'blanks and escapes': raw(' { "alg" : "ES256" } ', JSON.stringify(usual, null, 1).replaceAll('/', '\\/')),
  'the largest expiry': raw(ES, JSON.stringify(usual).replace(/"exp":\d+/, '"exp":9223372036854775807')),
  'an expiry beyond 64 bits': raw(
    ES,
    JSON.stringify(usual).replace(/"exp":\d+/, '"exp":18446744073709551615'),
  ),
  'the earliest start': raw(ES, claimsAnd('"nbf":-9223372036854775807')),
  'all kinds of text': await token({ name: 'Zoë 😀 [a]{b},:#! \\ " \u007f', '': '', 'a"b': [[], {}, ''] }),
  '10 KB': await token({ groups: Array.from({ length: 700 }, (_, index) => `group-${index}`) }),
};

const BAD: Readonly<Record<string, string>> = {
  'alg none': `${part({ alg: 'none', kid: 'p256' })}.${payload}.`,
  'alg none with a signature': `${part({ alg: 'none' })}.${payload}.${signature}`,
  'alg nOnE': raw({ ...ES, alg: 'nOnE' }),
  'no alg': raw({ kid: 'p256' }),
  'an empty alg': raw({ ...ES, alg: '' }),
  'a list as alg': raw({ ...ES, alg: ['ES256'] }),
  'two algorithms in one': raw({ alg: 'RS256,RS384', kid: 'rsa' }, usual, rsa),
  'alg twice': raw('{"alg":"none","alg":"ES256","kid":"p256"}'),
  'alg in lower case': raw({ ...ES, alg: 'es256' }),
  'the public key as a secret': withSecret('rsa', rsa.pem),
  'an empty secret': withSecret('rsa', ''),
  'a shared secret of the JWKS': withSecret('shared', 'secret'),
  'an algorithm of another kind of key': raw({ alg: 'RS256', kid: 'p256' }),
  'an algorithm of another curve': raw({ alg: 'ES256', kid: 'p384' }, usual, p384),
  'an algorithm that the key excludes': await token({}, { kid: 'only-ps' }, rsa),
  'a key of 1024 bits': raw({ alg: 'RS256', kid: 'weak' }, usual, weak),
  'a key for encryption': await token({}, {}, forEncryption),
  "another tenant's key with the same kid": await token({}, {}, stranger),
  "another tenant's key without a kid": await token({}, { kid: undefined }, stranger),
  'its own key in jwk': await token({}, { jwk: stranger.jwk }, stranger),
  'its own key in jku': await token({}, { jku: 'https://keys.test/jwks.json' }, stranger),
  'an unknown kid': await token({}, { kid: 'other' }),
  'a kid with separators': await token({}, { kid: 'p256:ES256:|' }),
  'a path as kid': await token({}, { kid: '../p256' }),
  'a number as kid': raw({ ...ES, kid: 1 }),
  'a critical extension': raw({ ...ES, crit: ['exp'], exp: 1 }),
  'a payload that is not encoded': raw({ ...ES, crit: ['b64'], b64: false }),
  'a token for a logout': await token({}, { typ: 'logout+jwt' }),
  'a token for a logout without typ': await token({
    events: { 'http://schemas.openid.net/event/backchannel-logout': {} },
  }),
  'a changed payload': `${head}.${part({ ...usual, sub: 'root' })}.${signature}`,
  'no signature': `${head}.${payload}.`,
  'a signature of zeros': resigned(Buffer.alloc(64)),
  'a cut signature': resigned(bytes.subarray(0, 62)),
  'a signature with leading zeros': resigned(
    Buffer.alloc(1),
    bytes.subarray(0, 32),
    Buffer.alloc(1),
    bytes.subarray(32),
  ),
  'a cut signature of RSA': GOOD['RS256']!.slice(0, -4),
  'two parts': `${head}.${payload}`,
  'four parts': `${good}.${signature}`,
  'five parts, as in JWE': `${good}.a.b`,
  padding: `${good}==`,
  'text after the token': `${good} x`,
  'two tokens': `${good},${good}`,
  'a header that is no JSON': raw('ES256'),
  'a deeply nested header': raw(`{"alg":"ES256","a":${'['.repeat(2000)}${']'.repeat(2000)}}`),
  'a list as payload': raw(ES, [usual]),
  'a nested token': raw({ ...ES, cty: 'JWT' }, good),
  'UTF-16': raw(ES, JSON.stringify(usual).replaceAll(/./g, '$&\0')),
  'Latin-1': raw(ES, Buffer.from(claimsAnd('"name":"Zoë"'), 'latin1')),
  'false as kid': raw({ ...ES, kid: false }),
  'another payload before the end of a known token': `${head}.${part({ ...usual, sub: 'bob' })}.${signature}`,
  'a claim twice': raw(ES, claimsAnd('"sub":"root"')),
  'a claim twice, once escaped': raw(ES, claimsAnd('"\\u0073ub":"root"')),
  'a nested claim twice': raw(ES, claimsAnd('"a":{"b":1,"c":{},"b":2}')),
  'an issuer only in a member': raw(ES, { a: { iss }, ...usual, iss: undefined }),
  'the issuer without its scheme': await token({ iss: 'login.test' }),
  expired: await token({ exp: seconds(-31) }),
  'no expiry': raw(ES, { ...usual, exp: undefined }),
  'an expiry as text': raw(ES, { ...usual, exp: String(usual.exp) }),
  'an expiry of null': raw(ES, { ...usual, exp: null }),
  'a negative expiry': raw(ES, { ...usual, exp: -1 }),
  'an expiry only in a member': raw(ES, { ...usual, exp: undefined, a: { exp: usual.exp } }),
  'not valid yet': await token({ nbf: seconds(3000) }),
  'nbf as text': raw(ES, { ...usual, nbf: '1' }),
  'another issuer': await token({ iss: `${iss}.other.test` }),
  'the issuer with a slash': await token({ iss: `${iss}/` }),
  'the issuer and a NUL': await token({ iss: `${iss}\0` }),
  'a list as issuer': raw(ES, { ...usual, iss: [iss] }),
  'no issuer': await token({ iss: undefined }),
  'another audience': await token({ aud: 'shopping' }),
  'other audiences': await token({ aud: ['a', 'shop,b'] }),
  'the audience *': await token({ aud: '*' }),
  'an object as audience': raw(ES, { ...usual, aud: { shop: true } }),
  'no audience': await token({ aud: undefined }),
};

const edwards = { kid: 'ed', alg: 'EdDSA', ...generateKeyPairSync('ed25519') };
// Not text, and with the separators of the list of keys.
const present = sharedKey('HS512', Buffer.alloc(64, Buffer.from([0, 255, 124, 58, 10, 37, 0xc3])));
const previous = sharedKey('HS256', Buffer.from('a secret of just thirty-two byte'));
const sharing = { issuer: iss, audiences: ['shop'], sharedSecrets: [present.base64, previous.base64] };
const ofSecret = async (key: typeof present, header = {}, claims = {}) =>
  bearer(await signed(key, { ...usual, ...claims }, header));
const hs256 = await signed(previous, usual);
const secretText = (text: string | Buffer) => [Buffer.from(text).toString('base64')];

const der = (type: 'spki' | 'pkcs1') => createPublicKey(rsa.pem).export({ type, format: 'der' });
const KEYS_AS_SECRETS = [
  rsa.pem,
  btoa(rsa.pem),
  jwks(p256),
  der('spki'),
  der('pkcs1'),
  `${der('spki').toString('base64')}\n`,
];

const as = async (claims: object, headers = {}) => ({
  headers: { ...bearer(await token(claims)).headers, ...headers },
});
const challenge = (text: string) => ({ 'www-authenticate': expect.stringContaining(text) as unknown });
const forwardClaims = ['sub', 'groups', 'realm.level', 'https://a.test/mail'].map((claim, index) => ({
  claim,
  header: `X-${['User', 'Groups', 'Level', 'Mail'][index]}`,
}));
const FORGED = { 'x-user': 'root', x_user: 'root', 'X.Groups': 'admins', 'x-mail': 'root@a.test' };
const [annKey, otherKey] = ['key-of-ann', 'key of+b'];
const apiKeys = [
  { sha256: hash('sha256', annKey), consumer: 'Ann Lée' },
  { sha256: hash('sha256', otherKey) },
];
const listed = { keys: apiKeys, secret: 'shop/listed' };
const withKey = (key: string, more = {}) => ({ headers: { 'x-api-key': key, ...more } });
const unknown = { status: 401 };

const rows: Rows = {
  challenges: {
    features: { jwt },
    asks: [
      ['/', { status: 401, headers: { 'www-authenticate': 'Bearer realm="challenges.test"' } }],
      [bearer(await signed(edwards, usual)), { status: 401, headers: challenge('unsupported algorithm') }],
      [await ofSecret(present), unknown],
      [{ headers: { authorization: good } }, unknown],
      [`/?access_token=${good}`, unknown],
      [
        bearer(BAD['expired']!),
        { status: 401, headers: challenge('"invalid_token", error_description="expired"') },
      ],
      [{ headers: { authorization: `bearer  ${good}` } }, { got: { authorization: `bearer  ${good}` } }],
    ],
  },
  'other-tenant': {
    features: { jwt: { ...jwt, keys: jwks(stranger) } },
    asks: [
      [bearer(good), unknown],
      [bearer(BAD["another tenant's key with the same kid"]!), {}],
    ],
  },
  pem: {
    features: { jwt: { keys: stranger.pem + rsa.pem + p256.pem, algorithms: ['ES256'], header: 'X-Token' } },
    asks: [
      [{ headers: { 'x-token': await signed(p256) } }, {}],
      [{ headers: { 'x-token': await signed(rsa) } }, unknown],
      // It names an audience, and the route has none.
      [{ headers: { 'x-token': good } }, unknown],
      [bearer(await signed(p256)), unknown],
    ],
  },
  shared: {
    features: { jwt: sharing },
    asks: [
      ...(await Promise.all(
        ['HS256', 'HS384', 'HS512'].map(async (alg) => [await ofSecret(present, { alg }), {}] as const),
      )),
      [bearer(hs256), {}],
      // The secret is too short for it.
      [await ofSecret(previous, { alg: 'HS384' }), unknown],
      [await ofSecret(sharedKey('HS256')), unknown],
      [await ofSecret(present, {}, { aud: 'other' }), unknown],
      ...[
        good,
        hs256.slice(0, -1),
        `${hs256}A`,
        hs256.replace(/[^.]*$/, ''),
        hs256.replace(/\..*\./, `.${part({ ...usual, sub: 'root' })}.`),
        hs256.replace(/^[^.]*/, part({ alg: 'none' })),
        ...['', 'txn.hmac_key', previous.base64].map((secret) => withSecret('shared', secret)),
      ].map((text) => [bearer(text), unknown] as const),
    ],
  },
  'shared-of-other-tenant': {
    features: { jwt: { ...sharing, sharedSecrets: [sharedKey('HS256').base64] } },
    asks: [[bearer(hs256), unknown]],
  },
  'shared-and-enforced': {
    features: { enforced: [{ jwt: { ...sharing, sharedSecrets: [present.base64] } }], jwt: sharing },
    asks: [
      [await ofSecret(present), {}],
      [bearer(hs256), unknown],
    ],
  },
  ...invalid('short-secret', { jwt: { sharedSecrets: secretText('a'.repeat(31)) } }, '32 to 1024 bytes'),
  ...invalid('short-for-hs512', { jwt: { ...sharing, algorithms: ['HS512'] } }, '64 to 1024 bytes for HS512'),
  ...Object.fromEntries(
    KEYS_AS_SECRETS.flatMap((key, index) =>
      Object.entries(
        invalid(`key-as-secret-${index}`, { jwt: { sharedSecrets: secretText(key) } }, 'but found a key'),
      ),
    ),
  ),
  ...invalid('secret-for-rsa', { jwt: { ...sharing, algorithms: ['RS256'] } }, 'for a shared secret'),
  ...invalid('key-for-hs256', { jwt: { keys, algorithms: ['HS256'] } }, 'only the key "secret"'),
  ...invalid('key-and-secret', { jwt: { ...sharing, keys } }, 'not both'),
  ...invalid(
    'eddsa',
    { jwt: { keys: String(edwards.publicKey.export({ type: 'spki', format: 'pem' })) } },
    'cannot verify EdDSA',
  ),
  google: {
    features: { jwt: { ...jwt, issuer: 'https://accounts.google.com' } },
    asks: [
      [await as({ iss: 'https://accounts.google.com' }), {}],
      [await as({ iss: 'accounts.google.com' }), {}],
      [await as({ iss: undefined }), unknown],
    ],
  },
  ...Object.fromEntries(
    [null, '', []].map((none, index) => {
      const jwk = { ...p256.jwk, alg: none, use: none, key_ops: none, d: none, x5c: none, n: none };
      return [
        `empty-members-${index}`,
        { features: { jwt: { ...jwt, keys: jwks({ jwk }) } }, asks: [[bearer(good), {}]] },
      ];
    }),
  ),
  'names-with-dots': {
    features: { jwt: { ...jwt, claims: [{ name: 'kubernetes.io.access.shop.test.roles', values: ['a'] }] } },
    asks: [
      [await as({ 'kubernetes.io': { access: { shop: {}, 'shop.test': { roles: ['a'] } } } }), {}],
      [await as({ kubernetes: { io: { access: { shop: { test: { roles: 'a' } } } } } }), {}],
      [await as({ 'kubernetes.io': { access: { 'shop.test': { roles: ['b'] } } } }), { status: 403 }],
      [await as({ 'kubernetes.io': { access: { 'shop.test': 'a' } } }), { status: 403 }],
      [
        await as({ 'kubernetes.io': 1, kubernetes: { io: { access: { shop: { test: { roles: 'a' } } } } } }),
        {},
      ],
      [await as({ 'kubernetes.io': null }), { status: 403 }],
    ],
  },
  'any-audience': { features: { jwt: { keys, audiences: ['*'] } }, asks: [[await as({ aud: 'other' }), {}]] },
  scopes: {
    features: { jwt: { ...jwt, scopes: ['read', 'a.b'] } },
    asks: [
      [await as({ scope: 'a.b write read' }), {}],
      [await as({ scp: ['read', 'a.b'] }), {}],
      [await as({ scope: null, scp: 'read a.b' }), {}],
      // HAProxy has just accepted it for another route.
      [bearer(good), { status: 403 }],
      [
        await as({ scope: 'read' }),
        { status: 403, headers: challenge('"insufficient_scope", scope="read a.b"') },
      ],
      [await as({ scope: 'reader a.b' }), { status: 403 }],
      [await as({ scope: 'read axb' }), { status: 403 }],
      [await as({}), { status: 403 }],
    ],
  },
  claims: {
    features: {
      jwt: { ...jwt, claims: [{ name: 'mail' }, { name: 'realm.roles', values: ['admin', 'true'] }] },
    },
    asks: [
      [await as({ mail: '', realm: { roles: ['a', 'admin'] } }), {}],
      [await as({ mail: false, 'realm.roles': true }), {}],
      [await as({ mail: null, realm: { roles: 'admin' } }), unknown],
      ...(await Promise.all(
        [['admins'], 'a admin', [['admin']], { admin: true }, false].map(
          async (roles) => [await as({ mail: 'a', realm: { roles } }), { status: 403 }] as const,
        ),
      )),
      [await as({ mail: 'a', realm: 'roles' }), { status: 403 }],
    ],
  },
  headers: {
    features: { jwt: { ...jwt, forwardClaims } },
    asks: [
      [
        await as({ groups: ['a', 'b,admins'], realm: { level: 3 } }, FORGED),
        {
          got: {
            'x-user': 'ann',
            x_user: undefined,
            'x-groups': 'a,b%2Cadmins',
            'x.groups': undefined,
            'x-level': '3',
            'x-mail': undefined,
          },
        },
      ],
      [
        await as({ sub: ' root\r\nx-level: 9 ', 'https://a.test/mail': 'a@b' }, { connection: 'x-mail' }),
        { got: { 'x-user': '%20root%0D%0Ax-level: 9%20', 'x-level': undefined, 'x-mail': 'a@b' } },
      ],
      [
        bearer(raw(ES, JSON.stringify(usual).replace('"ann"', '108204268033311374519'))),
        { got: { 'x-user': '108204268033311374519' } },
      ],
      [await as({ sub: 'x'.repeat(20_000) }), { status: 431 }],
    ],
  },
  enforced: {
    features: { enforced: [{ jwt: { ...jwt, forwardClaims } }], satisfy: 'any', allow: ['127.0.0.1'] },
    asks: [
      ['/', unknown],
      [await as({}, FORGED), { got: { 'x-user': 'ann', x_user: undefined } }],
    ],
  },
  'satisfy-any': { features: { jwt, satisfy: 'any', allow: ['127.0.0.1'] }, asks: [['/', unknown]] },
  ...invalid(
    'private-key',
    { jwt: { keys: String(p256.privateKey.export({ type: 'pkcs8', format: 'pem' })) + p256.pem } },
    'a private one',
  ),
  ...invalid('weak-key', { jwt: { keys: weak.pem } }, 'expected a signing key'),
  ...invalid('no-keys', { jwt: { issuer: 'login', audiences: ['shop'] } }, 'expected a Secret with keys'),
  ...invalid('url-with-user', { jwt: { jwksUrl: 'https://a:b@login.test/' } }, 'without user'),
  ...invalid(
    'not-fetched',
    { jwt: { issuer: iss } },
    `${iss}/.well-known/openid-configuration is not fetched yet`,
  ),
  ...invalid(
    'claim-as-host',
    { jwt: { keys, forwardClaims: [{ claim: 'sub', header: 'Host' }] } },
    'steers the request',
  ),
  'api-key': {
    features: { apiKey: { keys: apiKeys, secret: 'shop/keys' } },
    asks: [
      [
        withKey(annKey, { 'x-consumer': 'root', x_consumer: 'root' }),
        {
          got: {
            'x-consumer': Buffer.from('Ann Lée').toString('latin1'),
            x_consumer: undefined,
            'x-api-key': undefined,
          },
        },
      ],
      [withKey(otherKey, { 'x-consumer': 'root' }), { got: { 'x-consumer': undefined } }],
      ['/', { status: 401, headers: { 'www-authenticate': 'ApiKey realm="api-key.test"' } }],
      ...[
        '',
        'key-of-an',
        'KEY-OF-ANN',
        `${annKey},x`,
        apiKeys[0]!.sha256,
        `sha256=${apiKeys[0]!.sha256}`,
      ].map((key) => [withKey(key), unknown] as const),
    ],
  },
  'api-keys-with-one-start': {
    features: {
      apiKey: {
        keys: [
          ...apiKeys,
          ...Array.from({ length: 3000 }, (_, at) => ({
            sha256: apiKeys[0]!.sha256[0] + String(at).padEnd(63, 'f'),
          })),
        ],
      },
    },
    asks: [
      [withKey(annKey), {}],
      [withKey(otherKey), {}],
      [withKey('other'), unknown],
    ],
  },
  'api-key-of-other-tenant': {
    features: { apiKey: { keys: [], secret: 'other/keys' } },
    asks: [[withKey(annKey), unknown]],
  },
  'api-key-as-bearer': {
    features: { apiKey: { keys: apiKeys, header: 'Authorization', forward: true } },
    asks: [[bearer(annKey), { got: { authorization: `Bearer ${annKey}` } }]],
  },
  'api-key-in-query': {
    features: { apiKey: { keys: apiKeys, query: 'key' } },
    asks: [
      ['/?a=1&key=key%20of%2Bb', {}],
      [`/?key=${annKey}&%6Bey=other`, unknown],
      [`/?monkey=${annKey}`, unknown],
      [withKey(annKey), unknown],
    ],
  },
};

function invalid(name: string, features: Features, warning: string): Rows {
  return { [name]: { features, asks: [[bearer(good), { status: 503 }]], warning } };
}

forEachVersion((haproxy) => {
  let site: FeatureSite;
  beforeAll(async () => {
    const routes = [
      ...routesOf(rows),
      route('api', { jwt }),
      route('listed', { apiKey: listed }),
      route('exact', { jwt: { ...jwt, leeway: 0 } }),
    ];
    site = await featureSite(haproxy, siteOptions(routes, { app: [await echoPort('app')] }));
  });
  const statusOf = async (text: string, host = 'api') => (await site.ask(host, bearer(text))).status;

  // Twice, since HAProxy remembers right signatures.
  test.each(Object.entries(GOOD))('a token passes: %s', async (_, text) => {
    expect([await statusOf(text), await statusOf(text)]).toEqual([200, 200]);
  });

  test.each(Object.entries(BAD))('a token is refused: %s', async (_, text) => {
    expect([await statusOf(text), await statusOf(text)]).toEqual([401, 401]);
  });

  test("a token is refused whose secret is the name of a key's file", async () => {
    const files = site.rendered.files.entries
      .map(({ path }) => path)
      .filter((path) => /jwt-|token-keys/.test(path));
    expect(files).toHaveLength(5);
    for (const path of files) expect(await statusOf(withSecret('rsa', path))).toBe(401);
  });

  test('a second header with credentials is refused, since the server may read either', async () => {
    const twice = async (host: string, name: string, right: string) => {
      const orders = [[right], [right, 'other'], ['other', right]].map((values) =>
        site.send(
          'i80',
          `GET / HTTP/1.1\r\nhost: ${host}.test\r\n${values.map((one) => `${name}: ${one}\r\n`).join('')}connection: close\r\n\r\n`,
        ),
      );
      return (await Promise.all(orders)).map(({ status }) => status);
    };
    expect(await twice('api', 'authorization', `Bearer ${good}`)).toEqual([200, 401, 401]);
    expect(await twice('api-key', 'x-api-key', annKey)).toEqual([200, 401, 401]);
  });

  test('a remembered token expires', async () => {
    const exp = seconds(2);
    const text = await token({ exp });
    // With a leeway, also on a machine that has stalled.
    expect(await statusOf(text)).toBe(200);
    await statusOf(text, 'exact');
    await delay(exp * 1000 - Date.now() + 50);
    expect(await statusOf(text, 'exact')).toBe(401);
  });

  test('an API key needs its place in the list of present keys, unless a former controller has written none', async () => {
    const list = `maps/features-users.map ${listId(listed)}|${apiKeys[0]!.sha256[0]}`;
    const after = async (command: string) => {
      await runtimeCommand(join(site.dir, 'worker.sock'), command);
      return (await site.ask('listed', withKey(annKey))).status;
    };
    expect([await after(`set map ${list} =`), await after(`del map ${list}`)]).toEqual([401, 200]);
    expect((await site.ask('listed', withKey('other'))).status).toBe(401);
  });

  test('no file has an API key, and only a secret one has its digest or a shared secret', () => {
    const { files } = site.rendered;
    const having = (text: string) =>
      files.entries.filter(({ path }) => Buffer.from(files.read(path)).includes(text));
    expect(having(annKey)).toEqual([]);
    expect(having(apiKeys[0]!.sha256)).toMatchObject([{ secret: true }]);
    expect(having(/\w{8}/.exec(previous.base64)![0])).toMatchObject([{ secret: true }]);
  });

  testRows(rows, () => site);
});
