import type { Backend, RenderPlan } from './render-plan.ts';

/** The fields of `RenderPlan` that grow with the number of routes. */
export type LargeRecord = 'backends' | 'certificates' | 'caFiles';

/** The large records of a plan as lists, sorted by name. Successive plans share the objects of unchanged rows. */
export type PlanRows = {
  readonly [K in LargeRecord]: readonly (readonly [name: string, value: RenderPlan[K][string]])[];
};

/**
 * The property of a render plan that holds its backends and TLS files as sorted lists. It is not enumerable, so a copy such as `{
 * ...plan, backends }` does not inherit outdated lists.
 */
export const PLAN_ROWS: unique symbol = Symbol('rows');

type WithRows = RenderPlan & { readonly [PLAN_ROWS]?: PlanRows };

/** The entries of a plan's `backends`, `certificates` etc. as a list, without building the lazy record. */
export function rowsOf<K extends LargeRecord>(plan: WithRows, record: K): PlanRows[K] {
  const rows: unknown =
    plan[PLAN_ROWS]?.[record] ?? Object.entries(plan[record]).sort(([a], [b]) => (a < b ? -1 : 1));
  return rows as PlanRows[K];
}

/** One member of `plan.backends`, without the cost of building that record. */
export function backendOf(plan: WithRows, name: string): Backend | undefined {
  const rows = plan[PLAN_ROWS]?.backends;
  if (rows === undefined) return Object.hasOwn(plan.backends, name) ? plan.backends[name] : undefined;
  for (let low = 0, high = rows.length; low < high;) {
    const middle = (low + high) >>> 1;
    const [found, backend] = rows[middle]!;
    if (found === name) return backend;
    if (found < name) low = middle + 1;
    else high = middle;
  }
  return undefined;
}
