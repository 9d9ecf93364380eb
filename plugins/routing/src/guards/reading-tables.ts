import { NONE, perObject } from '@haptic/collections';
import type { MapEntry } from '../model/map-entry.ts';
import type { PreparedRoute } from '../match/prepared-route.ts';
import { compileTable, objectsOf, type Table } from '../match/table.ts';
import { modeOf } from './ambiguous-paths.ts';
import { servicesOf } from './rewrites.ts';
import { isGuarded, namespaceOf, routeGuards } from './route-guards.ts';

/**
 * The entries in which readings.lua looks up the readings of a path. The table `!TABLE` has the routes of `TABLE` with their guards as values.
 * `!TABLE@NAMESPACE?` names the table with the routes of that namespace alone, and says whether any of them has a guard.
 */
export const readingEntries = perObject((table: Table): Pick<Table, 'paths' | 'lists'> => {
  const whole = withGuardsAsValues(`!${table.name}`, table.routes);
  const byNamespace = Map.groupBy(table.claims, namespaceOf);
  const parts = [whole];
  const names: MapEntry[] = [];
  for (const [namespace, claims] of byNamespace) {
    const name = `${whole.name}@${namespace}`;
    // A route that another namespace shadows still says what its own application needs.
    const own = byNamespace.size === 1 ? whole : withGuardsAsValues(name, compileTable(name, claims).routes);
    if (own !== whole) parts.push(own);
    const value = `${own.name}|${claims.some(isGuarded) ? 'guarded' : ''}`;
    names.push(Object.freeze({ key: `${name}?`, value, objects: objectsOf(claims) }));
  }
  return {
    paths: parts.flatMap(({ paths }) => paths).concat(names),
    lists: parts.flatMap(({ lists }) => lists),
  };
});

function withGuardsAsValues(name: string, routes: readonly PreparedRoute[]): Table {
  return compileTable(name, routes.map(describingGuards));
}

/** `namespace|route id|mode|guards of all targets|guards of any target|Services|route value` */
const describingGuards = perObject((prepared: PreparedRoute): PreparedRoute => {
  const { has, needs } = routeGuards(prepared);
  // A rewrite that leads here runs the guards of this value, so all targets must have the same ones.
  const first = prepared.weights[1]?.value ?? prepared.tagged;
  const guarding =
    needs.length > 0 ? [servicesOf(prepared), has.length === needs.length ? first : ''] : ['', ''];
  const value = [namespaceOf(prepared), prepared.id, modeOf(prepared), has, needs, ...guarding].join('|');
  return { ...prepared, value, tagged: value, weights: NONE, redirects: NONE };
});
