import type { Callee, Features, Route } from '@haptic/routing';
import { beforeAll, expect, test } from 'vitest';
import { forEachVersion } from '../haproxy/versions.ts';
import { serviceObject, sliceObject } from '../routing/rules.ts';
import { echoPort, featureSite, route, siteOptions, type FeatureSite } from './site.ts';

const SERVICES = ['shop/app', 'shop/login', 'sso/listed', 'sso/unlisted', 'evil/login'];

/** A route `host/path` of the Service's namespace, with a name of its own. */
function serving(place: string, service: string, features: Features = {}, rest: Partial<Route> = {}): Route {
  const [, host = '', value = ''] = /^([^/]*)(.*)$/.exec(place)!;
  const [namespace = '', name = ''] = service.split('/');
  return route(host, features, {
    origin: {
      object: { apiVersion: 'v1', kind: 'Route', namespace, name: place.replace(/\W/g, '-') },
      rule: 0,
      index: 0,
    },
    path: { kind: /[()]/.test(value) ? 'regex' : 'prefix', value },
    targets: [{ to: { kind: 'backend', backend: { namespace, service: name, port: 80 } }, weight: 1 }],
    age: 5,
    ...rest,
  });
}

interface Case {
  /** `HOST` stands for the host `NAME-login.test`. */
  readonly url: string;
  readonly byOperator?: true;
  /** The guarded route is for `*.NAME.test`. */
  readonly wildcard?: 'one-label' | 'suffix';
  /** Routes beside the guarded one, `NAME.test/`. */
  readonly beside?: (own: string, login: string) => readonly Route[];
  /** The Service and URL that get the call, or the status for the client, or a part of the warning of a route that answers 503. */
  readonly expected: string | number | { readonly warning: string };
  /** A part of the warning of a route that is served. */
  readonly warning?: string;
}

const notListed = { warning: 'otherNamespaces' };
const users = [{ name: 'a', hash: '{PLAIN}b' }];
const below = (name: string, kind: 'one-label' | 'suffix' = 'one-label'): Partial<Route> => ({
  host: { kind, parent: `${name}.test` },
});
const cases: Readonly<Record<string, Case>> = {
  'own-wildcard': {
    url: 'https://$host/oauth2/auth',
    wildcard: 'one-label',
    beside: (own) => [serving(`${own}/oauth2`, 'shop/login', {}, below(own))],
    expected: 'shop/login /oauth2/auth',
  },
  'listed-wildcard': {
    url: 'https://$host/oauth2/auth',
    wildcard: 'suffix',
    byOperator: true,
    beside: (own) => [serving(`${own}/oauth2`, 'sso/listed', {}, below(own, 'suffix'))],
    expected: 'sso/listed /oauth2/auth',
  },
  'operator-on-wider-wildcard': {
    url: 'https://$host/oauth2/auth',
    wildcard: 'one-label',
    byOperator: true,
    beside: (own) => [
      serving(`${own}/oauth2`, 'sso/listed', {}, below(own, 'suffix')),
      serving(`${own}/oauth2/auth`, 'shop/login', {}, below(own)),
    ],
    expected: 'sso/listed /oauth2/auth',
  },
  'operator-on-own-wildcard': {
    url: 'https://$host/oauth2/auth',
    wildcard: 'one-label',
    byOperator: true,
    beside: (own) => [serving(`${own}/oauth2`, 'shop/login', {}, below(own))],
    expected: notListed,
  },
  'unlisted-wildcard': {
    url: 'https://$host/oauth2/auth',
    wildcard: 'one-label',
    beside: (own) => [serving(`${own}/oauth2`, 'evil/login', {}, below(own))],
    expected: notListed,
  },
  'wildcard-without-route': {
    url: 'https://$host/oauth2/auth',
    wildcard: 'one-label',
    beside: (own) => [serving(`a.${own}/oauth2`, 'shop/login')],
    expected: { warning: 'no route for the same hosts' },
  },
  'wildcard-on-other-port': {
    url: 'https://$host:4180/oauth2/auth',
    wildcard: 'one-label',
    expected: { warning: 'needs a rule with an exact host' },
  },
  'final-dot': {
    url: 'https://HOST./a',
    beside: (_, login) => [serving(`${login}/`, 'shop/login')],
    expected: 'shop/login /a',
  },
  'own-host': {
    url: 'https://$host/oauth2/auth',
    beside: (own) => [serving(`${own}/oauth2`, 'shop/login')],
    expected: 'shop/login /oauth2/auth',
  },
  'other-host': {
    url: 'https://HOST:443/a?b=c',
    beside: (_, login) => [serving(`${login}/`, 'shop/login')],
    expected: 'shop/login /a?b=c',
  },
  listed: {
    url: 'http://$host/oauth2/auth',
    beside: (own) => [serving(`${own}/oauth2`, 'sso/listed')],
    expected: 'sso/listed /oauth2/auth',
  },
  unlisted: {
    url: 'http://HOST/a',
    beside: (_, login) => [serving(`${login}/`, 'sso/unlisted')],
    expected: notListed,
  },
  'listed-by-a-third': {
    url: 'http://HOST/a',
    beside: (_, login) => [
      serving(`${login}/`, 'evil/login', {}, { targets: serving('a/', 'sso/listed').targets }),
    ],
    expected: notListed,
  },
  'longer-path-of-another': {
    url: 'http://HOST/a/b',
    beside: (_, login) => [
      serving(`${login}/`, 'shop/login'),
      serving(`${login}/a`, 'evil/login'),
      serving(`${login}/a(.*)`, 'evil/login'),
    ],
    expected: 'shop/login /a/b',
    warning: 'clients reach a route of another namespace',
  },
  'shadowed-by-another': {
    url: 'http://HOST/a',
    beside: (_, login) => [
      serving(`${login}/`, 'shop/login', { rewrites: [{ kind: 'full', path: '/shadowed' }] }),
      serving(`${login}/`, 'evil/login', {}, { age: 1 }),
    ],
    expected: 'shop/login /shadowed',
  },
  'application-behind-another': {
    url: 'http://HOST/oauth2/auth',
    beside: (_, login) => [serving(`${login}/`, 'shop/app'), serving(`${login}/oauth2`, 'sso/unlisted')],
    expected: notListed,
  },
  itself: { url: 'http://$host/auth', expected: { warning: 'would call itself' } },
  'catch-all': {
    url: 'http://a.wild.test/auth',
    beside: () => [serving('wild/', 'shop/app', {}, { host: { kind: 'one-label', parent: 'wild.test' } })],
    expected: { warning: 'externalNames' },
  },
  rewritten: {
    url: 'http://HOST/sso/auth',
    beside: (_, login) => [
      serving(`${login}/`, 'shop/app'),
      serving(`${login}/sso(/|$)(.*)`, 'shop/login', {
        httpsRedirect: { when: 'always' },
        rewrites: [{ kind: 'regex', regex: '^/sso/(.*)', path: ['/', { from: 'group', index: 1 }] }],
      }),
    ],
    expected: 'shop/login /auth',
  },
  'costly-regexes': {
    url: 'http://HOST/sso/1/auth',
    beside: (_, login) => [
      ...Array.from({ length: 150 }, (_, index) =>
        serving(`${login}/${'(.?){1000}'.repeat(15)}${index}`, 'shop/app'),
      ),
      serving(`${login}/sso/([0-9]{1,2})`, 'shop/login'),
    ],
    expected: 'shop/login /sso/1/auth',
  },
  'variable-path': {
    url: 'http://HOST/sso$uri',
    beside: (_, login) => [serving(`${login}/`, 'shop/app'), serving(`${login}/sso`, 'shop/login')],
    expected: 'shop/login /sso/',
  },
  'variable-route': {
    url: 'http://HOST$uri',
    beside: (_, login) => [
      serving(`${login}/`, 'shop/login'),
      serving(`${login}/admin`, 'shop/login', { allow: [] }),
    ],
    expected: { warning: 'further routes below /' },
  },
  guarded: {
    url: 'http://HOST/',
    beside: (_, login) => [serving(`${login}/`, 'shop/login', { basicAuth: { realm: '', users } })],
    expected: 401,
  },
  closed: {
    url: 'http://HOST/',
    beside: (_, login) => [serving(`${login}/`, 'shop/login', { closed: 'no Secret' })],
    expected: { warning: 'is closed' },
  },
  'operator-before-tenant': {
    url: 'http://HOST/a/b',
    byOperator: true,
    beside: (_, login) => [
      serving(`${login}/`, 'sso/listed'),
      serving(`${login}/a/b`, 'shop/login', {}, { age: 1 }),
    ],
    expected: 'sso/listed /a/b',
  },
  'operator-unlisted': {
    url: 'http://HOST/a/b',
    byOperator: true,
    beside: (_, login) => [
      serving(`${login}/`, 'sso/unlisted', {}, { age: 1 }),
      serving(`${login}/a/b`, 'shop/login'),
    ],
    expected: notListed,
  },
  'service-listed': { url: 'http://listed.sso.svc/a', expected: 'sso/listed /a' },
  'service-unlisted': { url: 'http://unlisted.sso.svc/a', expected: notListed },
  'service-of-operator': { url: 'http://unlisted.sso.svc/a', byOperator: true, expected: 'sso/unlisted /a' },
};

function routesOf(name: string, { url, byOperator, wildcard, beside }: Case): readonly Route[] {
  // The service refuses, so that the client sees which one was asked.
  const parts = `${url.replace('HOST', `${name}-login.test`)}${url.includes('?') ? '&' : '?'}status=402`
    .split(/(\$host|\$uri)/)
    .map((part) => (part.startsWith('$') ? ({ from: part === '$host' ? 'host' : 'path' } as const) : part));
  const to: Callee = { url: parts, ...(byOperator && { byOperator }) };
  const guarded = route(
    name,
    { externalAuth: { to, refusalHeaders: ['*'] } },
    wildcard && below(name, wildcard),
  );
  return [guarded, ...(beside?.(name, `${name}-login`) ?? [])];
}

const named = SERVICES.map((service) => ({
  namespace: service.split('/')[0]!,
  name: service.split('/')[1]!,
}));
const ports = await Promise.all(SERVICES.map((service) => echoPort(service)));
const objects = {
  services: named.map(serviceObject),
  endpointslices: named.map((one, index) => sliceObject(one, ports[index]!)),
};

forEachVersion((haproxy) => {
  let site: FeatureSite;
  beforeAll(async () => {
    const routes = Object.entries(cases).flatMap(([name, one]) => routesOf(name, one));
    const features = { otherNamespaces: ['sso/listed'] };
    site = await featureSite(haproxy, { ...siteOptions(routes, {}), objects }, { features });
  });

  test.each(Object.entries(cases))('%s', async (name, { expected, warning, wildcard }) => {
    const { status, seen } = await site.ask(wildcard ? `a.${name}` : name);
    const warnings = site.rendered.plan.events
      .filter(({ object }) => object.name === name)
      .map(({ message }) => message);
    expect([seen ? `${seen.server} ${seen.url.replace(/.status=402/, '')}` : status, ...warnings]).toEqual(
      typeof expected === 'object'
        ? [503, expect.stringContaining(expected.warning)]
        : [expected, ...(warning ? [expect.stringContaining(warning)] : [])],
    );
  });
});
