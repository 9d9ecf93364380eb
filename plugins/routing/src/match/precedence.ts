import { compareText } from '@haptic/collections';
import type { ObjectRef } from '@haptic/core/contract';
import type { PreparedRoute } from './prepared-route.ts';

/** Orders routes by age, oldest first, then by namespace, name and kind of the object, then by position in the object. */
export function compareAge(a: PreparedRoute, b: PreparedRoute): number {
  const left = a.route.origin;
  const right = b.route.origin;
  return (
    compareNumbers(a.route.age ?? Infinity, b.route.age ?? Infinity) ||
    compareText(left.sortsAs ?? left.object.namespace, right.sortsAs ?? right.object.namespace) ||
    compareObjects(left.object, 0, right.object, 0) ||
    left.rule - right.rule ||
    left.index - right.index
  );
}

/** Orders objects by age, oldest first, then by namespace, name and kind. */
export function compareObjects(
  a: ObjectRef,
  ageOfA: number | undefined,
  b: ObjectRef,
  ageOfB: number | undefined,
): number {
  return (
    compareNumbers(ageOfA ?? Infinity, ageOfB ?? Infinity) ||
    compareText(a.namespace, b.namespace) ||
    compareText(a.name, b.name) ||
    compareText(a.kind, b.kind)
  );
}

/** Orders routes of one path: with a method first, then more headers, more query parameters, and age. */
export function compareConditions(a: PreparedRoute, b: PreparedRoute): number {
  return (
    b.counts.method - a.counts.method ||
    b.counts.header - a.counts.header ||
    b.counts.query - a.counts.query ||
    compareAge(a, b)
  );
}

/** Orders regular expressions of one host: the longest first. */
export function compareRegexes(a: PreparedRoute, b: PreparedRoute): number {
  return Number(isLate(a)) - Number(isLate(b)) || lengthOf(b) - lengthOf(a) || compareConditions(a, b);
}

export const isLate = ({ route }: PreparedRoute): boolean => route.path.followsPrefixes === true;

function lengthOf({ route, pathKey }: PreparedRoute): number {
  return route.path.writtenLength ?? pathKey.length;
}

// Not `a - b`: routes without a creation time have the age Infinity, and Infinity - Infinity is NaN.
function compareNumbers(a: number, b: number): number {
  return a === b ? 0 : a < b ? -1 : 1;
}
