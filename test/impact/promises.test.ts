import { MAIN_CONFIG, VALIDATOR_BINARY, type KubeObject } from '@haptic/core/contract';
import { PROMISES } from '@haptic/impact/promises';
import { PROMISE_PROBLEMS } from '@haptic/inspect';
import { Regexes, servedOf } from '@haptic/inspect/why';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { promised } from '../../plugins/impact/src/promises/promised.ts';
import { keepsOut, walk } from '../../plugins/impact/src/promises/walk.ts';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { origin, type Origin } from '../haproxy/origin.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { gateway, object, route, to } from '../support/gateway-objects.ts';
import { ingress, secret, service, slice, type IngressOptions } from '../support/objects.ts';
import { promise, PromiseSite } from './promise-site.ts';

const POLL = { timeout: 120_000, interval: 100 };
const refused = { refused: true };
const web = { service: 'web' };
const { signal } = new AbortController();

const pair = await (
  await CertificateAuthority.create('sites')
).issue({ commonName: 'shop.test', names: ['shop.test'] });
const inShop = { namespace: 'shop' };

/** An Ingress with HAPTIC's annotations. @param id `namespace/name` @param year Of its creation. */
function site(
  id: string,
  host: string,
  paths: Record<string, string>,
  annotations: object = {},
  year = 2020,
  more: IngressOptions = {},
): KubeObject {
  const [namespace = '', name = ''] = id.split('/');
  const own = Object.fromEntries(
    Object.entries(annotations).map(([key, value]) => [`haproxy-haptic.org/${key}`, value]),
  );
  const metadata = { creationTimestamp: `${year}-01-01T00:00:00Z` };
  return ingress(name, { namespace, host, paths, annotations: own, metadata, ...more });
}

const tls = { spec: { tls: [{ hosts: ['shop.test'], secretName: 'tls' }] } };
const home = site('shop/home', 'shop.test', { '/': 'web' }, {}, 2020, tls);
const admin = (annotations: object) => site('shop/admin', 'shop.test', { '/admin': 'web' }, annotations);
const byService = { 'auth-url': 'http://auth.shop.svc.cluster.local/check' };
const orders = (annotations: object) => site('shop/orders', 'shop.test', { '/orders': 'web' }, annotations);
const staff = (users: string) => secret('staff', { auth: users }, inShop);
const basics = [
  ...['web', 'auth', 'next'].map((name) => service(name, inShop)),
  service('blog', { namespace: 'blog' }),
  staff('ada:$apr1$Xq3Lw9Tb$tdf1MaLBEc1G5kfJPu4fY1\n'),
  secret('tls', { 'tls.crt': pair.cert, 'tls.key': pair.key }, { ...inShop, type: 'kubernetes.io/tls' }),
  home,
  admin({ 'auth-secret': 'staff' }),
  orders(byService),
];
const checkout = promise('shop/checkout', {
  'https://shop.test/': web,
  'https://shop.test/cart/pay': web,
  'https://shop.test/admin': refused,
  'https://shop.test/orders': refused,
  'http://shop.test/': { redirect: 'https://shop.test/' },
});
const snippet = (line: string, name = 'frontend-before-own') => ({
  templateSnippets: { [name]: { template: `${line}\n` } },
});

forEachVersion(({ binary: haproxy }) => {
  describe('the walk and a test HAProxy', () => {
    const path = (name: string, annotations: object, to = 'web') =>
      site(`shop/${name}`, 'more.test', { [`/${name}`]: to }, annotations);
    /** Each request with an expectation that holds, and one that does not. */
    const cases: readonly (readonly [url: string, holds: object, fails: object, more?: object])[] = [
      ['https://shop.test/', web, refused],
      ['http://shop.test/cart?a=1', { redirect: 'https://shop.test/cart?a=1', status: 308 }, web],
      ['http://shop.test/admin', { status: 308 }, refused],
      ['https://shop.test/admin', { refused: true, status: 401 }, web],
      ['https://shop.test/admin', refused, web, { headers: { Authorization: 'Basic YTpi' } }],
      [
        'https://shop.test/admin',
        web,
        refused,
        { headers: { Authorization: `Basic ${btoa('ada:lovelace')}` } },
      ],
      ['https://shop.test/x/../admin', refused, web],
      ['https://shop.test/x/..;/admin', refused, web],
      ['https://SHOP.test./orders', refused, web, { method: 'POST' }],
      ['http://more.test/inside', refused, web],
      ['http://more.test/denied', web, refused],
      ['http://more.test/outside', refused, web],
      ['http://more.test/named', refused, web],
      ['http://more.test/sign-in', refused, web],
      ['http://more.test/sign-in/open', web, refused],
      ['http://more.test/closed', refused, web],
      ['http://more.test/inspected', web, refused],
      ['http://more.test/inspected-inside', { refused: true, status: 403 }, web],
      ['http://more.test/inspected-outside', refused, web],
      ['http://more.test/unfetched', { refused: true, status: 503 }, web],
      ['http://more.test/cached', web, refused],
      ['http://more.test/mirrored', web, { service: 'next' }],
      ['http://more.test/limited', web, refused],
      ['http://more.test/moved', { redirect: 'https://new.test/' }, { redirect: 'https://old.test/' }],
      ['http://more.test/external', { service: 'far' }, web],
      ['http://more.test/grpc', web, refused],
      ['http://more.test/weighted', { service: 'web', alternatives: ['shop/next'] }, web],
      ['http://a.apps.test/', web, refused],
      ['http://gate.test:8081/', { service: 'next' }, web, { headers: { 'x-beta': '1' } }],
      ['http://gate.test:8081/', web, { service: 'next' }],
      ['http://gate.test:8081/locked', refused, web],
    ];
    let running: PromiseSite;
    let real: Origin;
    beforeAll(async () => {
      real = await origin('real');
      const outside = `http://127.0.0.1:${real.port}`;
      const ofGateway = { hostnames: ['gate.test'] };
      const objects = [
        ...basics,
        ...['web', 'auth'].map((name) => slice(name, ['127.0.0.1'], real.port, inShop)),
        service('far', { ...inShop, spec: { type: 'ExternalName', externalName: 'localhost', ports: [] } }),
        path('inside', { 'allow-list': '10.0.0.0/8,127.0.0.1' }),
        path('denied', { 'deny-list': '10.0.0.0/8' }),
        path('outside', { 'auth-url': `${outside}/check` }),
        path('named', { 'auth-url': `http://localhost:${real.port}/check` }),
        path('sign-in', {
          ...byService,
          'auth-sign-in': 'https://login.test/',
          'auth-except-paths': '/sign-in/open',
        }),
        path('closed', { 'auth-secret': 'missing' }),
        path('inspected', { waf: 'deny', 'waf-body': 'whole' }),
        path('inspected-inside', { waf: 'deny', 'allow-list': '10.0.0.0/8' }),
        path('inspected-outside', { waf: 'deny', 'auth-url': `${outside}/check` }),
        path('unfetched', { 'allow-list-url': `${outside}/list` }),
        path('cached', { 'cache-enable': 'true', 'cache-ttl': '1m' }),
        path('mirrored', { mirror: outside }),
        path('limited', { 'rate-limit': '1/h' }),
        path('moved', { redirect: 'https://new.test/' }),
        path('external', {}, 'far'),
        path('grpc', { 'backend-protocol': 'h2' }),
        path('weighted', {}),
        site('shop/canary', 'more.test', { '/weighted': 'next' }, { canary: 'true', 'canary-weight': '1' }),
        site('shop/apps', '*.apps.test', { '/': 'web' }),
        gateway('shop/main', [{ port: 8081 }]),
        route(
          'shop/gate',
          [{ ...to('next'), matches: [{ headers: [{ name: 'x-beta', value: '1' }] }] }, to('web')],
          ofGateway,
        ),
        route(
          'shop/locked',
          [{ ...to('web'), matches: [{ path: { type: 'PathPrefix', value: '/locked' } }] }],
          ofGateway,
        ),
        object('HAProxyRoutePolicy', 'shop/locked', {
          targetRefs: [{ kind: 'HTTPRoute', name: 'locked' }],
          allow: ['10.0.0.0/8'],
        }),
        promise(
          'shop/holds',
          cases.map(([url, holds, , more]) => ({ url, expect: holds, ...more })),
        ),
        ...cases.map(([url, , fails, more], index) =>
          promise(`shop/fails-${index}`, [{ url, expect: fails, ...more }]),
        ),
      ];
      running = await PromiseSite.start({
        haproxy,
        objects,
        config: {
          settings: {
            externalNames: true,
            proxyProtocol: ['0.0.0.0/0'],
            features: { waf: { agent: `localhost:${real.port}` } },
          },
        },
      });
    });

    test('HAProxy gives each request its answer, and no real server gets one', async () => {
      const checked = await running.controller.host.use(PROMISES).check(running.render, signal);
      const [holds, fails] = [true, false].map((wanted) =>
        checked
          .filter((one) => (one.object.metadata.name === 'holds') === wanted)
          .flatMap(({ requests }) => requests),
      );
      expect(holds!.filter(({ failure, undecided }) => failure ?? undecided)).toEqual([]);
      expect(fails!.filter(({ failure }) => !failure?.startsWith('expected'))).toEqual([]);
      expect(fails).toHaveLength(cases.length);
      expect(real.seen).toEqual([]);
    });

    test('the statuses, which ask HAProxy only in doubt, say the same', async () => {
      await expect
        .poll(() => running.condition('holds'), POLL)
        .toBe(`True Holds: ${cases.length} of ${cases.length} requests hold`);
      const conditions = cases.map((_, index) => running.condition(`fails-${index}`));
      expect(conditions.filter((text) => !text.startsWith('False Broken'))).toEqual([]);
    });

    test('the firewall of a test HAProxy has another address', async () => {
      const { probe } = running.controller.host.use(VALIDATOR_BINARY);
      const open = probe!.open.bind(probe);
      const agents: (string | undefined)[] = [];
      using _spy = vi.spyOn(probe!, 'open').mockImplementation(async (...given) => {
        const opened = await open(...given);
        const start = opened.start.bind(opened);
        opened.start = (rendered, ...more) => {
          agents.push(
            /backend _waf .*\n\s*server agent (\S+)/.exec(
              new TextDecoder().decode(rendered.files.read(MAIN_CONFIG)),
            )?.[1],
          );
          return start(rendered, ...more);
        };
        return opened;
      });
      await running.controller.host.use(PROMISES).check(running.render, signal);
      expect(agents).not.toEqual([]);
      for (const agent of agents) expect(agent).toMatch(/^127\.0\.0\.1:\d+$/);
    });

    test('a wider allow list behind a firewall is denied', async () => {
      const wide = path('inspected-inside', { waf: 'deny', 'allow-list': '0.0.0.0/0' });
      expect(await running.propose(wide)).toMatch(/^denied: .*found Service web/);
    });

    test('the walk is sure of a cached route, and knows which guards keep strangers out', () => {
      const { host } = running.controller;
      const served = servedOf({ use: host.use.bind(host), tryUse: host.tryUse.bind(host) }, running.render);
      const way = (name: string) =>
        walk(served, promised(checkout, { url: `http://more.test/${name}`, expect: web }), new Regexes())!;
      expect(way('cached').route.features).toHaveProperty('cache');
      expect(way('cached').isSure).toBe(true);
      const names = ['inside', 'unfetched', 'denied', 'inspected'];
      expect(names.filter((name) => keepsOut(way(name)))).toEqual(['inside', 'unfetched']);
    });

    test('suggested promises hold, with guards first', async () => {
      const suggested = await running.controller.host.use(PROMISES).suggest(running.render, 'shop', signal);
      expect(suggested.map(({ metadata }) => metadata.name)).toEqual(['gate.test', 'more.test', 'shop.test']);
      expect(suggested[2]!['spec']).toEqual({
        requests: [
          { url: 'https://shop.test/admin', expect: refused },
          { url: 'https://shop.test/orders', expect: refused },
          { url: 'http://shop.test/', expect: { redirect: 'https://shop.test/' } },
          { url: 'https://shop.test/', expect: web },
        ],
      });
      expect((suggested[1]!['spec'] as { requests: object[] }).requests).toContainEqual({
        url: 'http://more.test/unfetched',
        expect: refused,
      });
      expect(suggested[0]!['spec']).toMatchObject({ requests: { length: 3 } });
      for (const one of suggested) expect(await running.propose(one)).toBe('admitted');
    });
  });

  test('a URL reaches the listener of its scheme and port, and failures say what to do', async () => {
    const secure = { port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } };
    const parent = (sectionName: string) => ({
      hostnames: ['both.test'],
      parentRefs: [{ name: 'main', sectionName }],
    });
    const running = await PromiseSite.start({
      haproxy,
      objects: [
        ...basics,
        gateway('shop/main', [{ port: 8080 }, secure, { port: 8081 }]),
        ...['web', 'next', 'auth'].map((name, index) =>
          route(`shop/${name}`, [to(name)], parent(`l${index}`)),
        ),
        site('shop/typo', 'typo.test', { '/': 'wbe' }),
        promise('shop/both', {
          'http://both.test:8080/': web,
          'https://both.test/': { service: 'next' },
          'http://both.test:8081/': { service: 'auth' },
          'http://typo.test/': web,
        }),
        // With two sockets on one address, chance would decide each of them.
        promise(
          'shop/home',
          Object.fromEntries(Array.from({ length: 16 }, (_, index) => [`http://plain.test/${index}`, web])),
        ),
        site('shop/plain', 'plain.test', { '/': 'web' }),
      ],
    });
    const checked = await running.controller.host.use(PROMISES).check(running.render, signal);
    expect(
      checked.flatMap(({ requests }) => requests).filter(({ failure, undecided }) => failure ?? undecided),
    ).toEqual([
      {
        text: 'GET http://typo.test/',
        failure: expect.stringMatching(/found status 503; .*no Service "wbe"/),
      },
    ]);

    const closes = snippet('http-request deny');
    expect(await running.configure(closes)).toContain('override: [shop/both, shop/home]');
    const { host } = running.controller;
    const served = () =>
      servedOf({ use: host.use.bind(host), tryUse: host.tryUse.bind(host) }, running.render);
    const before = served();
    await running.configure({ ...closes, promises: { override: ['*'] } });
    await expect.poll(() => served().plan.id, POLL).not.toBe(before.plan.id);
    const reasons = async () =>
      (await host.use(PROMISE_PROBLEMS).ofChange(before, served(), signal)).map(({ reason }) => reason);
    using _spy = vi
      .spyOn(host.use(VALIDATOR_BINARY).probe!, 'open')
      .mockRejectedValue(new Error('no HAProxy'));
    expect(await reasons()).toEqual(['PromisesUnchecked']);
  });

  describe('admission', () => {
    const blog = (host: string, path: string, annotations: object = {}, more?: IngressOptions) =>
      site('blog/new', host, { [path]: 'blog' }, annotations, 2030, more);
    const policy = (enforce: boolean) =>
      object('HAProxyRoutePolicy', 'shop/all', {
        targetRefs: [{ kind: 'Gateway', name: 'main' }],
        allow: ['10.0.0.0/8'],
        ...(enforce && { enforce }),
      });
    const foreign =
      /^denied: promise: the change breaks HAProxyPromise shop\/checkout, which is about shop\.test; ask that namespace or the operator$/;
    let running: PromiseSite;
    beforeAll(async () => {
      const objects = [
        ...basics,
        checkout,
        site('shop/apps', '*.apps.test', { '/': 'web' }),
        site('blog/home', 'blog.test', { '/': 'blog' }, {}, 2010),
        site('shop/guest', 'blog.test', { '/shop': 'web' }),
        site('shop/old', 'old.test', { '/': 'web' }),
        gateway(
          'shop/main',
          [
            { port: 8081 },
            { port: 8081, hostname: 'named.test', allowedRoutes: { namespaces: { from: 'All' } } },
          ],
          {},
          -60,
        ),
        object(
          'HTTPRoute',
          'shop/named',
          { parentRefs: [{ name: 'main', sectionName: 'l1' }], rules: [to('web')] },
          -60,
        ),
        route('shop/locked', [to('web')], { hostnames: ['locked.test'] }),
        object('HAProxyRoutePolicy', 'shop/lock', {
          targetRefs: [{ kind: 'HTTPRoute', name: 'locked' }],
          allow: ['10.0.0.0/8'],
        }),
        route('shop/gate', [to('web')], { hostnames: ['gate.test'] }),
        promise('shop/greedy', {
          'http://blog.test/': { service: 'blog/blog' },
          'http://free.test/': { status: 404 },
          'http://a.apps.test/': web,
          'http://blog.test/shop/x': web,
          'https://shop.test/later': { service: 'next' },
        }),
        promise('shop/gate', {
          'http://gate.test:8081/': web,
          'http://named.test:8081/': web,
          'http://locked.test:8081/': refused,
        }),
        promise('shop/old', { 'http://old.test/': web }),
      ];
      running = await PromiseSite.start({
        haproxy,
        objects,
        config: { promises: { override: ['shop/old'] } },
      });
    });

    const cases: Readonly<Record<string, readonly [KubeObject, RegExp, deletes?: true]>> = {
      'a longer path of another namespace': [blog('shop.test', '/cart'), foreign],
      'the same with a guard of its own': [
        blog('shop.test', '/cart', { 'allow-list': '10.0.0.0/8' }),
        foreign,
      ],
      'a pattern that only PCRE knows': [
        blog(
          'shop.test',
          String.raw`/(?=c)\Qcart\E`,
          { 'path-type': 'regex' },
          { pathType: 'ImplementationSpecific' },
        ),
        foreign,
      ],
      'a dropped password': [
        admin({}),
        /^denied: .*shop\/checkout: GET https:\/\/shop\.test\/admin: expected a refusal, found Service web/,
      ],
      'a dropped auth service': [orders({}), /^denied: .*orders: expected a refusal, found Service web/],
      'an exception of the auth service': [
        orders({ ...byService, 'auth-except-paths': '/orders' }),
        /^denied: .*orders: expected a refusal/,
      ],
      'a dropped certificate': [
        site('shop/home', 'shop.test', { '/': 'web' }),
        /^denied: .*expected a redirect to https:\/\/shop\.test\/, found Service web/,
      ],
      'another Service': [
        site('shop/home', 'shop.test', { '/': 'next' }, {}, 2020, tls),
        /^denied: .*expected Service web, found Service next/,
      ],
      'a missing Service': [
        site('shop/home', 'shop.test', { '/': 'gone' }, {}, 2020, tls),
        /^denied: .*expected Service web, found status 503/,
      ],
      'a default of the Gateway': [policy(false), /^denied: .*shop\/gate.*found status 403/],
      "the namespace's own wildcard": [
        site('shop/apps', '*.apps.test', { '/': 'next' }),
        /^denied: .*shop\/greedy/,
      ],
      'an older object that would own the host': [
        site('blog/older', 'shop.test', { '/blog': 'blog' }, {}, 2010),
        /^denied: .*would take the host from HAProxyPromise shop\/checkout/,
      ],
      'one guard for another': [admin({ 'allow-list': '10.0.0.0/8' }), /^admitted$/],
      'a path that no promise names': [blog('shop.test', '/blog'), /^admitted$/],
      'a request that does not hold yet': [blog('shop.test', '/later'), /^admitted$/],
      'a promise about the route of another namespace': [
        site('blog/home', 'blog.test', { '/new': 'blog' }, {}, 2010),
        /^admitted$/,
      ],
      'a promise about a host without routes': [blog('free.test', '/'), /^admitted$/],
      'a host below the wildcard of a promise': [blog('a.apps.test', '/'), /^admitted$/],
      "the owner of a host, against a guest's promise": [
        blog('blog.test', '/shop/x'),
        /^warned: the change breaks a promise of another namespace about blog\.test$/,
      ],
      'the same host on another listener': [blog('gate.test', '/'), /^admitted$/],
      'an enforced policy': [policy(true), /^warned: /],
      'an enforced policy that leaves its route': [
        object('HAProxyRoutePolicy', 'shop/lock', {
          enforce: true,
          targetRefs: [{ kind: 'Gateway', name: 'none' }],
          allow: ['10.0.0.0/8'],
        }),
        /^denied: .*locked\.test:8081\/: expected a refusal/,
      ],
      "a guest's route for the host of a listener": [
        route('blog/guest', [to('blog')], {
          hostnames: ['named.test'],
          parentRefs: [{ name: 'main', namespace: 'shop' }],
        }),
        /^denied: .*shop\/gate, which is about named\.test/,
      ],
      'an overridden promise': [
        site('shop/old', 'old.test', { '/': 'next' }),
        /^warned: the change breaks HAProxyPromise shop\/old/,
      ],
      'a deletion': [admin({}), /^warned: .*admin/, true],
      'a Secret': [secret('tls', {}, { ...inShop, type: 'kubernetes.io/tls' }), /^admitted$/, true],
      endpoints: [slice('web', [], 80, inShop), /^admitted$/],
      'a changed promise': [
        promise('shop/checkout', { 'https://shop.test/': refused }),
        /^warned: GET https:\/\/shop\.test\/ does not hold yet/,
      ],
      'a promise that asks about another namespace': [
        promise('blog/spy', { 'https://shop.test/admin': web }),
        /^warned: [^:]+:\/\/shop\.test\/admin does not hold yet, and protects nothing: no route of this namespace serves it$/,
      ],
      'a promise without an answer': [
        promise('shop/new', { 'https://shop.test/': {} }),
        /^denied: promise: spec\.requests\.0\.expect: expected either/,
      ],
      'a promise with a Host header': [
        promise('shop/new', [{ url: 'http://a.test', headers: { Host: 'b' }, expect: web }]),
        /^denied: .*headers/,
      ],
    };
    test.for(Object.entries(cases))('%s', async ([, [proposed, expected, deletes = false]]) => {
      expect(await running.propose(proposed, { deletes })).toMatch(expected);
    });

    test('without time for a test HAProxy, a guard is still not dropped, and a doubt denies nothing', async () => {
      running.limits.deadlineMs = 0;
      onTestFinished(() => void (running.limits.deadlineMs = 240_000));
      expect(await running.propose(orders({}))).toMatch(/^denied: .*orders: expected a refusal/);
      expect(await running.propose(admin({ 'allow-list': '10.0.0.0/8' }))).toMatch(
        /^warned: the change may break/,
      );
    });

    test('each of many changes at once gets its own answer', async () => {
      const some = [
        'a longer path of another namespace',
        'a dropped auth service',
        'one guard for another',
        'a path that no promise names',
      ];
      const answers = await Promise.all(some.map((name) => running.propose(cases[name]![0])));
      expect(answers).toEqual(some.map((name) => expect.stringMatching(cases[name]![1])));
    });

    test('the status follows changes that pass no webhook, and names nothing of other namespaces', async () => {
      await expect.poll(() => running.condition('checkout'), POLL).toBe('True Holds: 5 of 5 requests hold');
      expect(running.status('greedy')).toMatchObject({ holding: [2, 3] });
      expect(running.condition('old')).toContain('overrides this promise');
      running.put(blog('shop.test', '/cart'));
      await expect
        .poll(() => running.condition('checkout'), POLL)
        .toBe(
          'False NotServed: 4 of 5 requests hold; GET https://shop.test/cart/pay: no route of this namespace serves it',
        );
      expect(await running.propose(blog('shop.test', '/cart/pay'))).toBe('admitted');
      expect(await running.propose(admin({}))).toMatch(/^denied/);
    });

    test('an installation that serves nothing of a promise leaves the status of another', async () => {
      running.put(promise('blog/elsewhere', { 'http://elsewhere.test/': web }));
      await expect.poll(() => running.condition('elsewhere'), POLL).toMatch(/^False NotServed/);
      expect(
        running.status('elsewhere', {
          installation: 'other/haptic',
          conditions: [{ observedGeneration: 1 }],
        }),
      ).toEqual({});
    });

    test('requests beyond the limit of a host count for nothing', async () => {
      const requests = Array.from({ length: 32 }, (_, index) => ({
        url: `http://blog.test/${index}`,
        expect: { service: 'blog' },
      }));
      for (let index = 0; index < 7; index++) running.put(promise(`blog/many-${index}`, requests));
      await expect.poll(() => running.condition('many-6'), POLL).toMatch(/^False TooMany: 8 of 32/);
    });
  });

  describe('the load gate', () => {
    const opens = snippet(
      'http-request set-path / if { path_beg /admin }\nhttp-request set-var(txn.lookup) path',
    );
    const closes = snippet('http-request deny if { path_beg /cart }');
    const enforced = { settings: { features: { enforced: { allow: ['10.0.0.0/8'] } } } };
    const objects = [...basics, checkout];

    test('refuses a config that breaks a promise, unless it overrides it or only enforces', async () => {
      const running = await PromiseSite.start({ haproxy, objects });
      expect(await running.configure(opens)).toMatch(
        /^promise: the configuration breaks HAProxyPromise shop\/checkout: GET https:\/\/shop\.test\/admin: expected a refusal, found Service web\n.*override: \[shop\/checkout\]/,
      );
      expect(await running.configure({ ...enforced, ...closes, promises: { override: ['blog/*'] } })).toMatch(
        /^promise: [^\n]*cart\/pay: expected Service web, found status 403\npromise: to apply/,
      );
      expect(
        await running.configure({ ...enforced, ...snippet('http-request deny if { path /other }') }),
      ).toBe('accepted');
      expect(await running.configure({ promises: { override: [] } })).toBe('accepted');
      expect(await running.configure({ ...enforced, promises: { override: [] } })).toBe('accepted');
      expect(await running.configure({})).toBe('accepted');
      expect(await running.configure({ ...opens, promises: { override: ['shop/*'] } })).toBe('accepted');
    });

    test('a config that breaks a promise starts, and its rules count in admission', async () => {
      const byAnnotation = snippet(
        'http-request deny if { path_beg /cart } || { be_name shop_next_80 }',
        'profile-own',
      );
      const either = promise('shop/either', {
        'https://shop.test/': { service: 'web', alternatives: ['next'] },
      });
      const running = await PromiseSite.start({
        haproxy,
        objects: [...basics, either, promise('shop/cart', { 'https://shop.test/cart': web })],
        config: byAnnotation,
      });
      await expect.poll(() => running.condition('cart'), POLL).toMatch(/^False Broken.*found status 403/);
      expect(await running.propose(site('shop/home', 'shop.test', { '/': 'next' }, {}, 2020, tls))).toMatch(
        /^denied: .*shop\/either.*found status 403; if[^\n]*$/,
      );
      // No test HAProxy starts with a listener that it cannot move.
      expect(await running.configure(snippet('{% bind "127.0.0.1:9" %}\nbind 127.0.0.1:9'))).toBe('accepted');
      await expect.poll(() => running.condition('either'), POLL).toMatch(/^Unknown Undecided/);
    });
  });
}, versionsOfOwnLogic);
