import { beforeAll, expect, test } from 'vitest';
import { request } from '../haproxy/raw-request.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { apps, ingressOf } from './objects.ts';
import { outcomeOf, startSite, upstream, type Site } from '../support/proxy.ts';

/** Rules, and for each request the Service that answers, or 404. `@` is a host that no other case has. */
type Case = readonly [rules: readonly string[], answers: Readonly<Record<string, string | 404>>];

/** The examples for path types and wildcards in the Kubernetes documentation of Ingress. */
const documented: readonly Case[] = [
  [['Prefix @/ a'], { '@/': 'a', '@/any/path': 'a' }],
  [['Exact @/foo a'], { '@/foo': 'a', '@/bar': 404, '@/foo/': 404 }],
  [['Exact @/foo/ a'], { '@/foo': 404 }],
  [['Prefix @/foo a'], { '@/foo': 'a', '@/foo/': 'a' }],
  [['Prefix @/foo/ a'], { '@/foo': 'a', '@/foo/': 'a', '@/foo/bar': 'a' }],
  [['Prefix @/aaa/bb a'], { '@/aaa/bbb': 404 }],
  [
    ['Prefix @/aaa/bbb a'],
    { '@/aaa/bbb': 'a', '@/aaa/bbb/': 'a', '@/aaa/bbb/ccc': 'a', '@/aaa/bbbxyz': 404 },
  ],
  [['Prefix @/aaa/bbb/ a'], { '@/aaa/bbb': 'a' }],
  [['Prefix @/ a', 'Prefix @/aaa b'], { '@/aaa/ccc': 'b' }],
  [['Prefix @/ a', 'Prefix @/aaa b', 'Prefix @/aaa/bbb c'], { '@/aaa/bbb': 'c', '@/ccc': 'a' }],
  [['Prefix @/aaa a'], { '@/ccc': 404 }],
  [['Prefix @/foo a', 'Exact @/foo b'], { '@/foo': 'b' }],
  [['Prefix *.@/ a'], { 'bar.@/': 'a', 'baz.bar.@/': 404, '@/': 404 }],
];

const solver = '@/.well-known/acme-challenge/t';
const cases: readonly (readonly [title: string, ...Case])[] = [
  ...documented.map((row) => [`fault 8: the documented table, ${row[0].join(', ')}`, ...row] as const),
  [
    'fault 1: a wildcard does not hide an exact host',
    ['Prefix *.@/a a', 'Prefix a.@/ b'],
    { 'a.@/x': 'b', 'a.@/a': 'b', 'b.@/x': 404 },
  ],
  [
    'fault 3: rules without a host come last',
    ['Prefix /anywhere a', 'Prefix @/ b'],
    { '@/anywhere': 'b', 'other.@/anywhere/x.html': 'a' },
  ],
  ['fault 5: Exact and Prefix share a path', ['Exact @/ a', 'Prefix @/ b'], { '@/': 'a', '@/a': 'b' }],
  ['fault 7: the longer path wins', ['Prefix @/ a', `ImplementationSpecific ${solver} b`], { [solver]: 'b' }],
  ['fault 12: case counts in paths only', ['Prefix www.@/Foo a'], { 'www.@/foo': 404, 'WWW.@/Foo': 'a' }],
  [
    'fault 14: Services with equal ports stay apart',
    ['Prefix @/a a', 'Prefix @/b b'],
    { '@/a': 'a', '@/b': 'b' },
  ],
];

/** Ways to spread the rules of a case over Ingresses. */
const layouts = Object.entries<(rules: readonly string[]) => readonly (readonly string[])[]>({
  together: (rules) => [rules],
  reversed: (rules) => [rules.toReversed()],
  apart: (rules) => rules.map((rule) => [rule]),
  'apart-reversed': (rules) => rules.toReversed().map((rule) => [rule]),
});

const ingresses = cases.flatMap(([, rules], index) =>
  layouts.flatMap(([layout, spread]) => {
    const own = rules.map((rule) => rule.replace('@', `${layout}-${index}.test`));
    return spread(own).map((part, at) => ingressOf(`${layout}-${index}-${at}`, part));
  }),
);

async function answer({ port }: Site, url: string): Promise<string> {
  const slash = url.indexOf('/');
  return outcomeOf(await request(port, { host: url.slice(0, slash), path: url.slice(slash) }));
}

forEachVersion((haproxy) => {
  let site: Site;
  beforeAll(async () => {
    const { port } = await upstream();
    site = await startSite(haproxy, { objects: { ...apps({ a: port, b: port, c: port }), ingresses } });
  });

  test.each(cases.map(([title, , answers], index) => [title, answers, index] as const))(
    '%s',
    async (_title, answers, index) => {
      for (const [layout] of layouts) {
        for (const [pattern, wanted] of Object.entries(answers)) {
          const url = pattern.replace('@', `${layout}-${index}.test`);
          expect(await answer(site, url), url).toBe(wanted === 404 ? '404' : `shop_${wanted}_80`);
        }
      }
    },
  );

  test('fault 4: the prefix / without a host matches every path', async () => {
    const objects = {
      ...apps({ a: (await upstream()).port }),
      ingresses: [ingressOf('all', ['Prefix / a'])],
    };
    const all = await startSite(haproxy, { objects });
    for (const path of ['/', '/bar', '/bar/', '/x.html'])
      expect(await answer(all, `any.test${path}`)).toBe('shop_a_80');
  });
});
