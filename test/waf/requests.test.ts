import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:http2';
import type { Features } from '@haptic/routing';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  echo,
  featureSite,
  listening,
  route,
  siteOptions,
  to,
  type FeatureSite,
  type Seen,
} from '../features/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { forEachVersion, type Haproxy } from '../haproxy/versions.ts';
import { echoWebSockets, openWebSocket } from '../routing/web-socket.ts';
import { SQL, startEngine, XSS, type Engine } from './engine.ts';
import { FRAMINGS, post, type Body } from './send.ts';

const pad = (bytes: number): string => 'a'.repeat(bytes);
const SCRIPT = '<script>alert(1)</script>';
const json = (bytes: number, end = ''): Body => ({
  type: 'application/json',
  text: JSON.stringify({ text: pad(bytes), end }),
});
const form = (bytes: number, end = '', start = ''): Body => ({
  type: 'application/x-www-form-urlencoded',
  text: `p=${start}&a=${pad(bytes)}&q=${end}`,
});
const part = (name: string, text: string) =>
  `--b\r\nContent-Disposition: form-data; ${name}\r\n\r\n${text}\r\n`;
const upload = (bytes: number, end = '', start = ''): Body => ({
  type: 'multipart/form-data; boundary=b',
  text: `${part('name="p"', start)}${part('name="f"; filename="a.txt"', pad(bytes))}${part('name="q"', end)}--b--\r\n`,
});

const RANDOM = 'Mtg6sYqdNF--OFKtEBMqzcHa2Ulj_0x1fa3CxGdCTE7';
const login = (value = `${RANDOM}.${RANDOM}.`) => ({
  cookie: `a=b; __Host-haptic-login-0a1b.0=${value}; haptic-login-0a1b.sx--y_0x1fa=${RANDOM}`,
});
const CALLBACK = `GET /oauth2/callback?state=${RANDOM}&code=4%2F${RANDOM}&iss=https%3A%2F%2Faccounts.google.com&scope=email+openid+https%3A%2F%2Fwww.googleapis.com%2Fauth%2Fuserinfo.profile`;

const deny = (more: Features = {}): Features => ({ waf: 'deny', ...more });
const excluding = (...exclude: string[]): Features => deny({ wafRules: { exclude } });
const FEATURES: Readonly<Record<string, Features>> = {
  deny: deny(),
  detect: { waf: 'detect' },
  uploads: deny({ wafBody: 'except-uploads' }),
  start: deny({ wafBody: 'start' }),
  none: deny({ wafBody: 'none' }),
  packed: { ...excluding('920450'), wafBody: 'none' },
  cached: deny({ cache: { ttl: 60_000 } }),
  id: excluding('942100'),
  range: excluding('942050-942149'),
  beside: excluding('942101-942999', '941000-942099'),
  tag: excluding('attack-sqli'),
  all: excluding('1-99999999'),
  paths: excluding('942100 on /search/*', 'attack-xss on /edit'),
  paranoid: deny({ wafRules: { paranoia: 2 } }),
  lax: deny({ wafApplication: 'strict', wafRules: { paranoia: 1 } }),
  dav: deny({ wafRules: { methods: ['PROPFIND', 'POST'], contentTypes: ['Text/Plain'] } }),
};
const routes = [
  ...Object.entries(FEATURES).map(([name, features]) => route(name, features)),
  route('sockets', deny(), to('sockets')),
  route('moved', {
    ...excluding('attack-sqli'),
    rules: [{ when: [], action: { kind: 'rewrite', path: '/strict', last: true, reroute: true } }],
  }),
  route('moved-to', deny(), {
    host: { kind: 'exact', name: 'moved.test' },
    path: { kind: 'prefix', value: '/strict' },
  }),
];

let engine: Engine;
const seen: Seen[] = [];
beforeAll(async () => {
  engine = await startEngine({
    rules: { before: `SecRule ARGS:own "@streq x" "id:1000,phase:1,deny,tag:'attack-sqli'"` },
    applications: {
      // As pasted from an Ingress of ingress-nginx.
      strict: {
        before: `Include /etc/nginx/owasp-modsecurity-crs/nginx-modsecurity.conf
          SecRuleEngine DetectionOnly
          SecAction "id:1,phase:1,pass,nolog,setvar:tx.blocking_paranoia_level=2"`,
      },
    },
  });
});

async function siteWith(haproxy: Haproxy, waf: object, settings = {}, templateSnippets = {}) {
  const options = siteOptions(routes, {
    app: [await listening(createServer(echo('app', seen)))],
    sockets: [await listening(echoWebSockets(createServer()))],
  });
  return featureSite(
    haproxy,
    // The cache is off beside rules of backends.
    {
      ...options,
      config: { templateSnippets: { 'profile-name-backend': { template: '' }, ...templateSnippets } },
    },
    { ...settings, features: { waf } },
  );
}

forEachVersion((haproxy) => {
  let site: FeatureSite;
  beforeAll(async () => {
    site = await siteWith(haproxy, engine.settings);
  });

  describe.each(FRAMINGS)('a body %s', (framing) => {
    test.each<[string, string, Body, number]>([
      ['deny', 'JSON of 9 KB', json(9000), 200],
      ['deny', 'an upload of 32 KiB', upload(32_500), 200],
      ['deny', 'a script after 9 KB of a form', form(9000, XSS), 403],
      ['deny', 'a script after an upload', upload(32_000, SCRIPT), 403],
      ['deny', 'a script after the buffer', form(45_000, XSS), 413],
      ['deny', 'a long upload', upload(45_000), 413],
      ['detect', 'a long upload', upload(100_000, '', SCRIPT), 200],
      ['uploads', 'a long upload', upload(100_000), 200],
      ['uploads', 'a script before a long upload', upload(45_000, '', SCRIPT), 403],
      ['uploads', 'long JSON', json(45_000), 413],
      ['none', 'a script', form(100, XSS), 200],
    ])('%s: %s', async (name, _, body, status) => {
      seen.length = 0;
      expect(await post(site.port, name, body, framing)).toBe(status);
      expect(seen.map((one) => one.body)).toEqual(status === 200 ? [body.text] : []);
    });
  });

  test('no size lets the end of a body pass unseen', async () => {
    const statuses = new Set<number>();
    for (let bytes = 32_800; bytes < 34_200; bytes += 97)
      statuses.add(await post(site.port, 'deny', upload(bytes, SCRIPT), FRAMINGS[bytes % 4]));
    expect([...statuses].toSorted((a, b) => a - b)).toEqual([403, 413]);
  });

  test('the start of JSON is inspected, and is no fault of syntax', async () => {
    const attack = { ...json(0), text: JSON.stringify({ first: SCRIPT, text: pad(45_000) }) };
    expect([await post(site.port, 'start', json(45_000)), await post(site.port, 'start', attack)]).toEqual([
      200, 403,
    ]);
    expect(await post(site.port, 'start', { ...json(0), text: '{"cut":' })).toBe(403);
  });

  test.each<[string, string, number, object?]>([
    ['deny', 'GET /', 200],
    ['deny', 'DELETE /items/1', 200],
    ['deny', 'PROPFIND /', 403],
    ['deny', `GET /?q=${SQL}`, 403],
    ['deny', `GET /;exclude=,94,?q=${SQL}`, 403, { 'x-request-id': ';exclude=,94,', id: ';exclude=,94,' }],
    ['detect', `GET /?q=${SQL}`, 200],
    ['none', `GET /?q=${SQL}`, 403],
    ...['id', 'range', 'tag'].flatMap((name): [string, string, number][] => [
      [name, `GET /?q=${SQL}`, 200],
      [name, `GET /?q=${XSS}`, 403],
    ]),
    ['beside', `GET /?q=${SQL}`, 403],
    ['all', `GET /?q=${XSS}&p=${SQL}`, 200],
    ['all', 'GET /?own=x', 403],
    ['tag', 'GET /?own=x', 403],
    ['paths', `GET /search/caf%C3%A9?q=${SQL}`, 200],
    ['paths', `GET /searches?q=${SQL}`, 403],
    ['paths', `GET /search/../admin?q=${SQL}`, 403],
    ['paths', `GET /search/%252e%252e/admin?q=${SQL}`, 403],
    ['paths', `GET /edit?q=${XSS}`, 200],
    ['paths', `GET /edit/more?q=${XSS}`, 403],
    ['moved', `GET /?q=${SQL}`, 403],
    // The rule 931130 of the second level refuses the URLs of other hosts.
    ['deny', 'GET /?u=https://other.test/', 200],
    ['paranoid', 'GET /?u=https://other.test/', 403],
    ['paranoid', 'GET /', 200],
    ['lax', 'GET /?u=https://other.test/', 403],
    ...['deny', 'paranoid'].flatMap((name): [string, string, number, object][] => [
      [name, 'GET /signed-in', 200, login()],
      [name, 'GET /a-script-as-session', 403, login(XSS)],
      [name, 'GET /beside-a-session', 403, { cookie: `${login().cookie}; q=${XSS}` }],
      [name, 'GET /a-second-session', 403, { cookie: `${login().cookie}; haptic-login-0a1b.0=${XSS}` }],
      [name, CALLBACK, 200, login()],
      [name, CALLBACK, 403, {}],
      [name, `GET /callback?code=1%27%20UNION%20SELECT%20a%20FROM%20b--%20%0A${RANDOM}`, 403, login()],
      [name, CALLBACK.replace('callback', 'other'), 403, login()],
      ...[`state=${SQL}`, `code=${SQL}`, `q=${SQL}`, 'scope=/etc/passwd', `iss=${XSS}`]
        .flatMap((more) => [more, `${more}%0A${RANDOM.replaceAll('-', '')}`, more.replace('=', '=email%0A')])
        .map((more): [string, string, number, object] => [name, `${CALLBACK}&${more}`, 403, login()]),
    ]),
    ['dav', 'PROPFIND /', 200],
    ['dav', 'GET /', 403],
  ])('%s: %s gets %i', async (name, line, status, headers = {}) => {
    const [method, path] = line.split(' ') as [string, string];
    const question = { method, path, headers: { 'user-agent': 'test', accept: '*/*', ...headers } };
    expect((await site.ask(name, question)).status).toBe(status);
  });

  test('a WebSocket has no body to wait for, also by HTTP/2', async () => {
    const send = await openWebSocket(`ws://127.0.0.1:${site.port}/`, 'sockets.test');
    expect(await send('hello')).toBe('hello');
    const session = connect(`http://127.0.0.1:${site.port}`);
    await once(session, 'remoteSettings');
    const upgrade = { ':method': 'CONNECT', ':protocol': 'websocket', 'sec-websocket-version': '13' };
    const stream = session.request({
      ...upgrade,
      ':scheme': 'http',
      ':authority': 'sockets.test',
      ':path': '/',
    });
    expect(await once(stream, 'response').finally(() => session.destroy())).toMatchObject({
      0: { ':status': 200 },
    });
  });

  test.each<[string, Record<string, string>, number]>([
    ...['deny', 'uploads', 'start', 'none'].map((name): [string, Record<string, string>, number] => [
      name,
      { expect: '100-Continue' },
      200,
    ]),
    // The engine would read compressed bytes.
    ['deny', { 'content-encoding': 'gzip' }, 403],
    ['none', { 'content-encoding': 'gzip' }, 403],
    ['packed', { 'content-encoding': 'gzip' }, 200],
  ])('%s: a body with %j gets %i', async (name, more, status) => {
    const { type, text: body } = json(10);
    const headers = { 'content-type': type, ...more };
    const answer = await site.ask(name, { method: 'POST', headers, body });
    expect([answer.status, answer.seen?.body]).toEqual([status, status === 200 ? body : undefined]);
  });

  test.each(['deny', 'none'])('%s: the pod gets Expect if no body was awaited', async (name) => {
    const headers = { expect: '100-continue', 'content-length': '0' };
    const answer = await site.ask(name, { method: 'PUT', headers });
    expect([answer.status, answer.seen?.headers.expect]).toEqual([200, '100-continue']);
  });

  test('a request that the cache could answer is inspected', async () => {
    const got = [];
    for (const agent of ['test', 'sqlmap', 'test']) {
      const { status, headers } = await site.ask('cached', { headers: { 'user-agent': agent } });
      got.push(`${status} ${String(headers['x-cache'])}`);
    }
    expect(got).toEqual(['200 MISS', '403 undefined', '200 HIT']);
  });

  test('a route names the types of its bodies', async () => {
    const text = { type: 'text/plain', text: 'hello' };
    const asked = [
      post(site.port, 'dav', text),
      post(site.port, 'deny', text),
      post(site.port, 'dav', json(1)),
    ];
    expect(await Promise.all(asked)).toEqual([200, 403, 403]);
  });

  test.each([
    ['headerBytes: 64k', { limits: { headerBytes: '64k' } }, {}],
    ['headerBytes: 512k', { limits: { headerBytes: '512k' } }, {}],
    ['an own buffer size', {}, { 'global-own': { template: 'tune.bufsize 131072\n' } }],
  ])('with %s, a frame has 64 KiB', async (_, settings, snippets) => {
    const large = await siteWith(haproxy, engine.settings, settings, snippets);
    const bodies = [upload(1), upload(60_000), upload(60_000, SCRIPT), upload(65_000, SCRIPT)];
    const statuses = await Promise.all(bodies.map((body) => post(large.port, 'deny', body)));
    expect([(await large.ask('deny')).status, ...statuses]).toEqual([200, 200, 200, 403, 413]);
  });

  test("an operator's own agent gets whole forms and JSON, and the start of uploads", async () => {
    const own = await siteWith(haproxy, { agent: `127.0.0.1:${engine.port}`, timeout: '30s' });
    const bodies = [json(9000), upload(20_000), form(9000, XSS), form(45_000, XSS), upload(100_000)];
    const statuses = await Promise.all(bodies.map((body) => post(own.port, 'deny', body)));
    expect(statuses).toEqual([200, 200, 403, 413, 200]);
    // Nothing says that the agent follows the level.
    expect((await own.ask('paranoid')).status).toBe(503);
    expect(JSON.stringify(own.rendered.plan.events)).toContain(
      'wafRules needs settings.features.waf.routeRules',
    );
  });

  test('without a verdict, only a route that denies is closed', async () => {
    const agent = `127.0.0.1:${await freePort()}`;
    const alone = await siteWith(haproxy, { ...engine.settings, agent, timeout: '100ms' });
    expect([(await alone.ask('deny')).status, (await alone.ask('detect')).status]).toEqual([503, 200]);
  });
});
