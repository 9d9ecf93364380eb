import type { RouteWarning } from '@haptic/routing';
import { ageOf, Fault, namespaceOf } from '../api/common.ts';
import type { Stream } from './stream-rule.ts';
import { warningsOf } from './translate.ts';

/** Keeps each namespace's oldest TCP, TLS and UDP routes up to the limit. HTTP routes are counted separately. */
export function withinBudget(
  all: readonly Stream[],
  limit: number,
): { readonly streams: readonly Stream[]; readonly warnings: readonly RouteWarning[] } {
  if (all.length <= limit) return { streams: all, warnings: [] };
  const byNamespace = Map.groupBy(
    all.toSorted((a, b) => ageOf(a.object) - ageOf(b.object)),
    ({ object }) => namespaceOf(object),
  );
  const beyond = new Set(byNamespace.values().flatMap((streams) => streams.slice(limit)));
  const fault = new Fault(
    'BudgetExceeded',
    `the namespace may have ${limit} routes for connections (controller.budgets.routes), and older ones use them`,
  );
  return {
    streams: all.filter((stream) => !beyond.has(stream)),
    warnings: [...new Set(Array.from(beyond, ({ object }) => object))].flatMap((object) =>
      warningsOf(object, [fault]),
    ),
  };
}
