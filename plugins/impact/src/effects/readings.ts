import { servedRoute, type Route, type Table } from '@haptic/routing';
import { segmentsOf } from '../sample/rules.ts';

/** A route that another one shadows still says what its own application needs. */
const claimsOf = (tables: readonly Table[]): readonly Route[] =>
  tables.flatMap(({ claims }) => claims.map(({ route }) => route));

const mayGuard = ({ security, features, targets }: Route): boolean =>
  security === true || features !== undefined || targets.some((target) => target.features !== undefined);

function keyOf(route: Route): string {
  const targets = route.targets.map(({ features }) => features);
  return JSON.stringify({ ...route, origin: route.origin.object.namespace, targets, age: undefined });
}

const pathOf = (route: Route): string => segmentsOf(route).join('/').toLowerCase();

function mayHide(one: Route, other: Route): boolean {
  return (
    [one, other].some(({ path }) => path.kind === 'regex') ||
    servedRoute(one).host !== servedRoute(other).host ||
    pathOf(one).startsWith(pathOf(other).replace(/\/$/, ''))
  );
}

/** Whether a route comes, goes or changes that may have a guard, or may hide a part of such a route. */
export function touchesGuards(before: readonly Table[], after: readonly Table[]): boolean {
  const [old, next] = [claimsOf(before), claimsOf(after)];
  const [had, has] = [new Set(old.map(keyOf)), new Set(next.map(keyOf))];
  const guarded = [...old, ...next].filter(mayGuard);
  const changed = [
    ...old.filter((one) => !has.has(keyOf(one))),
    ...next.filter((one) => !had.has(keyOf(one))),
  ];
  return changed.some((one) => guarded.some((other) => mayHide(one, other)));
}
