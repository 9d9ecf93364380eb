import { expect } from 'vitest';
import type { Features, Route, Rule, Text } from '@haptic/routing';
import { from, type Rows } from '../features/row.ts';
import { backend, route, to } from '../features/site.ts';

const OFFICE: Features = { allow: ['10.0.0.0/8'] };
const HERE: Features = { allow: ['127.0.0.1'] };
const PASSWORD: Features = {
  basicAuth: { realm: 'staff', users: [{ name: 'jane', hash: '{PLAIN}secret' }] },
};
const jane = { authorization: `Basic ${btoa('jane:secret')}` };
const PATH: Text = [{ from: 'path' }];
const GROUP = { from: 'group', index: 1 } as const;
const denying = (regex: string): Rule => ({
  when: [{ text: PATH, regex }],
  action: { kind: 'respond', status: 403 },
});
const rewriting = (flags: object): Features => ({
  rules: [
    {
      when: [{ text: PATH, regex: '^/en/(.*)' }],
      action: { kind: 'rewrite', path: ['/', GROUP], last: true, ...flags },
    },
  ],
});
const target = (start: string): Features => ({
  rewrites: [{ kind: 'regex', regex: '^/en/(.*)', path: [start, GROUP] }],
});

type Further = readonly [path: string, features: Features, rest?: Partial<Route>, namespace?: string];
const served = (path: string) => [path, { url: path }] as const;
const refused = (path: string) =>
  [path, { status: 400, body: expect.stringMatching(/^ambiguous path: (?!unchecked)/) }] as const;
const AROUND = [
  '/admin;x',
  '/admin%2Fx',
  '/admin%2fx',
  '/admin\\x',
  '/admin%5Cx',
  '/;/admin',
  '/admin%3Bx',
  '/%2561dmin',
  '/admin%252Fx',
  '/admin%00',
  '/admin%3Fx',
  '/.;/admin',
];
const ORDINARY = [
  '/api/queues/%2F/jobs',
  '/login;jsessionid=1',
  '/@shop%2fcart',
  '/%7Ejane',
  '/100%25',
  '/a%2Fadmin',
  '/administrator;x',
  `/cool/${encodeURIComponent(`https://a.test/f?t=${encodeURIComponent('a/b;c%20')}`)}/ws`,
];

/** For each host the route `/`, and further ones. */
export const hosts: Readonly<Record<string, Rows[string] & { readonly further?: readonly Further[] }>> = {
  beside: {
    further: [['/admin', OFFICE]],
    asks: [
      ...AROUND.map(refused),
      ...ORDINARY.map(served),
      refused('/a/..;/b'),
      refused('/a/..%2Fb'),
      ['/%61dmin', { status: 403 }],
      ['/admin/a%2Fb', { status: 403 }],
    ],
  },
  equal: { features: HERE, further: [['/admin', { ...HERE }]], asks: AROUND.map(served) },
  'other-values': { features: HERE, further: [['/admin', OFFICE]], asks: AROUND.map(refused) },
  'fewer-guards': {
    features: { ...HERE, deny: ['10.0.0.1'] },
    further: [['/admin', HERE]],
    asks: AROUND.map(served),
  },
  'satisfy-any': {
    features: { ...OFFICE, ...PASSWORD, satisfy: 'any' },
    further: [['/admin', OFFICE]],
    asks: [refused('/admin;x')],
  },
  undecoded: {
    features: OFFICE,
    further: [
      ['/public', {}],
      ['/{id}', {}],
    ],
    asks: [refused('/%70ublic'), served('/public/%61'), served('/%7Bid%7D/%61'), refused('/public/..;/x')],
  },
  regex: {
    further: [['/adm[a-z]+$', OFFICE, { path: { kind: 'regex', value: '/adm[a-z]+$' } }]],
    asks: [refused('/admin;x'), served('/admin%2Fx')],
  },
  conditional: {
    further: [['/admin', OFFICE, { conditions: [{ kind: 'method', value: 'POST' }] }]],
    asks: [served('/admin;x'), [{ method: 'POST', path: '/admin;x' }, { status: 400 }]],
  },
  'a.wild': {
    further: [['/admin', OFFICE, { host: { kind: 'one-label', parent: 'wild.test' } }]],
    route: { path: { kind: 'prefix', value: '/open' } },
    asks: [served('/open/a%2Fb'), refused('/open/..;/admin')],
  },
  closed: { further: [['/admin', { closed: 'no Secret' }]], asks: [refused('/admin;x'), served('/a;x')] },
  foreign: { further: [['/admin', OFFICE, {}, 'other']], asks: [...AROUND, '/a/..;/b'].map(served) },
  // An open route of another namespace hides no guard.
  hidden: {
    further: [
      ['/admin', OFFICE],
      ['/admin/x', {}, {}, 'other'],
    ],
    asks: [refused('/admin%2Fx')],
  },
  rules: {
    features: { rules: [denying('^/metrics(/|$)')] },
    asks: [
      ...['/metrics;x', '/metrics%2Fx', '/;/metrics', '/%256Detrics'].map(
        (path) => [path, { status: 403 }] as const,
      ),
      ...ORDINARY.map(served),
    ],
  },
  excepted: {
    features: {
      externalAuth: { to: { backend: backend('app'), uri: '/?status=401' }, exceptPaths: ['/public'] },
    },
    asks: [served('/public/a%2Fb;c'), ['/%70ublic/a', { status: 401 }], refused('/public/..;/a')],
  },
  allowing: {
    features: { ambiguousPaths: 'allow', rules: [denying('^/metrics$')] },
    further: [['/admin', OFFICE]],
    asks: [served('/admin;x'), served('/a/..;/b'), ['/metrics;x', { status: 403 }]],
  },
  refusing: {
    features: { ambiguousPaths: 'refuse' },
    asks: [refused('/a;x'), refused('/a%2fb'), served('/%7Ejane'), served('/100%25')],
  },
  many: {
    further: [['/admin', OFFICE]],
    asks: [refused(`/${'a;b\\c%2Fd%5Ce%3Bf%252Fg%255Ch%253Bi/'.repeat(300)}`)],
  },

  last: {
    features: rewriting({}),
    further: [
      ['/admin', PASSWORD, to('other')],
      ['/office', OFFICE],
      ['/limited', { limits: { concurrent: 9 } }],
      ['/ruled', { rules: [denying('/secret$')] }],
    ],
    asks: [
      ['/en/shop', { url: '/shop' }],
      ...['/en/admin', '/en/admin;x', '/en/%61dmin', '/en//admin'].map(
        (path) => [path, { status: 401 }] as const,
      ),
      [
        { path: '/en/admin', headers: jane },
        { url: '/admin', got: { authorization: undefined } },
      ],
      ['/en/office', { status: 403 }],
      [{ ...from('10.0.0.1'), path: '/en/office' }, { url: '/office' }],
      ['/en/limited', { status: 503 }],
      ['/en/ruled/secret', { status: 403 }],
      ['/en/ruled/open', { url: '/ruled/open' }],
    ],
  },
  'own-rules': {
    features: {
      rules: [
        denying('^/metrics$'),
        { when: [{ text: [{ from: 'uri' }], regex: '^/shop' }], action: { kind: 'respond', status: 410 } },
        ...rewriting({}).rules!,
        denying('^/(late|open/a)$'),
      ],
    },
    further: [['/open', {}]],
    asks: [
      ...['/en/metrics', '/en/metrics;x', '/en/%6detrics', '/en/late'].map(
        (path) => [path, { status: 403 }] as const,
      ),
      ['/shop', { status: 410 }],
      ['/en/shop', { url: '/shop' }],
      ['/en/open/a', { url: '/open/a' }],
    ],
  },
  'own-rules-break': {
    features: { rules: [denying('^/metrics$'), ...rewriting({ break: true }).rules!] },
    asks: [['/en/metrics', { url: '/metrics' }]],
  },
  break: {
    features: rewriting({ break: true }),
    further: [
      ['/admin', OFFICE],
      ['/elsewhere', OFFICE, to('other')],
    ],
    asks: [
      ['/en/admin', { status: 403 }],
      ['/en/elsewhere', { url: '/elsewhere' }],
    ],
  },
  target: {
    features: target('/'),
    further: [['/admin', OFFICE]],
    asks: [
      ['/en/admin', { status: 403 }],
      ['/en/shop?%7e', { url: '/shop?%7e' }],
    ],
  },
  prefix: {
    further: [
      ['/en', { rewrites: [{ kind: 'prefix', path: '/' }] }],
      ['/admin', OFFICE],
    ],
    asks: [
      ['/en/admin', { status: 403 }],
      ['/en/shop', { url: '/shop' }],
    ],
  },
  chosen: {
    features: target('/admin/hooks/'),
    further: [
      ['/admin', OFFICE],
      ['/admin/hooks/keys', PASSWORD],
    ],
    asks: [
      ['/en/git', { url: '/admin/hooks/git' }],
      ['/en/keys', { status: 401 }],
    ],
  },
  enforced: {
    features: { ...target('/'), ambiguousPaths: 'allow', enforced: [{ rules: [denying('^/metrics$')] }] },
    asks: [
      ['/metrics;x', { status: 403 }],
      ['/en/metrics', { status: 403 }],
      ['/en/metrics;x', { status: 403 }],
      ['/en/a%2Fb', { url: '/a%2Fb' }],
    ],
  },
  'foreign-target': {
    features: rewriting({}),
    further: [['/admin', OFFICE, {}, 'other']],
    asks: [['/en/admin', { url: '/admin' }]],
  },
};

function routesOf(
  name: string,
  { features = {}, further = [], route: rest }: (typeof hosts)[string],
): readonly Route[] {
  const more = further.map(([value, own, change, namespace = 'shop'], rule) => {
    const object = { apiVersion: 'v1', kind: 'Further', namespace, name };
    return route(name, own, {
      origin: { object, rule, index: 0 },
      path: { kind: 'prefix', value },
      ...change,
    });
  });
  return [route(name, features, rest), ...more];
}

export const routes = Object.entries(hosts).flatMap(([name, host]) => routesOf(name, host));
