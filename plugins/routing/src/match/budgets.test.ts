import type { JsonObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { RouteCompiler } from '../compiler.ts';
import { anyHost } from '../model/host.ts';
import type { Route } from '../model/route.ts';

function route(name: string, age: number, rest: Partial<Route> = {}, namespace = 'shop'): Route {
  return {
    origin: {
      object: { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', namespace, name },
      rule: 0,
      index: 0,
    },
    listener: { portKey: 'i80', host: anyHost, fallThrough: 'namespace' },
    host: { kind: 'exact', name: 'a.test' },
    path: { kind: 'prefix', value: `/${name}` },
    conditions: [],
    targets: [{ to: { kind: 'status', status: 503 }, weight: 1 }],
    age,
    ...rest,
  };
}

const regex: Partial<Route> = { path: { kind: 'regex', value: '/v[0-9]+' } };
const get: Partial<Route> = {
  path: { kind: 'prefix', value: '/' },
  conditions: [{ kind: 'method', value: 'GET' }],
};

function withinBudgets(routes: readonly Route[], budgets: JsonObject) {
  const compiled = new RouteCompiler().compile({ routes, listeners: [], tenancy: 'shared', budgets });
  const { beyond = [], lost = [] } = Object.groupBy(compiled.shadowed, ({ reason }) =>
    reason === 'BudgetExceeded' ? 'beyond' : 'lost',
  );
  const served = compiled.tables.flatMap((table) => table.routes.map((one) => one.route));
  const admitted = new Set([...served, ...lost].map(({ origin }) => origin));
  return { routes: routes.filter(({ origin }) => admitted.has(origin)), shadowed: beyond };
}

test.each([
  ['routes', { routes: 2 }, [route('c', 3), route('a', 1), route('b', 2)], ['c']],
  ['regexes', { regexes: 1 }, [route('a', 1, regex), route('b', 2, regex), route('c', 3)], ['b']],
  ['listLength', { listLength: 1 }, [route('a', 1, get), route('b', 2, get), route('c', 3)], ['b']],
  ['mapBytes', { mapBytes: 50 }, [route('a', 1), route('b'.repeat(60), 2), route('c', 3)], ['b'.repeat(60)]],
])('%s: only what is beyond gets no traffic, the youngest first', (key, budgets, routes, names) => {
  const { routes: served, shadowed } = withinBudgets(routes, budgets);
  expect(shadowed.map(({ origin }) => origin.object.name)).toEqual(names);
  expect(served).toEqual(routes.filter(({ origin }) => !names.includes(origin.object.name)));
  expect(shadowed[0]).toMatchObject({ reason: 'BudgetExceeded' });
  expect(shadowed[0]!.message).toContain(`(controller.budgets.${key})`);
});

test('a namespace uses up its own budget only, and none without a limit', () => {
  const routes = [route('a', 1), route('b', 2), route('a', 3, {}, 'other')];
  expect(withinBudgets(routes, { routes: 1 }).shadowed).toHaveLength(1);
  expect(withinBudgets(routes, {})).toEqual({ routes, shadowed: [] });
});
