import { expect, test } from 'vitest';
import { nginx, own, read, tablesWith } from './fixtures.ts';

const withDefaults = (defaults: object) => tablesWith({ settings: { annotations: { defaults } } });
const GLOBAL = 'http://sso.platform.svc/check';
const OWN = 'http://auth.shop.svc/check';

const dialects = {
  'ingress-nginx': [nginx, 'auth-signin', 'auth-response-headers'],
  haptic: [own, 'auth-sign-in', 'auth-copy-headers'],
} as const;
const pairs = Object.keys(dialects).flatMap((a) =>
  Object.keys(dialects).map((b) => [a, b] as (keyof typeof dialects)[]),
);

function globalAuth(dialect: keyof typeof dialects) {
  const [prefixed, signIn, headers] = dialects[dialect];
  return withDefaults(
    prefixed({
      'auth-url': GLOBAL,
      'auth-cache-key': '$cookie_sso',
      [signIn]: 'https://sso.test/',
      [headers]: 'X-User',
    }),
  );
}

test.each(pairs)(
  'an own auth-url takes nothing of a default in %s, when written in %s',
  (ofDefault, written) => {
    const annotations = dialects[written][0]({ 'auth-url': OWN });
    expect(read(annotations, {}, globalAuth(ofDefault)).model).toEqual(read(annotations).model);
  },
);

test.each(pairs)('a default auth-url in %s holds as a whole against options in %s', (ofDefault, written) => {
  const [prefixed, , headers] = dialects[written];
  const base = nginx({ 'proxy-body-size': '1m' });
  const { model, outcomes, closed } = read(
    { ...base, ...prefixed({ [headers]: 'X-Role' }) },
    {},
    globalAuth(ofDefault),
  );
  expect(model.route?.externalAuth).toEqual(read(base, {}, globalAuth(ofDefault)).model.route?.externalAuth);
  expect(model.route?.externalAuth?.copyHeaders).toEqual(['X-User']);
  expect(outcomes.find(({ name }) => name.endsWith(headers))?.message).toContain('holds as a whole');
  expect(closed).toBe(written === 'haptic');
});

test('enable-global-auth keeps or drops the whole default', () => {
  const authOf = (value: string) =>
    read(nginx({ 'enable-global-auth': value }), {}, globalAuth('ingress-nginx')).model.route?.externalAuth;
  expect(authOf('true')).toMatchObject({ copyHeaders: ['X-User'] });
  expect(authOf('false')).toBeUndefined();
});

test('without a default auth-url, the defaults of its options hold for every own one', () => {
  const { model } = read(own({ 'auth-url': OWN }), {}, withDefaults(own({ 'auth-copy-headers': 'X-User' })));
  expect(model.route?.externalAuth?.copyHeaders).toEqual(['X-User']);
});

test.each([
  [{}, [403]],
  [own({ rules: 'respond 404' }), [403, 404]],
  [nginx({ 'configuration-snippet': 'if ($arg_x) { return 410; }' }), [403, 410]],
])('default rules run before those of %j', (annotations, statuses) => {
  const tables = withDefaults(own({ rules: 'respond 403 if $http_user_agent ~ bot' }));
  const rules = read(annotations, {}, tables).model.route?.rules;
  expect(rules).toMatchObject(statuses.map((status) => ({ action: { status } })));
});
