import { createHmac } from 'node:crypto';
import { beforeAll, expect, test } from 'vitest';
import type { Session } from '../../agent/src/login/cookies.ts';
import { loginName } from '../../plugins/routing/src/features/shipped/oidc/index.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { discovered, seconds } from './issuer.ts';
import { routesOf, testRows, type Rows } from './row.ts';
import {
  ann,
  cookiesOf,
  former,
  issuer,
  made,
  next,
  oidc,
  present,
  retired,
  shared,
} from './session-cookies.ts';
import { echoPort, featureSite, route, siteOptions, type FeatureSite } from './site.ts';

// HAProxy judges the cookies that the agent's code makes. No agent runs here, so a question to it gets 503.

const ofOtherTenant = { ...oidc, secret: 'other/client' };
const name = loginName(oidc);

const good = made();
const [payload, signature, sealed] = good.slice(`${name}.0=`.length).split('.') as [string, string, string];
const withValue = (value: string): string => `${name}.0=${value}`;
const asRoot = Buffer.from(JSON.stringify({ ...ann, claims: { sub: 'root' } })).toString('base64url');
const signedWith = (key: string | Buffer) =>
  createHmac('sha256', key).update(`http://app.test ${asRoot}`).digest('base64url');
const large = (sub: string) =>
  made(
    {},
    { claims: { sub, groups: Array.from({ length: 250 }, (_, index) => String(index).padStart(36, '0')) } },
  );
const [annsParts, bobsParts] = [large('ann').split('; '), large('bob').split('; ')];

const GOOD: Readonly<Record<string, string>> = {
  'of the present key': good,
  'of the former key': made({ master: former }),
  'of the next key': made({ master: next }),
  'among others': `a=1; ${good};b=2`,
  'with the deepest claim that an agent keeps': made(
    {},
    { claims: { a: JSON.parse('['.repeat(14) + ']'.repeat(14)) as unknown } },
  ),
  'without a refresh token': made({}, { refreshToken: undefined }),
  'in four parts, in any order': annsParts.toReversed().join('; '),
  'beside a stale part': `${good}; ${annsParts[1]}`,
};

const BAD: Readonly<Record<string, string>> = {
  empty: withValue(''),
  'of a retired key': made({ master: retired }),
  'of another host': made({ site: 'http://other.test' }),
  'of https': made({ site: 'https://app.test' }).replace('__Host-', ''),
  'of another tenant with the same client': made({ login: ofOtherTenant }),
  'of another tenant, renamed': made({ login: ofOtherTenant }).replace(loginName(ofOtherTenant), name),
  'of a longer lifetime, renamed': made({ login: { ...oidc, lifetime: 9e7 } }).replace(/^[^.]*/, name),
  'with a changed payload': withValue(`${asRoot}.${signature}.${sealed}.`),
  'without a signature': withValue(`${payload}...`),
  'with only a payload': withValue(payload),
  'with a signature of one byte': withValue(`${payload}.${signature.slice(0, 2)}..`),
  'with a cut signature': withValue(`${payload}.${signature.slice(0, -1)}..`),
  'with a longer signature': withValue(`${payload}.${signature}A..`),
  'with a signature of zeros': withValue(`${payload}.${'A'.repeat(43)}..`),
  'signed with an empty key': withValue(`${asRoot}.${signedWith('')}..`),
  "signed with the name of the key's variable": withValue(`${asRoot}.${signedWith('txn.login_key')}..`),
  "signed with the client's secret": withValue(`${asRoot}.${signedWith(oidc.clientSecret)}..`),
  'signed with the master key itself': withValue(`${asRoot}.${signedWith(present)}..`),
  'that is a sign-in in progress': withValue(
    cookiesOf().setSealed('0', JSON.stringify(ann), 60).split(/[=;]/)[1]!,
  ),
  'with a missing part': annsParts.toSpliced(1, 1).join('; '),
  'with a part of another user': annsParts.with(0, bobsParts[0]!).join('; '),
  'under a longer name': `x${good}`,
  'in the value of another cookie': `a=${good}`,
};

const at = (host: string, session: Partial<Session> = {}, headers = {}) => ({
  headers: { cookie: made({ site: `http://${host}.test` }, session), ...headers },
});
const forwardClaims = [
  { claim: 'sub', header: 'X-User' },
  { claim: 'mail', header: 'X-Mail' },
];
const CLOSED = { status: 503 };

const rows: Rows = {
  headers: {
    features: { oidc: { ...oidc, forwardClaims } },
    asks: [
      [
        at('headers', {}, { x_user: 'root', 'x-mail': 'root' }),
        { got: { 'x-user': 'ann', x_user: undefined, 'x-mail': undefined, cookie: undefined } },
      ],
      [
        { headers: { cookie: `a=1; ${at('headers').headers.cookie}; b="2=3"` } },
        { got: { cookie: 'a=1; b="2=3"' } },
      ],
      // HAProxy has just accepted the same cookie for its own host.
      [at('groups'), { status: 401 }],
    ],
  },
  groups: {
    features: { oidc: { ...oidc, claims: [{ name: 'groups', values: ['staff'] }] } },
    asks: [
      [at('groups'), {}],
      [at('headers'), { status: 401 }],
      [at('groups', { claims: { groups: ['guests'] } }), { status: 403 }],
      [at('groups', { claims: {} }), { status: 403 }],
      // The issuer has not told all claims. The agent is asked only in place of a refusal, and not at once.
      [at('groups', { claims: {}, retry: seconds(-1) }), CLOSED],
      [at('groups', { claims: {}, retry: seconds(3000) }), { status: 403 }],
      [at('groups', { retry: seconds(-1) }), {}],
    ],
  },
  'for-the-agent': {
    features: { oidc },
    asks: [
      [at('for-the-agent', { until: seconds(-1) }), CLOSED],
      [{ headers: { accept: 'text/html' } }, CLOSED],
      [{ ...at('for-the-agent'), path: '/oauth2/callback' }, CLOSED],
      [
        { method: 'POST', headers: { accept: 'text/html' } },
        { status: 401, headers: { 'www-authenticate': 'Cookie realm="for-the-agent.test"' } },
      ],
      [{ headers: { accept: 'text/html', 'sec-fetch-mode': 'cors' } }, { status: 401 }],
    ],
  },
  secure: {
    features: { oidc },
    asks: [
      [{ tls: true, headers: { cookie: made({ site: 'https://secure.test' }) } }, {}],
      [
        { tls: true, headers: { cookie: made({ site: 'https://secure.test' }).replace('__Host-', '') } },
        { status: 401 },
      ],
    ],
  },
  'two-logins': {
    features: { enforced: [{ oidc }], oidc: ofOtherTenant },
    asks: [
      [at('two-logins'), { status: 401 }],
      [
        { headers: { cookie: made({ site: 'http://two-logins.test', login: ofOtherTenant }) } },
        { status: 401 },
      ],
      [
        {
          headers: {
            cookie: [oidc, ofOtherTenant]
              .map((login) => made({ site: 'http://two-logins.test', login }))
              .join('; '),
          },
        },
        { got: { cookie: undefined } },
      ],
    ],
  },
  'not-fetched': {
    features: { oidc: { ...oidc, issuer: 'https://new.test' } },
    asks: [['/', CLOSED]],
    warning: 'is not fetched yet',
  },
  downgrade: {
    features: { oidc: { ...oidc, issuer: 'https://plain.test' } },
    asks: [['/', CLOSED]],
    warning: 'no valid token_endpoint',
  },
};

test('only the site and the use that a text was sealed for open it', () => {
  const line = cookiesOf().setSealed('s1', 'text', 60).split(';')[0]!;
  expect(cookiesOf({ cookie: line }).sealed('s1')).toBe('text');
  expect(cookiesOf({ cookie: line, site: 'http://other.test' }).sealed('s1')).toBeUndefined();
  expect(cookiesOf({ cookie: line.replace('.s1', '.s2') }).sealed('s2')).toBeUndefined();
  expect(cookiesOf({ cookie: line.slice(0, -2) }).sealed('s1')).toBeUndefined();
  expect(cookiesOf({ cookie: good }).session()).toEqual(ann);
  for (const cookie of Object.values(BAD)) expect(cookiesOf({ cookie }).session(), cookie).toBeUndefined();
});

forEachVersion((haproxy) => {
  let site: FeatureSite;
  beforeAll(async () => {
    const options = siteOptions([...routesOf(rows), route('app', { oidc })], {
      app: [await echoPort('app')],
    });
    const contents = new Map([
      discovered(issuer),
      discovered('https://plain.test', { token_endpoint: 'http://plain.test/' }),
    ]);
    const objects = { ...options.objects, certificates: [shared] };
    site = await featureSite(
      haproxy,
      { ...options, contents, objects },
      {},
      { sharedSecret: 'haptic/https' },
    );
  });
  // Twice, since HAProxy remembers right signatures.
  const twice = async (cookie: string) => [
    (await site.ask('app', { headers: { cookie } })).status,
    (await site.ask('app', { headers: { cookie } })).status,
  ];

  test.each(Object.entries(GOOD))('a cookie passes: %s', async (_, cookie) => {
    expect(await twice(cookie)).toEqual([200, 200]);
  });

  test.each(Object.entries(BAD))('a cookie is refused: %s', async (_, cookie) => {
    expect(await twice(cookie)).toEqual([401, 401]);
  });

  test('only a secret file has the keys and the client', () => {
    const { files } = site.rendered;
    const having = (text: string) =>
      files.entries.filter(({ path }) => Buffer.from(files.read(path)).includes(text));
    expect([...having(oidc.clientSecret), ...having(present.toString('base64'))]).toEqual([]);
    expect(having(`${name}.client`)).toMatchObject([{ secret: true }]);
  });

  testRows(rows, () => site);
});
