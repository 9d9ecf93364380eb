import * as fc from 'fast-check';
import type { CaseIngress, CaseRequest } from '../../lib/migrate/src/cases/case-table.ts';

// Ingresses of ingress-nginx and requests for them, from few enough parts that they often meet.

const pick = fc.constantFrom;
const joined = (line: fc.Arbitrary<string>, most: number): fc.Arbitrary<string> =>
  fc.array(line, { minLength: 1, maxLength: most }).map((lines) => lines.join('\n'));
const written = (...parts: (string | fc.Arbitrary<string>)[]): fc.Arbitrary<string> =>
  fc
    .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)))
    .map((all) => all.join(' '));

const ofRequest = pick(
  '$request_uri ~ ^/b',
  '$request_method = POST',
  '$http_x_key != k',
  '$http_x_key ~* ^K',
  '$cookie_c = 1',
  '$remote_addr = 127.0.0.2',
);
const condition = fc.oneof(
  ofRequest,
  pick(
    '$uri ~ ^/a/x',
    '$uri = /b',
    '$uri !~* ^/a',
    '$arg_q',
    '$args ~ n=1',
    '$v',
    '$v = 11',
    '$v != 1',
    '$is_args',
  ),
);
const rewrite = written(
  'rewrite',
  pick(
    '^/en/(.*)$ /$1',
    '^/a/y(.*) /b$1',
    '^/b/x /a/b/x',
    '^/y$ /x?q=1',
    '^/a/(b.*) /d/$1',
    '^/c/(.*) /$1.php?',
  ),
  pick('last;', 'break;', ';'),
);
const flowLine = fc.oneof(
  rewrite,
  pick('return 403;', 'return 302 /x;', 'break;', 'set $v 1;', 'set $v "${v}1";', 'set $v $arg_n;'),
);
const conditional = written('if (', condition, ') {', joined(flowLine, 2), '}');
const access = pick('allow 127.0.0.2; deny all;', 'deny 127.0.0.2;', 'allow all;');
const PASS = 'proxy_pass http://upstream_balancer;';
const inLocation = fc.oneof(
  pick(
    'deny all;',
    'internal;',
    'return 410;',
    'try_files $uri /b;',
    `client_max_body_size 10; ${PASS}`,
    PASS,
  ),
  written(fc.oneof(access, conditional, rewrite), PASS),
  written(access, rewrite, rewrite),
);
const locations = (...matches: string[]): fc.Arbitrary<string> =>
  fc
    .uniqueArray(fc.tuple(pick(...matches), inLocation), { selector: ([match]) => match, maxLength: 3 })
    .map((all) => all.map(([match, lines]) => `location ${match} { ${lines} }`).join('\n'));
const maybe = (lines: fc.Arbitrary<string>): fc.Arbitrary<string> => fc.oneof(fc.constant(''), lines);

const serverSnippet = written(
  'set $v "";',
  maybe(joined(fc.oneof(conditional, rewrite), 3)),
  maybe(access),
  locations('/a/x', '= /b/x', '~ \\.php$', '~* ^/A/y', '^~ /d', '/x'),
);
const configurationSnippet = written(
  'set $v "";',
  joined(fc.oneof(conditional, conditional, rewrite), 4),
  maybe(fc.oneof(access, pick('limit_except GET { deny all; }', 'satisfy any; allow 127.0.0.2; deny all;'))),
);

const sometimes = (annotations: Record<string, string | fc.Arbitrary<string>>, oneIn = 4) =>
  fc.oneof(
    { weight: oneIn - 1, arbitrary: fc.constant({}) },
    {
      weight: 1,
      arbitrary: fc.record(
        Object.fromEntries(
          Object.entries(annotations).map(([name, value]) => [
            name,
            typeof value === 'string' ? fc.constant(value) : value,
          ]),
        ),
      ),
    },
  );

const annotations = fc
  .tuple(
    sometimes({ 'whitelist-source-range': '127.0.0.2' }, 6),
    sometimes({ 'denylist-source-range': '127.0.0.2' }, 8),
    sometimes({ 'auth-type': 'basic', 'auth-secret': 'users' }, 6),
    sometimes(
      {
        'auth-url': 'http://auth.default.svc.cluster.local/$http_x_verdict',
        'auth-snippet': maybe(written('if (', ofRequest, ') {', pick('return 200;', 'return 403;'), '}')),
      },
      5,
    ),
    sometimes({ satisfy: 'any' }, 6),
    sometimes({ 'proxy-body-size': '50' }, 8),
    sometimes({ 'use-regex': 'true' }, 15),
    sometimes({ 'rewrite-target': pick('/', '/a', '/b') }, 10),
    sometimes({ 'configuration-snippet': configurationSnippet }, 2),
    sometimes({ 'server-snippet': serverSnippet }, 4),
  )
  .map((parts): Record<string, string> => Object.assign({}, ...parts))
  // nginx refuses the directive twice.
  .filter((all) => !(all['satisfy'] && all['configuration-snippet']?.includes('satisfy')));

/** The Ingresses of one host, the oldest first. Each has one path. */
export const hosts: fc.Arbitrary<Omit<CaseIngress, 'host'>[]> = fc
  .uniqueArray(
    fc.tuple(
      pick('Prefix', 'Prefix', 'ImplementationSpecific', 'Exact'),
      pick('/', '/', '/a', '/a/b', '/b', '/c/'),
      pick('app', 'app2'),
      annotations,
    ),
    { selector: ([, path]) => path, minLength: 1, maxLength: 4 },
  )
  .map((all) => all.map(([type, path, to, annotations]) => ({ paths: [[type, path, to]], annotations })));

const PATHS =
  '/ /a /a/ /ax /A /a/x /a/y /A/y /a/b /a/bx /a/b/x /b /b/x /bx /c/ /c/a /d /x /y /a.php /%61/x //b /a/../b /a%2Fx /a%2Fb';

export const requests: fc.Arbitrary<Omit<CaseRequest, 'expect'>> = fc
  .record({
    start: pick('', '', '', '/en'),
    path: pick(...PATHS.split(' ')),
    query: pick('', '', '?q=1', '?Q=1&n=1', '?n=11'),
    body: pick(undefined, undefined, undefined, 20, 100),
    from: pick('127.0.0.1', '127.0.0.2'),
    headers: fc.record(
      {
        'x-verdict': pick('200', '200', '401'),
        'x-key': pick('k', 'K'),
        cookie: pick('c=1', 'b=2; C=1'),
        authorization: pick('Basic amFuZTpzZWNyZXQ=', 'Basic amFuZTp3cm9uZw=='),
      },
      { requiredKeys: ['x-verdict'] },
    ),
  })
  .map(({ start, path, query, ...rest }) => ({
    r: `${rest.body ? 'POST' : 'GET'} ${start}${path}${query}`,
    ...rest,
  }));
