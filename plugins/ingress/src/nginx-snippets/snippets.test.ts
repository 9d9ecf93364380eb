import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ReaderOptions } from '../annotations/readers/reader.ts';
import { readRules, writeRules } from '../annotations/readers/rules.ts';
import { translateSnippet } from './index.ts';

// test/data/cases/nginx-snippets.json sends requests through the translations.

const closes = (text: string): boolean =>
  translateSnippet(text, 'location').lines.some((line) => line.closes);
const read = (text: string): unknown => readRules({ text, parsed: text.split('\n') }, {} as ReaderOptions);

test.each([
  'access_by_lua_block { if x then ngx.say("}") end }',
  'secure_link $arg_md5;',
  'constructor;',
  'auth_basic "Members";',
  'if ($geoip_country_code = XX) { return 403; }',
  'if (-f /down) { return 503; }',
  'proxy_set_header X-User $ssl_client_s_dn;',
  'more_clear_input_headers X-Auth-*;',
  'set $proxy_upstream_name other;',
  'set $a 0; if ($arg_a) { set $a 1; } if ($arg_b) { set $a 1; } if ($a) { return 403; }',
  'rewrite ^/a /b; if ($uri = /b) { return 403; }',
  'location /a { proxy_pass http://other.test; }',
  'location "/a b" { deny all; }',
  'allow 10.0.0.0/33; deny all;',
  'add_header A b\ndeny all;',
  'proxy_buffering off\ndeny all;',
  'gzip { deny all; }',
  'deny all',
  `if ($uri ~ ${'a'.repeat(8000)}) { more_clear_headers ${'a '.repeat(100)}; }`,
  'return 200 "open;',
  '} location /b {',
  'if ($a) {'.repeat(50),
  'allow all;'.repeat(300),
  `#${'x'.repeat(20_000)}`,
  Array.from({ length: 40 }, (_, n) => `set $v${n + 1} $v${n}$v${n};`)
    .join('')
    .replace('$v0$v0', '$host'),
])('a snippet that may lose a check closes the routes: %#', (text) => {
  expect(closes(text)).toBe(true);
});

test('each directive is named with its line and what it needs', () => {
  const text =
    '# deny all;\nsub_filter a b;\nproxy_buffering off;\nadd_header A "b;#";\nadd_header B $upstream_addr;\ndeny all;';
  const { lines, rules } = translateSnippet(text, 'location');
  expect(lines.map(({ line, kind, closes }) => [line, kind, closes])).toEqual([
    [2, 'unsupported', false],
    [3, 'unneeded', false],
    [4, 'differs', false],
    [5, 'unsupported', false],
    [6, 'exact', false],
  ]);
  expect(lines[3]?.message).toContain('$upstream_addr');
  expect(writeRules(rules)).toBe('response-header add A b;#\nrespond 403');
});

test('no directive is lost, whatever its arguments and blocks', () => {
  const name = fc.constantFrom(
    ...'if location limit_except return rewrite set deny allow add_header more_set_headers proxy_set_header expires gzip access_log x'.split(
      ' ',
    ),
  );
  const args = fc.array(
    fc.constantFrom(...'($uri ($host) ~ = ^~ /a /a) @b 301 all $1 $v "" break 1d'.split(' ')),
    { maxLength: 3 },
  );
  const head = fc.tuple(name, args).map((words) => words.flat().join(' '));
  const block = (inner: fc.Arbitrary<string>): fc.Arbitrary<string> =>
    fc
      .array(fc.tuple(head, fc.option(inner, { freq: 2 })), { maxLength: 4 })
      .map((all) =>
        all.map(([text, body]) => (body === null ? `${text};` : `${text} { ${body} }`)).join('\n'),
      );
  fc.assert(
    fc.property(
      block(block(block(fc.constant('')))),
      fc.constantFrom('location', 'server', 'auth'),
      (text, place) => {
        expect(translateSnippet(text, place).lines.filter(Boolean)).toHaveLength(
          text.match(/[;{]/g)?.length ?? 0,
        );
      },
    ),
    { numRuns: 500 },
  );
});

test('any text stays one word of a rule', () => {
  const text = fc.string({
    unit: fc.constantFrom('if', 'and', ' ', '"', '\\', '\n', '$', 'host', '1', '{', 'ä'),
    minLength: 1,
  });
  fc.assert(
    fc.property(text, text, (equals, literal) => {
      const rules = [
        {
          when: [{ text: [{ from: 'host' }, 'x'], equals }],
          action: { kind: 'redirect', status: 302, location: literal },
        },
      ] as const;
      expect(read(writeRules(rules))).toEqual(rules);
    }),
  );
});

test.each([
  'deny',
  'respond',
  'respond 403 if',
  'respond 403 if $uri ~',
  'respond 403 if source in x',
  'respond 200 "a',
  'rewrite /a redirect',
  'request-header set A',
])('the rule %j is refused with the accepted forms', (line) =>
  expect(() => read(line)).toThrow(/^expected /),
);
