import { hash } from 'node:crypto';
import { join } from 'node:path';
import { defineFeature, registeredFeatures, type Features, type Route } from '@haptic/routing';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { z } from 'zod';
import { registerFeature } from '../../plugins/routing/src/features/registry.ts';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { forEachVersion, versionsOfOwnLogic, type Haproxy } from '../haproxy/versions.ts';
import { seed } from '../random.ts';
import { render } from '../support/proxy.ts';
import { isSoak } from '../support/soak.ts';
import { bearer, discovered, sharedKey, signed, signingKey } from './issuer.ts';
import {
  fastFeatures,
  featuresFrom,
  lightFeatures,
  lightQuestion,
  question,
  routePath,
  SESSION,
} from './random-features.ts';
import { from, set } from './row.ts';
import { issuer, made, oidc, shared } from './session-cookies.ts';
import {
  echoPort,
  featureSite,
  route,
  siteOptions,
  to,
  type Answer,
  type FeatureSite,
  type Question,
} from './site.ts';

const ROUTES = isSoak ? 2000 : 120;
const ASKS = 5;

/** A plugin's guard with both forms. */
const token = defineFeature({
  name: 'token',
  doc: 'Requests without the token get 401.',
  schema: z.string(),
  guards: 'identity',
  stage: 'access',
  step: 'check_token',
  lua: 'function features.check_token(r, token) return features.header(r, "x-token") ~= token and features.refusal(401) end',
  rules: {
    values: (text) => ({ text }),
    checks: {
      text: [
        'req.fhdr_cnt(x-token) eq 1',
        'req.fhdr(x-token),set-var(txn.token) -m found',
        '{{text}},strcmp(txn.token) eq 0',
      ],
    },
  },
  explain: () => 'needs a token',
});
afterAll(registerFeature(token));

const arbitraries = { ...fastFeatures, token: fc.constant('right') };

function randomRoutes(count: number, own: number, features = featuresFrom(arbitraries)): readonly Route[] {
  const service = fc.constantFrom(...Array<string>(19).fill('app'), 'empty');
  return fc
    .sample(fc.tuple(features, routePath, service), { seed: own, numRuns: count })
    .map(([ofRoute, path, name], index) => route(`r${index}`, ofRoute, { path, ...to(name) }));
}

/** Shows what rules leave for the backend, and whether the request has stayed in the fast tier or left it early. */
const SHOWS = `
http-after-response set-header x-limits %[var(txn.server_timeout)]/%[var(txn.tunnel_timeout)]/%[var(txn.rid)] if { be_name -m end _80 }
http-after-response set-header x-fast %[var(txn.is_late,0)] if { var(txn.fast) -m found }
`;

async function start(haproxy: Haproxy, routes: readonly Route[], settings = {}, templateSnippets = {}) {
  const options = siteOptions(routes, { app: [await echoPort('app')], empty: [] });
  const shows = {
    'profile-shows': { template: SHOWS },
    'base-exit-passed': { template: 'http-request set-var(txn.is_late) int(1)\n' },
  };
  const config = { templateSnippets: { ...shows, ...templateSnippets } };
  const ofLogins = {
    contents: new Map([discovered(issuer)]),
    objects: { ...options.objects, certificates: [shared] },
  };
  return featureSite(haproxy, { ...options, ...ofLogins, config }, settings, {
    sharedSecret: 'haptic/https',
  });
}

function withSession(name: string, asked: Question): Question {
  const { cookie, 'x-forwarded-proto': scheme = asked.tls ? 'https' : 'http' } = asked.headers!;
  if (cookie === undefined) return asked;
  const session = made({ site: `${scheme}://${name}.test` }, { refreshToken: undefined });
  return { ...asked, headers: { ...asked.headers, cookie: cookie.replace(SESSION, session) } };
}

const isFast = ({ headers }: Answer): boolean => headers['x-fast'] !== undefined;
const isLight = ({ headers }: Answer): boolean => headers['x-fast'] === '0';

function comparable({ status, headers, body, seen }: Answer): unknown {
  // A second may pass between the answers of the tiers.
  const waits = {
    ratelimit: String(headers['ratelimit']).split(';t=')[0],
    'retry-after': 'retry-after' in headers,
  };
  const own = { date: undefined, 'x-fast': undefined, ...waits };
  const got = seen && {
    ...seen,
    headers: { ...seen.headers, 'x-request-id': 'x-request-id' in seen.headers },
  };
  return { status, headers: { ...headers, ...own }, got: got ?? body };
}

test('the random features are all that have fast rules', () => {
  const names = registeredFeatures().all.flatMap(({ name, rules }) => (rules ? name : []));
  expect(Object.keys(arbitraries).toSorted()).toEqual(names.toSorted());
});

test('no value of a feature changes haproxy.cfg', async () => {
  const configOf = async (routes: readonly Route[]): Promise<string> => {
    const options = siteOptions([route('plain', {}), route('none', {}, to('empty')), ...routes], {
      app: [1],
    });
    const target = { listeners: { i80: { bind: ':80' } }, version: '3.4.0', dir: '/srv' };
    return String((await render(options, target)).files.read('haproxy.cfg'));
  };
  expect(await configOf(randomRoutes(100, seed))).toBe(await configOf([]));
});

const usual: Features = {
  rewrites: [{ kind: 'regex', regex: '^(?:(?i)/api(/|$)(.*))', path: ['/', { from: 'group', index: 2 }] }],
  allow: ['10.0.0.0/8'],
  deny: ['10.6.6.6'],
  limits: { rates: [{ requests: 100, period: 1000, burst: 500 }], concurrent: 5 },
  proxyHeaders: true,
  maxBody: { bytes: 1e6 },
};
const headerEdits: Features = {
  cors: { origins: ['https://a.test'] },
  requestHeaders: [set('x-a', '1')],
  responseHeaders: [set('x-b', '2')],
};
const askUsual = (site: FeatureSite, address: string) =>
  site.ask('usual', { path: '/api/a', ...from(address) });

forEachVersion((haproxy) => {
  const isNewest = versionsOfOwnLogic.includes(haproxy.minor);
  const variants = [{}, ...(isNewest ? [{ trustedProxies: 'any', limits: { body: 100 } }] : [])];

  /** Asks both tiers the same, and returns the answers of the fast one. */
  async function compare(routes: readonly Route[], settings: object, questions: readonly Question[]) {
    const fast = await start(haproxy, routes, settings);
    const lua = await start(haproxy, routes, { ...settings, fastTier: false });
    const ofFast: Answer[] = [];
    for (const [index, random] of questions.entries()) {
      const at = index % routes.length;
      const asked = withSession(`r${at}`, random);
      const answers = await Promise.all([fast.ask(`r${at}`, asked), lua.ask(`r${at}`, asked)]);
      const what = `HAPTIC_SEED=${seed} ${JSON.stringify([routes[at]!.features, routes[at]!.path, asked])}`;
      expect(comparable(answers[0]), what).toEqual(comparable(answers[1]));
      expect(isFast(answers[1])).toBe(false);
      ofFast.push(answers[0]);
    }
    return ofFast;
  }

  test.each(variants)(
    'both tiers give equal answers and equal requests, with the settings %j',
    async (settings) => {
      const own = seed + Object.keys(settings).length;
      const routes = randomRoutes(isNewest ? ROUTES : ROUTES / 3, own);
      const questions = fc.sample(question, { seed: own, numRuns: ASKS * routes.length });
      const answers = await compare(routes, settings, questions);
      expect(answers.filter(isFast).length).toBeGreaterThan(answers.length / 10);
    },
  );

  test.each([{ trustedProxies: 'any' }, ...(isNewest ? [{ requestIdHeader: 'X-Trace' }] : [])])(
    'so does the exit of light routes, with the settings %j',
    async (settings) => {
      const routes = randomRoutes(ROUTES / 3, seed, lightFeatures);
      const questions = fc.sample(lightQuestion, { seed, numRuns: 2 * ASKS * routes.length });
      const light = (await compare(routes, settings, questions)).filter(isLight);
      const proxied = light.filter(({ seen }) => seen?.headers['x-scheme'] !== undefined);
      expect(Math.min(proxied.length, light.length - proxied.length)).toBeGreaterThan(4);
    },
  );

  test.runIf(isNewest)('and so does that exit after a step', async () => {
    const { apiKey, jwt, oidc } = fastFeatures;
    const steps = fc.oneof(fc.record({ apiKey }), fc.record({ jwt }), fc.record({ oidc }));
    const features = fc.tuple(lightFeatures, steps).map(([light, step]) => ({ ...light, ...step }));
    const routes = randomRoutes(ROUTES / 2, seed, features);
    const answers = await compare(
      routes,
      {},
      fc.sample(lightQuestion, { seed, numRuns: ASKS * routes.length }),
    );
    expect(answers.filter(isLight).length).toBeGreaterThan(4);
  });

  test('common features need no Lua, and hold without their entry in the map', async () => {
    const site = await start(haproxy, [route('usual', usual), route('edits', headerEdits)]);
    const outcomes = async (): Promise<unknown[]> => {
      const answers = await Promise.all(
        ['10.0.0.1', '10.6.6.6', '11.0.0.1'].map((one) => askUsual(site, one)),
      );
      return answers.map((answer) => [answer.seen?.url ?? answer.status, isFast(answer)]);
    };
    const refused = [403, false];
    expect(site.haproxy.output()).not.toMatch(/WARNING.* parsing /);
    expect(await outcomes()).toEqual([['/a', true], refused, refused]);
    expect(isFast(await site.ask('edits'))).toBe(haproxy.minor === '3.4');
    await runtimeCommand(join(site.dir, 'worker.sock'), 'clear map maps/fast-features.map');
    expect(await outcomes()).toEqual([['/a', false], refused, refused]);
  });

  test.runIf(isNewest)('cookies that grow when the session is taken out leave the fast tier', async () => {
    const features = { oidc: { ...oidc, forwardClaims: [{ claim: 'sub', header: 'X-User' }] } };
    const site = await start(haproxy, [route('login', features)]);
    const asked = withSession('login', { headers: { cookie: `${SESSION}${';a'.repeat(1200)}` } });
    const answer = await site.ask('login', asked);
    expect([answer.seen?.headers['x-user'], isFast(answer)]).toEqual(['ann', false]);
  });

  test('a client with credentials stays in the fast tier, and each other one gets the answer of Lua', async () => {
    const [key, secret] = [signingKey('one'), sharedKey('HS256')];
    const forwardClaims = [{ claim: 'sub', header: 'X-User' }];
    const guards = {
      token: [{ jwt: { keys: key.pem, forwardClaims } }, bearer(await signed(key, { sub: 'ann' }))],
      shared: [
        { jwt: { sharedSecrets: [secret.base64], forwardClaims } },
        bearer(await signed(secret, { sub: 'ann' })),
      ],
      key: [
        { apiKey: { keys: [{ sha256: hash('sha256', 'own'), consumer: 'ann' }], consumerHeader: 'X-User' } },
        { headers: { 'x-api-key': 'own' } },
      ],
      login: [{ oidc: { ...oidc, forwardClaims } }, withSession('login', { headers: { cookie: SESSION } })],
    } satisfies Record<string, [Features, Question]>;
    const routes = Object.entries(guards).map(([name, [features]]) => route(name, features));
    // Older libraries take only these entries, and have no rule for the step.
    const template = 'http-after-response set-header x-entries {{ length(routing.fastFeatures) }}\n';
    const site = await start(haproxy, routes, {}, { 'frontend-before-entries': { template } });
    for (const [name, [, { headers = {} }]] of Object.entries(guards)) {
      const forged = { 'x-user': 'root', x_user: 'root' };
      for (const answer of [
        await site.ask(name, { headers }),
        await site.ask(name, { headers, method: 'POST', body: 'not light' }),
        await site.ask(name, { headers: { ...headers, ...forged } }),
      ]) {
        expect([answer.seen?.headers['x-user'], isFast(answer), answer.headers['x-entries']], name).toEqual([
          'ann',
          true,
          '0',
        ]);
        expect(answer.body).not.toMatch(/root|x-api-key|haptic-login/);
      }
      expect((await site.ask(name, { headers: forged })).status).toBe(401);
    }
    expect(site.haproxy.output()).not.toMatch(/Lua/);
  });

  test.runIf(isNewest)("a plugin's check sees the claim, and long searches are left to Lua", async () => {
    const secret = sharedKey('HS256');
    const jwt = { sharedSecrets: [secret.base64], forwardClaims: [{ claim: 'sub', header: 'X-Token' }] };
    const apiKey = { keys: [{ sha256: hash('sha256', 'own') }], query: 'key' };
    const site = await start(haproxy, [
      route('both', { jwt, token: 'right' } as Features),
      route('key', { apiKey }),
    ]);
    const as = async (sub: string, sent: string) => {
      const { headers } = bearer(await signed(secret, { sub }));
      return (await site.ask('both', { headers: { ...headers, 'x-token': sent } })).status;
    };
    expect([await as('wrong', 'right'), await as('right', 'wrong')]).toEqual([401, 200]);
    const many = Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`odd_${index}`, '1']));
    const questions = [
      { path: '/?key=own' },
      { path: `/?key=own${'&'.repeat(5000)}` },
      { path: '/?key=own', headers: many },
    ];
    const answers = await Promise.all(questions.map((asked) => site.ask('key', asked)));
    expect(answers.map((answer) => [answer.status, isLight(answer), isFast(answer)])).toEqual([
      [200, true, true],
      [200, false, false],
      [200, false, false],
    ]);
  });

  test.runIf(isNewest)("a prefix rewrite keeps an operator's change of the path", async () => {
    const routes = [route('prefix', { rewrites: [{ kind: 'prefix', path: '/new' }] })];
    const snippets = { 'frontend-before-own': { template: 'http-request set-path %[path]/own\n' } };
    const site = await start(haproxy, routes, {}, snippets);
    expect((await site.ask('prefix', { path: '/a' })).seen?.url).toBe('/new/a/own');
  });

  test.runIf(isNewest)("an operator's ACLs with common names open no guard", async () => {
    const template = ['light', 'exit', 'proxied', 'fast'].map((name) => `acl ${name} always_true\n`).join('');
    const site = await start(haproxy, [route('usual', usual)], {}, { 'frontend-before-own': { template } });
    expect((await askUsual(site, '11.0.0.1')).status).toBe(403);
  });

  test.runIf(isNewest)(
    'an internal snippet before the fast rules sees the requests of light routes',
    async () => {
      const own = { internal: true, template: 'http-request set-header x-own 1\n' };
      const routes = [route('light', { proxyHeaders: true })];
      const answer = await (
        await start(haproxy, routes, {}, { 'frontend-routed-020-own': own })
      ).ask('light');
      expect([answer.seen?.headers['x-own'], isFast(answer)]).toEqual(['1', true]);
    },
  );

  test.runIf(isNewest).each(['frontend-routed-250-own', 'features-timeouts'])(
    "an operator's snippet %s sees the requests of all features",
    async (name) => {
      const snippets = { [name]: { template: 'http-request set-header x-own 1\n' } };
      const { seen } = await askUsual(
        await start(haproxy, [route('usual', usual)], {}, snippets),
        '10.0.0.1',
      );
      expect(seen).toMatchObject({ url: '/a', headers: { 'x-own': '1' } });
    },
  );
});
