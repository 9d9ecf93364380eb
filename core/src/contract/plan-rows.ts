import type { Backend, RenderPlan } from './render-plan.ts';

/** The records of a plan that grow with the number of routes. */
export type LargeRecord = 'backends' | 'certificates' | 'caFiles';

/** Those records as lists, sorted by name. Unchanged rows of successive plans are identical objects. */
export type PlanRows = {
  readonly [K in LargeRecord]: readonly (readonly [name: string, value: RenderPlan[K][string]])[];
};

/** Key of the rows in a plan that builds its records on first use. Not enumerable, so a changed copy does not inherit them. */
export const PLAN_ROWS: unique symbol = Symbol('rows');

type WithRows = RenderPlan & { readonly [PLAN_ROWS]?: PlanRows };

/** The members of a large record, without the cost of building it. */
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
