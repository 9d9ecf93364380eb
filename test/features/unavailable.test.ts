import type { Cause, Features, Route } from '@haptic/routing';
import { beforeAll, describe, expect, test } from 'vitest';
import { forEachVersion } from '../haproxy/versions.ts';
import { echoPort, featureSite, route, siteOptions, to, type FeatureSite } from './site.ts';

const status = (cause?: Cause): Pick<Route, 'targets'> => ({
  targets: [{ to: { kind: 'status', status: 503, ...(cause && { cause }) }, weight: 1 }],
});
const everybody = { allow: ['0.0.0.0/0'] };
const rewriting = (how: object): Features => ({
  rules: [{ when: [], action: { kind: 'rewrite', path: '/other', ...how } }],
});

/** The first word of a route's name is the reason that its answer gives. */
const routes = [
  route('endpoints-of-no-service', {}, status()),
  route('endpoints-of-unknown-backend', {}, to('gone')),
  route('endpoints-none', {}, to('empty')),
  route('endpoints-none-with-features', everybody, to('empty')),
  route('endpoints-none-behind-the-cache', { cache: {} }, to('empty')),
  route(
    'endpoints-none-between-retries',
    { backoff: { pause: 10, retries: 1, statuses: [503] } },
    to('empty'),
  ),
  route('endpoints-none-with-other-pages', { errorPages: { 504: { body: 'late' } } }, to('empty')),
  route('closed-after-rewrite', rewriting({})),
  route('closed-after-reroute', rewriting({ last: true, reroute: true })),
  route('quarantined-after-reroute', rewriting({ last: true, reroute: true })),
  route('closed-by-source', {}, status('closed')),
  route('closed-without-secret', { closed: 'no Secret' }),
  route('closed-by-invalid-value', { deny: ['10.0.0.0/33'] }),
  route('closed-by-error-in-lua', {
    rules: [{ when: [{ text: 'a', regex: '(?<=a+)b' }], action: { kind: 'respond', status: 403 } }],
  }),
  route('closed-by-undecided-path', everybody, { path: { kind: 'regex', value: '/(?<=a+)b' } }),
  route('closed-without-firewall', { waf: 'deny' }),
  route('closed-by-forbidden-snippet', {}, to('app', { snippet: 'http-request deny' })),
  route('quarantined-route', {}, status('quarantined')),
];

const other = (name: string, features: Features, rest: Partial<Route> = {}): Route =>
  route(`${name}-other`, features, {
    host: { kind: 'exact', name: `${name}.test` },
    path: { kind: 'prefix', value: '/other' },
    ...rest,
  });
const others = [
  other('closed-after-rewrite', { closed: 'no Secret' }),
  other('closed-after-reroute', { closed: 'no Secret' }),
  other('quarantined-after-reroute', {}, status('quarantined')),
  route('own-page', { errorPages: { 503: { body: 'sorry' } } }, to('empty')),
];

forEachVersion((haproxy) => {
  describe.each([undefined, '<p>later</p>'])('with the error page %s', (page) => {
    let site: FeatureSite;
    beforeAll(async () => {
      const options = siteOptions([...routes, ...others], { app: [await echoPort('app')], empty: [] });
      site = await featureSite(haproxy, options, page ? { errorPages: { 503: page } } : {});
    });

    test.each(routes.map(({ origin }) => origin.object.name))('%s says its kind', async (name) => {
      const [kind = ''] = name.split('-');
      const { status, headers, body } = await site.ask(name);
      expect([status, headers['haptic-reason']]).toEqual([503, kind.replace('endpoints', 'no-endpoints')]);
      expect(body).toContain(page ?? kind);
      expect(body).not.toMatch(/shop|empty|gone|Secret/);
    });

    test("a route's own page says the kind, too", async () => {
      const { headers, body } = await site.ask('own-page');
      expect([body, headers['haptic-reason']]).toEqual(['sorry', 'no-endpoints']);
    });
  });
});
