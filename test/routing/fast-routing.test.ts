import { beforeAll, expect, test } from 'vitest';
import { forEachVersion } from '../haproxy/versions.ts';
import type { Rule } from './case-table.ts';
import { haproxyName, ruleSource, servicesOf } from './rules.ts';
import { outcomeOf, startSite, upstream, type Site } from '../support/proxy.ts';

const header = (name: string, value: string, match: 'exact' | 'regex' = 'exact') => ({
  headers: [{ name, match, value }],
});
const prefix = (value: string) => ({ type: 'prefix', value }) as const;
const regex = (value: string) => ({ type: 'regex', value }) as const;

const drafts: Readonly<Record<string, Partial<Rule>>> = {
  any: { host: null },
  label: { host: '*.one.test', wildcard: 'one-label' },
  suffix: { host: '*.many.test', wildcard: 'suffix' },
  below: { host: 'own.many.test', path: prefix('/own') },
  beta: { host: 'c.test', conditions: header('X-Env', 'beta') },
  put: { host: 'c.test', conditions: { method: 'PUT', ...header('x-a', '1') } },
  patch: { host: 'c.test', conditions: { method: 'PATCH' } },
  options: { host: 'c.test', conditions: { method: 'OPTIONS' } },
  rest: { host: 'c.test' },
  exact: { host: 'mixed.test', conditions: header('x-a', '1') },
  pattern: { host: 'mixed.test', conditions: header('x-b', '[0-9]', 'regex') },
  other: { host: 'mixed.test' },
  api: { host: 'r.test', path: regex('(?i)/api(/|$)(.*)') },
  start: { host: 'r.test', path: regex('/v1') },
  root: { host: 'r.test' },
};
const rules = Object.entries(drafts).map(
  ([backend, rule], order) => ({ listener: 'ingress', backend, order, ...rule }) as Rule,
);

/** The first line without its version, the host, further headers; the backend, and whether Lua chose it. */
const cases: readonly (readonly [string, string, readonly string[], string, boolean])[] = [
  ['GET /', 'a.one.test', [], 'label', false],
  ['GET /', 'a.b.one.test', [], 'any', false],
  ['GET /', 'a.b.c.d.e.many.test', [], 'suffix', false],
  ['GET /', 'a.b.c.d.e.f.many.test', [], 'suffix', true],
  ['GET /', `${'a'.repeat(250)}.many.test`, [], 'any', true],
  ['GET /', '10.0.0.1', [], 'any', false],
  ['GET /own', 'own.many.test', [], 'below', false],
  ['GET /else', 'own.many.test', [], 'suffix', false],
  ['GET /', 'c.test', ['x-ENV: beta'], 'beta', false],
  ['GET /', 'c.test', ['x-env: Beta'], 'rest', false],
  ['GET /', 'c.test', ['x-env: beta2', 'y-x-env: beta', 'x-b: x-env: beta'], 'rest', false],
  ['GET /', 'c.test', ['x-env: beta', 'x-env: beta'], 'rest', false],
  ['GET /', 'c.test', ['x-env: other', 'x-env: beta'], 'rest', false],
  ['GET /', 'c.test', [`x-pad: ${'p'.repeat(12_000)}`, 'x-env: beta'], 'beta', false],
  ['PUT /', 'c.test', ['x-a: 1', 'x-env: beta'], 'put', false],
  ['PATCH /', 'c.test', [], 'patch', false],
  ['OPTIONS /', 'c.test', [], 'options', false],
  ['PROPFIND /', 'c.test', [], 'rest', false],
  ['GET /', 'c.test', ['x-a: 1'], 'rest', false],
  ['GET /', 'mixed.test', ['x-a: 1'], 'exact', false],
  ['GET /', 'mixed.test', ['x-b: 1'], 'pattern', true],
  ['GET /', 'mixed.test', [], 'other', true],
  ['GET /API', 'r.test', [], 'api', false],
  ['GET /%61pi/x?y', 'r.test', [], 'api', false],
  ['GET /apis', 'r.test', [], 'root', false],
  ['GET /v10', 'r.test', [], 'start', false],
  ['GET /V1', 'r.test', [], 'root', false],
];

const showsLua = { 'profile-lua': { template: 'http-after-response set-header x-lua %[var(txn.rt)]\n' } };

async function decision(site: Site, [line, host, headers]: (typeof cases)[number]) {
  const head = [`${line} HTTP/1.1`, `host: ${host}`, ...headers, 'connection: close'];
  const response = await site.send('i80', `${head.join('\r\n')}\r\n\r\n`);
  return [outcomeOf(response), Boolean(response.header('x-lua'))];
}

forEachVersion((haproxy) => {
  let start: (config?: { settings?: object; templateSnippets?: object }) => Promise<Site>;
  beforeAll(async () => {
    const objects = servicesOf(rules, (await upstream()).port);
    start = (config) =>
      startSite(haproxy, {
        sources: [ruleSource(rules)],
        objects,
        config: { ...config, templateSnippets: { ...showsLua, ...config?.templateSnippets } },
      });
  });

  test('wildcard hosts, routes without a host and common conditions need no Lua', async () => {
    const site = await start();
    for (const one of cases)
      expect
        .soft(await decision(site, one), one.join(' ').slice(0, 99))
        .toEqual([haproxyName(one[3]), one[4]]);
  });

  test.each([
    ['the setting is off', { settings: { fastTier: false } }],
    ['own rules expect these requests', { templateSnippets: { 'frontend-routed-own': { template: '\n' } } }],
  ])('Lua gives the same answers if %s', async (_why, config) => {
    const site = await start(config);
    for (const one of cases)
      expect.soft(await decision(site, one)).toEqual([haproxyName(one[3]), one[3] !== 'below']);
  });
});
