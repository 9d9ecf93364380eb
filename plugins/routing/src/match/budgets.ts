import type { JsonObject } from '@haptic/core/contract';
import type { Input, List } from '@haptic/collections';
import { credentialEntries, programEntries } from '../features/route-entries.ts';
import { distinctGuarded, isGuarded, lacksGuardOf } from '../guards/route-guards.ts';
import { standIn } from '../guards/stand-ins.ts';
import { compareAge } from './precedence.ts';
import { ruleOf, type PreparedRoute } from './prepared-route.ts';
import { dropped, type Shadowed } from './shadow.ts';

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

/** Guarded routes beyond the budget that keep their places, for one namespace. Without a bound, these would undo the budget. */
const MOST_STAND_INS = 1000;

interface Refusal {
  readonly route: PreparedRoute;
  readonly shadowed: Shadowed;
  readonly standIn?: PreparedRoute | undefined;
}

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

/** The routes that fit into the budgets of their namespaces, oldest first; the others are reported, and guarded ones answer 503. */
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
    routes: routes.map((route) =>
      budgets.ask(hasLimits) && refused.has(route) ? refused.get(route)[0]!.standIn : route,
    ),
    shadowed: refusals.map(({ shadowed }) => shadowed),
  };
}

function hasLimits(budgets: JsonObject): boolean {
  return KEYS.some((key) => budgets[key] !== undefined);
}

function refusalsOf(routes: readonly PreparedRoute[], budgets: JsonObject): readonly Refusal[] {
  const limited = KEYS.filter((key) => budgets[key] !== undefined);
  const used = new Map<string, number>();
  const served: PreparedRoute[] = [];
  const beyondBudget = new Map<PreparedRoute, string>();
  for (const candidate of routes.toSorted(compareAge)) {
    const uses = usesOf(candidate);
    const sums = limited.map((key) => {
      const counter = counterOf(key, candidate);
      return { key, counter, sum: (used.get(counter) ?? 0) + uses[key] };
    });
    const beyond = sums.find(({ key, sum }) => uses[key] > 0 && sum > Number(budgets[key]));
    if (beyond === undefined) {
      for (const { counter, sum } of sums) used.set(counter, sum);
      served.push(candidate);
    } else {
      const { namespace } = candidate.route.origin.object;
      const limit = `${Number(budgets[beyond.key])} ${NAMES[beyond.key]} (controller.budgets.${beyond.key})`;
      beyondBudget.set(candidate, `namespace ${namespace} may have ${limit}, and older routes use them`);
    }
  }
  const guarded = [...beyondBudget.keys()].filter(isGuarded);
  const placed = new Set(guarded.splice(0, MOST_STAND_INS));
  const why = `its namespace has more than ${MOST_STAND_INS} guarded routes beyond controller.budgets, whose requests could reach it`;
  return [
    ...Array.from(beyondBudget, ([route, reason]) => refusal(route, reason, placed.has(route))),
    ...lackingGuards(served, guarded).map((route) => refusal(route, why, true)),
  ];
}

function lackingGuards(
  routes: readonly PreparedRoute[],
  others: readonly PreparedRoute[],
): readonly PreparedRoute[] {
  const distinct = distinctGuarded(others);
  return routes.filter((route) => distinct.some((other) => lacksGuardOf(route, other)));
}

function refusal(route: PreparedRoute, why: string, isClosed: boolean): Refusal {
  const shadowed = dropped(route.route, 'BudgetExceeded', why, isClosed);
  return { route, shadowed, standIn: isClosed ? standIn(route) : undefined };
}
