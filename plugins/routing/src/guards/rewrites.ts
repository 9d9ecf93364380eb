import { perObject } from '@haptic/collections';
import { encodeText } from '../model/condition.ts';
import type { Features, Text } from '../features/model.ts';
import type { MapEntry } from '../model/map-entry.ts';
import { canonicalPath } from '../model/path.ts';
import type { PreparedRoute } from '../match/prepared-route.ts';
import type { Table } from '../match/table.ts';
import { distinctGuarded, lacksGuardOf, namespaceOf, routeGuards } from './route-guards.ts';

/** Stands for all Services, and for a rewrite that meets every guard of its new path. */
const ANY = '*';
const MOST_NAMED = 4;
const MOST_STARTS = 16;
const LONGEST_START = 200;

/** The Services of a route as `namespace_name`, which is how the names of their backends begin. */
export function servicesOf({ route }: PreparedRoute): readonly string[] {
  const names = route.targets.flatMap(({ to }) =>
    to.kind === 'backend' ? `${to.backend.namespace}_${to.backend.service}` : [],
  );
  // A closed route does not tell its Services.
  return names.length === 0 || new Set(names).size > MOST_NAMED ? [ANY] : [...new Set(names)];
}

/**
 * The entries of `rewrites.map` for the routes of one table whose rewrites may lead to a guarded route of another table, or of the same.
 * The value lists the literal starts of the new paths: the author has chosen these, so a guard on them does not apply.
 */
export const enteringRewrites = perObject((from: Table) =>
  perObject((into: Table): readonly MapEntry[] =>
    rewritingRoutes(from).flatMap(({ prepared, starts }) => {
      const services = starts.includes(ANY) ? undefined : servicesOf(prepared);
      const enters = (other: PreparedRoute): boolean =>
        lacksGuardOf(prepared, other) && (services === undefined || overlap(services, servicesOf(other)));
      const hasRules = hasEnforcedRules(prepared) || (services === undefined && hasDenyingRules(prepared));
      if (!hasRules && !guardedRoutes(into).get(namespaceOf(prepared))?.some(enters)) return [];
      const literal = starts.filter((start) => start !== ANY).slice(0, MOST_STARTS);
      const value = [...(services === undefined ? [ANY] : []), ...literal.map(encodeText)].join(',');
      return Object.freeze({ key: prepared.id, value, objects: prepared.objects });
    }),
  ),
);

function hasEnforcedRules({ features }: PreparedRoute): boolean {
  return features!.compiled.some((one) =>
    one?.enforced.some((scope) => scope.protects && scope.features.rules),
  );
}

function hasDenyingRules(prepared: PreparedRoute): boolean {
  return routeGuards(prepared).needs.some((key) => key.startsWith('rules:'));
}

function overlap(some: readonly string[], others: readonly string[]): boolean {
  return some.some((name) => name === ANY || others.includes(name) || others.includes(ANY));
}

const rewritingRoutes = perObject(({ routes }: Table) =>
  routes.flatMap((prepared) => {
    const starts = (prepared.features?.compiled ?? []).flatMap((one) => (one ? startsOf(one.features) : []));
    return starts.length === 0 ? [] : { prepared, starts: [...new Set(starts)] };
  }),
);

const guardedRoutes = perObject(({ claims }: Table) =>
  Map.groupBy(distinctGuarded(claims, servicesOf), namespaceOf),
);

function startsOf({ rules = [], rewrites = [] }: Features): readonly string[] {
  const ofRules = rules.flatMap(({ action }) =>
    action.kind !== 'rewrite' ? [] : action.break ? literalStart(action.path) : ANY,
  );
  return [...ofRules, ...rewrites.map(({ path }) => literalStart(path))];
}

function literalStart(path: Text): string {
  const start = typeof path === 'string' ? path : path[0];
  const text = typeof start === 'string' ? start.split('?')[0]! : '';
  return canonicalPath(`/${text}`).slice(0, LONGEST_START);
}
