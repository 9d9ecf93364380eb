import type { JsonObject } from '@haptic/core/contract';
import { credentialEntries, programEntries } from './features/route-entries.ts';
import type { Input, List } from './incremental/index.ts';
import { compareAge } from './precedence.ts';
import { ruleOf, type PreparedRoute } from './prepared-route.ts';
import type { Route } from './route.ts';
import { describeRoute, type Shadowed } from './shadow.ts';

/** How much a route counts towards each per-namespace quota in `controller.budgets`. */
interface Uses {
  readonly routes: number;
  readonly regexes: number;
  readonly mapBytes: number;
  readonly listLength: number;
}

const NAMES = {
  routes: 'routes',
  regexes: 'regular expressions',
  mapBytes: 'bytes of map entries',
  listLength: 'rules for one host and path',
} as const;
const KEYS = Object.keys(NAMES) as (keyof Uses)[];

function usesOf(prepared: PreparedRoute): Uses {
  const { route, table, pathKey, value, weights, redirects } = prepared;
  const [programs, users] = [programEntries(prepared), credentialEntries(prepared)?.users ?? []];
  const isRegex = route.path.kind === 'regex';
  const isListed = isRegex || route.conditions.length > 0;
  const entries = [...weights, ...redirects, ...programs, ...users].map((entry) => entry.key + entry.value);
  const text = [table, isRegex ? '' : pathKey, isListed ? ruleOf(prepared) : value, ...entries].join('');
  return {
    routes: 1,
    regexes:
      Number(isRegex) +
      route.conditions.filter((one) => one.kind !== 'method' && one.match === 'regex').length,
    mapBytes: Buffer.byteLength(text),
    listLength: Number(isListed),
  };
}

/** The key of a route's quota counter within its namespace. The quota `listLength` has one counter for each host and path. */
function counterOf(key: keyof Uses, { route, table, pathKey }: PreparedRoute): string {
  if (key !== 'listLength') return key;
  return `${table} ${route.path.kind === 'regex' ? '' : pathKey}`;
}

/** The routes that fit into the budgets of their namespaces, oldest first; the others are reported and get no traffic. */
export function withinBudgets(
  routes: List<PreparedRoute>,
  budgets: Input<JsonObject>,
): { readonly routes: List<PreparedRoute>; readonly shadowed: List<Shadowed> } {
  const refusals = routes
    .when(() => budgets.ask(hasLimits))
    .groupBy(({ route }) => route.origin.object.namespace)
    .flatMap((ofNamespace) => refusalsOf(ofNamespace, budgets.value));
  const refused = refusals.groupBy(({ route }) => route);
  return {
    routes: routes.filter((route) => !budgets.ask(hasLimits) || !refused.has(route)),
    shadowed: refusals.map(({ shadowed }) => shadowed),
  };
}

function hasLimits(budgets: JsonObject): boolean {
  return KEYS.some((key) => budgets[key] !== undefined);
}

function refusalsOf(routes: readonly PreparedRoute[], budgets: JsonObject) {
  const limited = KEYS.filter((key) => budgets[key] !== undefined);
  const used = new Map<string, number>();
  const refusals: { readonly route: PreparedRoute; readonly shadowed: Shadowed }[] = [];
  for (const candidate of routes.toSorted(compareAge)) {
    const uses = usesOf(candidate);
    const sums = limited.map((key) => {
      const counter = counterOf(key, candidate);
      return { key, counter, sum: (used.get(counter) ?? 0) + uses[key] };
    });
    const beyond = sums.find(({ key, sum }) => uses[key] > 0 && sum > Number(budgets[key]));
    if (beyond === undefined) {
      for (const { counter, sum } of sums) used.set(counter, sum);
    } else {
      const shadowed = beyondBudget(candidate.route, beyond.key, Number(budgets[beyond.key]));
      refusals.push({ route: candidate, shadowed });
    }
  }
  return refusals;
}

function beyondBudget(route: Route, key: keyof Uses, limit: number): Shadowed {
  const { origin } = route;
  const message =
    `${describeRoute(route)} gets no traffic: namespace ${origin.object.namespace} may have ${limit} ${NAMES[key]} ` +
    `(controller.budgets.${key}), and older routes use them`;
  return { origin, reason: 'BudgetExceeded', message };
}
