import { expect, test } from 'vitest';
import { RouteCompiler, type Condition, type Features, type Route } from '@haptic/routing';
import { echoPort, featureSite, route, siteOptions } from '../features/site.ts';
import { forEachVersion } from '../haproxy/versions.ts';

const OFFICE: Features = { allow: ['10.0.0.0/8'] };
const regex = (value: string): Partial<Route> => ({ path: { kind: 'regex', value } });
const prefix = (value: string): Partial<Route> => ({ path: { kind: 'prefix', value } });
const header = (value: string, name = 'x-a'): Condition => ({ kind: 'header', name, match: 'exact', value });

let age = 0;
/** Each route is younger than those before. */
function rule(host: string, features: Features, rest: Partial<Route> = {}, namespace = 'shop'): Route {
  const object = { apiVersion: 'v1', kind: 'Route', namespace, name: host };
  return route(host, features, { origin: { object, rule: (age += 1), index: 0 }, age, ...rest });
}
const times = (count: number, make: (index: number) => Route): Route[] =>
  Array.from({ length: count }, (_, index) => make(index));

const routes = [
  ...['regexes', 'many', 'rules', 'invalid'].map((host) => rule(host, {})),
  ...times(200, (index) => rule('regexes', {}, regex(`/p${index}/[0-9]+`), 'other')),
  rule('regexes', OFFICE, regex('/admin(/.*)?')),
  rule('regexes', {}, regex('/unguarded')),
  ...times(450, (index) => rule('many', OFFICE, regex(`/admin/${index}$`))),
  ...times(1000, (index) => rule('rules', {}, { ...prefix('/api'), conditions: [header(`open${index}`)] })),
  rule('rules', OFFICE, { ...prefix('/api'), conditions: [header('guarded')] }),
  rule('invalid', OFFICE, regex(`/long/(${'a|'.repeat(600)}b)`)),
  rule('invalid', {}, prefix('/api')),
  rule('invalid', OFFICE, { ...prefix('/api'), conditions: [header('x'.repeat(5000))] }),
];
const budgeted = [
  rule('budget', {}),
  rule('budget', OFFICE, prefix('/admin')),
  rule('budget', {}, prefix('/open')),
  rule('flood', {}, {}, 'flood'),
  ...times(1001, (index) => rule('flood', OFFICE, prefix(`/admin/${index}`), 'flood')),
];
const services = { app: [await echoPort('app')] };

forEachVersion((haproxy) => {
  async function statuses(all: readonly Route[], config: object, asks: Readonly<Record<string, number>>) {
    const site = await featureSite(haproxy, { ...siteOptions(all, services), config });
    const got: Record<string, number> = {};
    for (const ask of Object.keys(asks)) {
      const [host = '', path = '', value] = ask.split(' ');
      got[ask] = (await site.ask(host, { path, headers: value ? { 'x-a': value } : {} })).status;
    }
    expect(got).toEqual(asks);
    return site.rendered.plan.events.map(({ reason, message }) => `${reason} ${message}`);
  }

  test('a guarded rule beyond a limit, or with an invalid match, answers 503', async () => {
    const events = await statuses(
      routes,
      {},
      {
        'regexes /admin/x': 503,
        'regexes /;/admin': 400,
        'regexes /unguarded': 200,
        'regexes /': 200,
        'many /admin/199': 403,
        'many /admin/200': 503,
        'many /admin/449': 503,
        'many /shop': 200,
        'rules /api guarded': 503,
        'rules /api other': 200,
        'invalid /long/b': 503,
        'invalid /api': 503,
        'invalid /shop': 200,
      },
    );
    expect(events).toContainEqual(expect.stringMatching(/^TooManyRules .*regexes.test\/admin.* answers 503/));
    expect(events).toContainEqual(expect.stringMatching(/^TooManyRules .*unguarded.* gets no traffic/));
    expect(events).toContainEqual(expect.stringMatching(/^RouteInvalid .*long.* answers 503/));
  });

  test('so does one beyond a budget', async () => {
    const events = await statuses(
      budgeted,
      { controller: { budgets: { routes: 1 } } },
      {
        'budget /admin': 503,
        'budget /admin;x': 400,
        'budget /open': 200,
        'flood /admin/0': 503,
        'flood /admin/1000': 503,
      },
    );
    expect(events).toContainEqual(
      expect.stringMatching(/^BudgetExceeded .*budget.test\/admin.* answers 503/),
    );
  });
});

test('stand-ins undo no limit', () => {
  const count = (all: readonly Route[], budgets = {}): number =>
    new RouteCompiler().compile({ routes: all, listeners: [], tenancy: 'shared', budgets }).tables[0]!.routes
      .length;
  expect(count(times(900, (index) => rule('a', OFFICE, regex(`/${index}`))))).toBe(400);
  expect(
    count(
      times(3000, (index) => rule('a', OFFICE, prefix(`/${index}`))),
      { routes: 10 },
    ),
  ).toBe(1010);
});
