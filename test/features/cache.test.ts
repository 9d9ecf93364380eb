import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:http2';
import { setTimeout as delay } from 'node:timers/promises';
import {
  anyHost,
  defineFeature,
  featuresProblem,
  type Cache,
  type Features,
  type HostTls,
  type Route,
} from '@haptic/routing';
import { beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { registerFeature } from '../../plugins/routing/src/features/registry.ts';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { forEachVersion, versionsOfOwnLogic, type Haproxy } from '../haproxy/versions.ts';
import { from, set } from './row.ts';
import {
  backend,
  echo,
  echoPort,
  featureSite,
  listening,
  route,
  siteOptions,
  to,
  type Answer,
  type FeatureSite,
  type Question,
} from './site.ts';

let answers = 0;
/** Numbers its answers, so that one from the cache shows by its number. */
const numbering = (name: string): Promise<number> =>
  listening(
    createServer((incoming, response) => echo(name)(incoming, response.setHeader('x-number', ++answers))),
  );
const services = {
  app: [await numbering('app')],
  other: [await numbering('other')],
  empty: [],
  auth: [await echoPort('auth')],
};

const cache: Cache = { ttl: 60_000 };
const consumer: Cache = { ...cache, key: ['consumer'] };
const users = ['ann', 'bob'].map((name) => ({ name, hash: '{PLAIN}open' }));
const basic = (name: string) => ({ authorization: `Basic ${btoa(`${name}:open`)}` });
const sha256 = {
  a: 'ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb',
  b: '3e23e8160039594a33894f6564e1b1348bbd7a0088d42c4acb73eeaed59c009d',
};
const apiKey = { header: 'X-Pass', keys: [{ sha256: sha256.a }, { sha256: sha256.b }] };
const externalAuth = {
  to: { backend: backend('auth'), uri: ['/?h.x-who=', { from: 'source' }] },
  copyHeaders: ['x-who'],
} as const;
const scoped = (enforced: Features): Partial<Route> => ({
  listener: { portKey: 'i80', host: anyHost, fallThrough: 'namespace', scope: { enforced } },
});
const sameUpstream = { cache, requestHeaders: [set('Host', 'same')] };
const rewritten = { kind: 'regex', regex: '^/en(/.*)', path: [{ from: 'group', index: 1 }] } as const;

const routes: readonly Route[] = [
  route('ttl', { cache }),
  route('auto', { cache: {} }),
  route('short', { cache: { ttl: 2000 } }),
  route('options', {
    cache: { ...cache, excludePaths: ['/admin'], excludeContentTypes: ['Application/JSON'] },
  }),
  route('paths', {
    cache: { ...cache, excludePaths: ['/admin'], maxObjectSize: 1000, stripSetCookie: true },
  }),
  route('keys', { cache: { ...cache, key: ['header:Accept-Language', 'cookie:lang', 'query:a'] } }),
  route('source', { cache: { ...cache, key: ['src'] } }),
  route('forwarded', { cache: { ...cache, key: ['header:X-Forwarded-For'] } }),
  route('listed', { cache, denySources: { networks: ['10.0.0.2'] } }),
  route('limited', {
    cache,
    limits: { rates: [{ requests: 1, period: 86_400_000, burst: 1, key: ['header:X-Team'] }] },
  }),
  route('consumer', { cache: consumer }),
  route('cookieless', { cache, requestHeaders: [{ kind: 'remove', name: 'Cookie' }] }),
  ...Object.entries<Features>({
    basic: { basicAuth: { realm: 'staff', users } },
    key: { apiKey },
    external: { externalAuth },
  }).flatMap(([name, guard]) => [
    route(name, { ...guard, cache }),
    route(`${name}-consumer`, { ...guard, cache: consumer }),
  ]),
  route('enforced-login', { cache }, scoped({ apiKey })),
  route('enforced-header', { cache }, scoped({ requestHeaders: [set('X-Client', [{ from: 'source' }])] })),
  route('header', { cache, requestHeaders: [set('X-Client', [{ from: 'source' }])] }),
  route('tracing', { cache, requestHeaders: [set('tracestate', [{ from: 'source' }])] }),
  route('rule', {
    cache,
    rules: [
      { when: [{ source: ['10.0.0.1'] }], action: { kind: 'headers', request: [set('X-Staff', 'yes')] } },
    ],
  }),
  route('guarded', {
    cache,
    deny: ['10.0.0.2'],
    limits: { rates: [{ requests: 1, period: 86_400_000, burst: 1 }] },
  }),
  route('rewritten', { cache, rewrites: [rewritten] }),
  route(
    'rewritten-admin',
    { apiKey },
    { host: { kind: 'exact', name: 'rewritten.test' }, path: { kind: 'prefix', value: '/admin' } },
  ),
  route('edits', {
    cache,
    proxyHeaders: true,
    cors: { origins: ['https://*.test'] },
    responseHeaders: [set('X-Client', [{ from: 'source' }])],
  }),
  route('one', sameUpstream),
  route('two', sameUpstream),
  route('split', { cache }, { targets: [...to('app').targets, ...to('other').targets] }),
  route('fallback', { cache, fallback: backend('app') }, to('empty')),
  route('snippet', { cache }, to('app', { snippet: 'http-request deny if { src 10.0.0.2 }' })),
  route('affinity', { cache }, to('app', { cookie: { name: 'pod' } })),
  route('backoff', { cache, backoff: { pause: 1, retries: 1, statuses: [500] } }),
  route('bandwidth', { cache, bandwidth: 10_000_000 }),
  route('compressed', { cache }, to('app', { compress: ['application/json'] })),
];

async function siteOf(
  haproxy: Haproxy,
  some: readonly Route[],
  settings: object,
  snippets: object = {},
  hostTls: readonly HostTls[] = [],
): Promise<FeatureSite> {
  const listeners = [...new Set(some.map(({ listener }) => listener))];
  const options = {
    ...siteOptions(some, services),
    sources: [{ name: 'cache', routes: () => ({ routes: some, listeners, hostTls, warnings: [] }) }],
    config: { templateSnippets: { 'profile-name-backend': { template: '' }, ...snippets } },
  };
  return featureSite(haproxy, options, settings);
}

const numberOf = ({ headers }: Answer) => headers['x-number'];
const sent = (headers: Record<string, string>): Question => ({ headers });
const date = (seconds: number) => new Date(Date.now() + seconds * 1000).toUTCString();
let urls = 0;
const fresh = (headers: Readonly<Record<string, string>> = {}, more = '', path = '/'): string =>
  `${path}?url=${++urls}${more}${Object.entries(headers)
    .map(([name, value]) => `&h.${name}=${encodeURIComponent(value)}`)
    .join('')}`;

forEachVersion((haproxy) => {
  let site: FeatureSite;
  beforeAll(async () => {
    site = await siteOf(haproxy, routes, { requestIdHeader: 'X-Id', features: { snippets: true } });
  });

  /** One letter for each request: equal letters got the same response. */
  async function pattern(
    name: string,
    questions: readonly Question[],
    path = fresh(),
    at = site,
  ): Promise<string> {
    const numbers: unknown[] = [];
    for (const question of questions) {
      const answer = await at.ask(name, { path, ...question });
      numbers.push(numberOf(answer) ?? `<${answer.status}>`);
    }
    const distinct = [...new Set(numbers.filter((one) => !String(one).startsWith('<')))];
    return numbers.map((one) => 'abcdefgh'[distinct.indexOf(one)] ?? String(one)).join('');
  }

  describe('RFC 9111', () => {
    const control = (value: string) => ({ 'cache-control': value });
    test.each<[string, string, Record<string, string>, boolean]>([
      ['3', 'auto', {}, false],
      ['3', 'auto', { etag: '"a"', 'cache-control': 'public' }, false],
      ['4.2.2', 'ttl', {}, true],
      ['5.2.2.1', 'auto', control('max-age=60'), true],
      ['5.2', 'auto', control('Max-Age="60"'), true],
      ['5.2.2.1', 'ttl', control('max-age=0'), false],
      ['5.2.2.1', 'ttl', control('max-age=00'), false],
      ['4.2.1', 'ttl', control('max-age=-1'), false],
      ['4.2.1', 'ttl', control('max-age=soon'), false],
      ['4.2.1', 'ttl', control('max-age=60, max-age=0'), false],
      ['1.2.2', 'auto', control('max-age=99999999999999999999'), true],
      ['5.2.3', 'auto', control('other="a, max-age=60"'), false],
      ['5.2.2.10', 'auto', control('max-age=0, s-maxage=60'), true],
      ['5.2.2.10', 'ttl', control('max-age=60, s-maxage=0'), false],
      ['5.2.2.2', 'auto', control('max-age=60, must-revalidate'), true],
      ['5.2.2.5', 'ttl', control('no-store, public, max-age=60'), false],
      ['5.2.2.7', 'ttl', control('PRIVATE, public'), false],
      ['5.2.2.7', 'ttl', control('max-age=60, private="x-user"'), false],
      ['5.2.2.4', 'ttl', control('no-cache'), false],
      ['5.4', 'ttl', { pragma: 'no-cache' }, false],
      ['5.3', 'auto', { expires: 'Tue, 29 Feb 2400 00:00:00 GMT' }, true],
      ['5.3', 'ttl', { expires: 'Sun, 06 Nov 1994 08:49:37 GMT' }, false],
      ['5.3', 'ttl', { expires: '0' }, false],
      ['5.3', 'auto', { expires: '0', ...control('max-age=60') }, true],
      ['4.2.3', 'auto', { age: '0', ...control('max-age=60') }, true],
      ['4.2.3', 'auto', { age: '40', ...control('max-age=60') }, true],
      ['4.2.3', 'auto', { age: '60', ...control('max-age=60') }, false],
      ['4.2.3', 'auto', { date: 'Sun, 06 Nov 1994 08:49:37 GMT', ...control('max-age=60') }, false],
      ['4.1', 'ttl', { vary: 'Accept-Encoding, Origin, Cookie' }, true],
      ['4.1', 'ttl', { vary: 'Accept-Language' }, false],
      ['4.1', 'keys', { vary: 'Accept-Language' }, true],
      ['4.1', 'consumer', { vary: '*' }, false],
      ['4.1', 'consumer', { vary: 'Referer' }, false],
      ['7.3', 'ttl', { 'set-cookie': 'session=1', ...control('public, max-age=60') }, false],
    ])('%s: on the route %s, a response with %j is kept: %s', async (_, name, headers, isKept) => {
      expect(await pattern(name, [{}, {}], fresh(headers))).toBe(isKept ? 'aa' : 'ab');
    });

    test.each<[string, readonly Question[], string]>([
      ['5.2.1.4', [{}, sent({ 'cache-control': 'no-cache' }), {}], 'abb'],
      ['5.2.1.1', [{}, sent({ 'cache-control': 'max-age=0' })], 'ab'],
      ['5.2.1.5', [sent({ 'cache-control': 'no-store' }), {}], 'ab'],
      ['3.5', [sent({ authorization: 'a' }), sent({ authorization: 'a' }), {}], 'abc'],
      ['3.3', [{}, sent({ range: 'bytes=0-1' }), {}], 'aba'],
      ['4', [{ method: 'HEAD' }, {}, { method: 'HEAD' }, { method: 'OPTIONS' }, {}], 'abbcb'],
      ['4.1', [{}, sent({ 'accept-encoding': 'br' }), {}, sent({ 'accept-encoding': 'br' })], 'abab'],
      [
        '4.4',
        [
          {},
          sent({ origin: 'a' }),
          { method: 'POST', headers: { cookie: 'a=1' } },
          {},
          sent({ origin: 'a' }),
          {},
        ],
        'abcded',
      ],
      ['4.4', [{}, { method: 'UNLOCK' }, {}, { method: 'DELETE' }, {}], 'abcde'],
      ['2', [{}, { tls: true }, {}, { tls: true }], 'abab'],
    ])('%s: the requests %j get the responses %s', async (_, questions, wanted) => {
      expect(await pattern('ttl', questions)).toBe(wanted);
    });

    test('4.2.3: the age follows from Date', async () => {
      for (const days of [0, 1, 59, 200, 307, 366, 1461]) {
        const path = fresh({ date: date(-days * 86_400 - 100), 'cache-control': 'max-age=999999999' });
        const age = Number((await site.ask('auto', { path })).headers.age);
        expect(Math.round(age / 100)).toBe(days * 864 + 1);
      }
    });

    test('3.1 and 5.1: a kept response has the headers of the server, and its age', async () => {
      const headers = { 'cache-control': 'public, max-age=600', vary: 'Origin', etag: '"a"', age: '40' };
      const path = fresh(headers);
      const [miss, hit] = [await site.ask('ttl', { path }), await site.ask('ttl', { path })];
      expect([miss.headers['x-cache'], hit.headers['x-cache'], hit.body]).toEqual(['MISS', 'HIT', miss.body]);
      for (const answer of [miss, hit]) {
        expect(answer.headers).toMatchObject({ ...headers, age: expect.stringMatching(/^4\d$/) });
        expect(Object.keys(answer.headers).join()).not.toContain('haptic');
      }
      expect((await site.ask('ttl', { path, headers: { 'if-none-match': '"a"' } })).status).toBe(304);
      expect((await site.ask('ttl', { path: fresh() })).headers).not.toHaveProperty('cache-control');
    });

    test('4.2.4: no response is served after its life, or after the ttl of its route', async () => {
      const asks = [
        ['auto', fresh({ 'cache-control': 'max-age=60', age: '58' })],
        ['short', fresh({ 'cache-control': 'max-age=60' })],
      ] as const;
      const round = () =>
        Promise.all(asks.map(async ([name, path]) => (await site.ask(name, { path })).headers['x-cache']));
      await round();
      await delay(2100);
      expect(await round()).toEqual(['MISS', 'MISS']);
    });
  });

  const [ann, bob] = [from('10.0.0.1'), from('10.0.0.2')];
  const [keyA, keyB] = [sent({ 'x-pass': 'a' }), sent({ 'x-pass': 'b' })];
  test.each<[string, readonly Question[], string]>([
    ['ttl', [ann, bob], 'aa'],
    ...[
      'cookie',
      'x-api-key',
      'x_auth_token',
      'x-forwarded-user',
      'x-user-id',
      'x-username',
      'x-api-key-id',
      'x-password',
      'x-tenant-id',
      'x-scope-orgid',
      'ssl-client-subject-dn',
      'x-http-method-override',
    ].map((name): [string, Question[], string] => [
      'ttl',
      [sent({ [name]: 'a' }), {}, sent({ [name]: 'a' })],
      'abc',
    ]),
    ...[
      'x-forwarded-host',
      'x_forwarded_host',
      'x-forwarded-prefix',
      'x-original-url',
      'x-original-host',
      'origin',
    ].map((name): [string, Question[], string] => [
      'ttl',
      [sent({ [name]: 'a' }), {}, sent({ [name]: 'a' })],
      'aba',
    ]),
    [
      'ttl',
      [
        { body: 'a', headers: { 'content-length': '1' } },
        { body: 'a', headers: { 'transfer-encoding': 'chunked' } },
        {},
      ],
      'abc',
    ],
    [
      'ttl',
      [
        sent({ host: 'ttl.test:1' }),
        {},
        sent({ 'sec-fetch-user': '?1', 'user-agent': 'a', 'sec-ch-ua': 'a', accept: '*/*' }),
      ],
      'abb',
    ],
    [
      'keys',
      [
        sent({ cookie: 'lang=a' }),
        sent({ cookie: 'lang=b' }),
        sent({ cookie: 'lang=a' }),
        sent({ 'accept-language': 'a' }),
      ],
      'abac',
    ],
    ['keys', [sent({ cookie: 'lang=a; id=1' }), sent({ cookie: 'lang=a; id=1' })], 'ab'],
    ['cookieless', [sent({ cookie: 'id=1' }), sent({ cookie: 'id=2' })], 'aa'],
    ['source', [ann, bob, ann], 'aba'],
    [
      'consumer',
      [
        sent({ authorization: 'a' }),
        sent({ authorization: 'b' }),
        sent({ cookie: 'a' }),
        {},
        sent({ authorization: 'a' }),
      ],
      'abcda',
    ],
    ['basic', [sent(basic('ann')), sent(basic('ann')), {}], 'ab<401>'],
    ['basic-consumer', [sent(basic('ann')), sent(basic('bob')), sent(basic('ann')), {}], 'aba<401>'],
    ['key', [keyA, keyA, {}], 'ab<401>'],
    ['key-consumer', [keyA, keyB, keyA, {}], 'aba<401>'],
    ['external', [ann, ann], 'ab'],
    ['external-consumer', [ann, bob, ann], 'aba'],
    ['enforced-login', [keyA, keyB], 'ab'],
    ['enforced-header', [ann, bob, ann], 'aba'],
    ['header', [ann, bob, ann], 'aba'],
    ['tracing', [ann, bob, ann], 'aba'],
    ['rule', [ann, bob, ann, from('10.0.0.3')], 'abab'],
    ['listed', [ann, bob, ann], 'a<403>a'],
    ['limited', ['a', 'a', 'a', 'b'].map((team) => sent({ 'x-team': team })), 'aa<429>a'],
    ['guarded', [ann, bob, ann, ann], 'a<403>a<429>'],
    ['rewritten', [keyA, keyB, {}].map((one) => ({ ...one, path: '/en/admin' })), 'ab<401>'],
    ['snippet', [ann, bob, ann], 'a<403>b'],
    ['affinity', [{}, {}], 'ab'],
    ['fallback', [{}, {}], 'ab'],
    ['options', [{}, {}], 'ab'],
    [
      'paths',
      ['/admin/a', '/admin/a', '//%61dmin', '//%61dmin', '/a', '/a'].map((path) => ({ path })),
      'abcdee',
    ],
    ['backoff', [{}, {}], 'aa'],
    ['bandwidth', [{}, {}], 'aa'],
    ['ttl', ['/a%41', '/aA', '/a%41'].map((path) => ({ path })), 'aba'],
  ])('on the route %s, the requests %j get the responses %s', async (name, questions, wanted) => {
    expect(await pattern(name, questions)).toBe(wanted);
  });

  test('errors and large responses are not kept, and the server gets the request as it came', async () => {
    for (const more of ['&status=404', '&status=500', '&bytes=1100000'])
      expect(await pattern('ttl', [{}, {}], fresh({}, more))).toBe('ab');
    expect(await pattern('ttl', [{}, {}], fresh({}, '&bytes=900000'))).toBe('aa');
    expect(await pattern('paths', [{}, {}], fresh({ 'content-length': '2000' }, '&bytes=2000'))).toBe('ab');
    const { seen } = await site.ask('consumer', {
      ...from('10.0.0.1', { authorization: 'a' }),
      path: '/a%41//b?',
    });
    expect(seen).toMatchObject({
      url: '/a%41//b?',
      headers: { host: 'consumer.test', authorization: 'a', 'x-forwarded-for': '10.0.0.1' },
    });
  });

  test.each([
    ['forwarded', {}, 'aba'],
    ['forwarded', { vary: 'X-Forwarded-For' }, 'aba'],
    ['consumer', { vary: 'X-Forwarded-For' }, 'abc'],
    ['ttl', { vary: 'X-Forwarded-For' }, 'abc'],
  ])(
    'on the route %s, clients without a proxy get a response with %j as %s',
    async (name, headers, wanted) => {
      const clients = [2, 3, 2].map((last) => ({ localAddress: `127.0.0.${last}` }) as Question);
      expect(await pattern(name, clients, fresh(headers))).toBe(wanted);
    },
  );

  test('a stripped cookie reaches no client', async () => {
    const path = fresh({ 'set-cookie': 'a=1' });
    for (const state of ['MISS', 'HIT']) {
      const { headers } = await site.ask('paths', { path });
      expect([headers['x-cache'], headers['set-cookie']]).toEqual([state, undefined]);
    }
  });

  test('headers that HAPTIC sets belong to each request', async () => {
    const path = fresh();
    const ask = (address: string) =>
      site.ask('edits', { path, ...from(address, { origin: 'https://a.test', 'x-id': address }) });
    await ask('10.0.0.1');
    expect((await ask('10.0.0.2')).headers).toMatchObject({
      'x-cache': 'HIT',
      'x-client': '10.0.0.2',
      'x-id': '10.0.0.2',
      'access-control-allow-origin': 'https://a.test',
    });
  });

  test('routes and the targets of a split have their own entries, also over HTTP/2', async () => {
    const [session, path] = [connect(`http://127.0.0.1:${site.port}`), fresh()];
    const numbers: unknown[] = [];
    for (const name of ['one', 'two', 'one', ...Array<string>(40).fill('split')]) {
      const stream = session.request({ ':path': path, ':authority': `${name}.test` }).resume();
      numbers.push(((await once(stream, 'response'))[0] as Answer['headers'])['x-number']);
    }
    session.destroy();
    expect([numbers[0] === numbers[2], new Set(numbers).size]).toEqual([true, 4]);
  });

  test('a client with a certificate gets only its own responses', async () => {
    const authority = await CertificateAuthority.create('clients');
    const some = routes.filter(({ origin }) => ['ttl', 'consumer'].includes(origin.object.name));
    const hostTls = some.map(({ origin: { object } }): HostTls => ({
      object,
      hosts: [`${object.name}.test`],
      clientCertificates: { ca: authority.pair.cert, verify: 'optional' },
    }));
    const own = await siteOf(haproxy, some, {}, {}, hostTls);
    // Equal subjects give the pod equal headers.
    const [first, second] = await Promise.all([1, 2].map(() => authority.issue({ commonName: 'client' })));
    const asks = [first, second, first, {}, {}].map((pair) => ({ tls: true, ...pair }));
    expect([await pattern('ttl', asks, '/', own), await pattern('consumer', asks, '/', own)]).toEqual([
      'abcdd',
      'abacc',
    ]);
  });

  test('a snippet of a backend switches the cache off, with a warning', () => {
    expect(site.rendered.plan.events.filter(({ object }) => object.kind === 'Route')).toMatchObject([
      {
        object: { name: 'snippet' },
        message: expect.stringContaining('is not cached: an answer from the cache would skip the snippet'),
      },
    ]);
  });

  async function encodings(own: FeatureSite, name: string): Promise<string[]> {
    const [path, got] = [fresh({}, '&bytes=5000'), [] as string[]];
    for (const encoding of ['gzip', 'gzip', 'identity', 'identity']) {
      const { headers } = await own.ask(name, { path, headers: { 'accept-encoding': encoding } });
      got.push(`${headers['content-encoding']} ${String(headers['x-cache'])}`);
    }
    return got;
  }

  test('compressed responses are kept', async () => {
    const wanted = ['gzip MISS', 'gzip HIT', 'undefined MISS', 'undefined HIT'];
    expect(await encodings(site, 'compressed')).toEqual(wanted);
    const forAll = await siteOf(haproxy, [routes[0]!, routes.at(-1)!], {
      compressTypes: ['application/json'],
    });
    expect([await encodings(forAll, 'ttl'), await encodings(forAll, 'compressed')]).toEqual([wanted, wanted]);
  });

  test.each([
    ['http-request deny if { src 10.0.0.2 }', {}, 'would skip the rules of the snippet "profile-own"'],
    ['http-response set-header x-client %[src]', {}, 'would skip the rules of the snippet "profile-own"'],
    ['http-request deny if { src 10.0.0.2 }', { skipProfileRules: true }, undefined],
    ['http-response set-header x-team blue', {}, undefined],
    ['', { size: 0 }, 'size is 0'],
  ])(
    'with the rule %j in all backends and the settings %j, the obstacle is %j',
    async (rule, settings, why) => {
      const own = await siteOf(
        haproxy,
        [routes[0]!],
        { features: { cache: settings } },
        { 'profile-own': { template: `${rule}\n` } },
      );
      const [first, second] = [await own.ask('ttl'), await own.ask('ttl')];
      expect([first.status, numberOf(first) === numberOf(second)]).toEqual([200, why === undefined]);
      expect(own.rendered.plan.events.map(({ message }) => message)).toEqual(
        why ? [expect.stringContaining(why)] : [],
      );
      await own.stop();
    },
  );
}, versionsOfOwnLogic);

test("a plugin's feature with the name cache goes on working", () => {
  const remove = registerFeature(
    defineFeature({
      name: 'cache',
      doc: '',
      schema: z.int(),
      guards: false,
      stage: 'edit',
      explain: () => '',
    } as never),
  );
  expect(featuresProblem({ cache: 1 } as never)).toBeUndefined();
  remove();
});
