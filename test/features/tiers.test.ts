import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { defineFeature, registeredFeatures, type Features, type Route } from '@haptic/routing';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { registerFeature } from '../../plugins/routing/src/features/registry.ts';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { seed } from '../random.ts';
import { render } from '../support/proxy.ts';
import { isSoak } from '../support/soak.ts';
import { bearer, sharedKey, signed, signingKey } from './issuer.ts';
import {
  fastFeatures,
  featuresFrom,
  lightFeatures,
  question,
  routePath,
  SESSION,
  usualQuestion,
} from './random-features.ts';
import { from, set } from './row.ts';
import { oidc } from './session-cookies.ts';
import { route, siteOptions, to, type Answer, type FeatureSite, type Question } from './site.ts';
import { comparable, isEarly, isFast, start, withSession } from './tier-site.ts';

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
      const [fast, early] = [answers.filter(isFast).length, answers.filter(isEarly).length];
      expect(fast).toBeGreaterThan(answers.length / 10);
      expect(Math.min(early, fast - early)).toBeGreaterThan(0);
    },
  );

  test.each([
    { trustedProxies: 'any' },
    ...(isNewest ? [{ requestIdHeader: 'X-Trace', limits: { body: 100 } }] : []),
  ])('so does the early exit, with the settings %j', async (settings) => {
    const checked = featuresFrom(fastFeatures).map((features) => ({ ...features, proxyHeaders: true }));
    const routes = randomRoutes(ROUTES / 2, seed, fc.oneof(lightFeatures, lightFeatures, checked));
    const questions = fc.sample(usualQuestion, { seed, numRuns: 7 * routes.length });
    const light = (await compare(routes, settings, questions)).filter(isEarly);
    const proxied = light.filter(({ seen }) => seen?.headers['x-scheme'] !== undefined);
    expect(Math.min(proxied.length, light.length - proxied.length)).toBeGreaterThan(4);
  });

  test.runIf(isNewest)('and so does that exit after a step', async () => {
    const { apiKey, jwt, oidc } = fastFeatures;
    const steps = fc.oneof(fc.record({ apiKey }), fc.record({ jwt }), fc.record({ oidc }));
    const features = fc.tuple(lightFeatures, steps).map(([light, step]) => ({ ...light, ...step }));
    const routes = randomRoutes(ROUTES / 2, seed, features);
    const answers = await compare(
      routes,
      {},
      fc.sample(usualQuestion, { seed, numRuns: ASKS * routes.length }),
    );
    expect(answers.filter(isEarly).length).toBeGreaterThan(4);
  });

  test('requests through a load balancer, with a body or with checks leave early', async () => {
    const light = { proxyHeaders: true, maxBody: { bytes: 10 } };
    const routes = [route('light', light), route('usual', { ...usual, allow: ['127.0.0.0/8'] })];
    const site = await start(haproxy, routes, { trustedProxies: 'any' });
    const outcome = async (name: string, asked: object) => {
      const answer = await site.ask(name, { path: '/api/a', ...asked });
      const names = ['x-original-forwarded-for', 'x-forwarded-for', 'x-real-ip', 'x-forwarded-port'];
      return [answer.status, isEarly(answer), ...names.flatMap((one) => answer.seen?.headers[one] ?? [])];
    };
    const own = ['127.0.0.1', '127.0.0.1', '80'];
    const through = (chain: unknown) => ({ headers: { 'x-forwarded-for': chain, 'x-forwarded-port': '1' } });
    for (const name of ['light', 'usual']) {
      expect(await outcome(name, through('10.0.0.1'))).toEqual([200, true, '10.0.0.1', ...own]);
      expect(await outcome(name, through(['a', 'b']))).toEqual([200, false, 'a, b', ...own]);
      expect(await outcome(name, { method: 'POST', body: 'x'.repeat(10) })).toEqual([200, true, ...own]);
    }
    expect(await outcome('light', { method: 'POST', body: 'x'.repeat(11) })).toEqual([413, false]);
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
        await site.ask(name, { headers, method: 'POST', body: 'a body' }),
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
    expect(answers.map((answer) => [answer.status, isEarly(answer), isFast(answer)])).toEqual([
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
    const template = ['checked', 'exit', 'proxied', 'fast']
      .map((name) => `acl ${name} always_true\n`)
      .join('');
    const site = await start(haproxy, [route('usual', usual)], {}, { 'frontend-before-own': { template } });
    expect((await askUsual(site, '11.0.0.1')).status).toBe(403);
  });

  test.runIf(isNewest).each(['frontend-routed-020-own', 'frontend-routed-500-own'])(
    "an operator's internal snippet %s sees requests and responses",
    async (name) => {
      const template = 'http-request set-header x-own 1\nhttp-after-response set-header x-own 2\n';
      const routes = [route('light', { proxyHeaders: true }), route('plain', {})];
      const site = await start(haproxy, routes, {}, { [name]: { internal: true, template } });
      const [light, plain] = [await site.ask('light'), await site.ask('plain')];
      const seen = [light.seen?.headers['x-own'], light.headers['x-own'], plain.headers['x-own']];
      expect(seen).toEqual(['1', '2', '2']);
    },
  );

  test.runIf(isNewest)("an operator's rules for the original headers hold for all requests", async () => {
    const name = 'base-original-headers';
    const library = parse(
      await readFile(join(import.meta.dirname, '../../chart/libraries/base.yaml'), 'utf8'),
    ) as {
      templateSnippets: Record<string, { template: string }>;
    };
    const text = library.templateSnippets[name]!.template;
    const own = {
      replaces: hash('sha256', text).slice(0, 12),
      template: text.replace('set-header X-Original-Forwarded-For', 'set-header X-Own'),
    };
    const routes = [route('light', { proxyHeaders: true })];
    const site = await start(haproxy, routes, { trustedProxies: 'any' }, { [name]: own });
    const { seen } = await site.ask('light', from('10.0.0.1'));
    expect([seen?.headers['x-own'], seen?.headers['x-original-forwarded-for']]).toEqual([
      '10.0.0.1',
      undefined,
    ]);
  });

  test.runIf(isNewest)('a limit of variables that headers could fill is refused', async () => {
    const routes = [route('inside', { allow: ['10.0.0.0/8'] })];
    const limited = (line: string) => start(haproxy, routes, {}, { 'global-own': { template: `${line}\n` } });
    for (const line of ['tune.vars.txn-max-size 3000', 'tune.vars.global-max-size 100000000'])
      await expect(limited(line)).rejects.toThrow(`templateSnippets.global-own: with "${line}"`);
    const site = await limited('tune.vars.txn-max-size 1000000');
    expect((await site.ask('inside', { headers: { 'x-real': 'a'.repeat(30_000) } })).status).toBe(403);
  });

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
