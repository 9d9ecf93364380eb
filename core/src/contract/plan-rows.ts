import { partitionPoint, type Chunks } from '@haptic/collections';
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

export type { Chunks };

/** A non-enumerable property of an object whose long arrays are built on first use. It holds their `Chunks`, by field name. */
export const CHUNKED_LISTS: unique symbol = Symbol('chunked lists');

/** Reads a long array, such as `plan.sections` or a map's `entries`, as `Chunks`. This avoids joining them into one array. */
export function chunksOf<K extends string, O extends Readonly<Record<K, readonly unknown[]>>>(
  owner: O & { readonly [CHUNKED_LISTS]?: Partial<Record<string, { readonly chunks: Chunks<never> }>> },
  field: K,
): Chunks<O[K][number]> {
  return owner[CHUNKED_LISTS]?.[field]?.chunks ?? [owner[field]];
}

/** The entries of a plan's `backends`, `certificates` or `caFiles` as `Chunks`, sorted by name. This avoids joining them. */
export function rowChunksOf<K extends LargeRecord>(plan: WithRows, record: K): Chunks<PlanRows[K][number]> {
  return plan[PLAN_ROWS] ? chunksOf(plan[PLAN_ROWS], record) : [rowsOf(plan, record)];
}

/** One member of `plan.backends`, without the cost of building that record. */
export function backendOf(plan: WithRows, name: string): Backend | undefined {
  if (!plan[PLAN_ROWS]) return Object.hasOwn(plan.backends, name) ? plan.backends[name] : undefined;
  const chunks = rowChunksOf(plan, 'backends');
  const rows = chunks[partitionPoint(chunks, (chunk) => (chunk.at(-1)?.[0] ?? '') < name)] ?? [];
  const row = rows[partitionPoint(rows, ([key]) => key < name)];
  return row?.[0] === name ? row[1] : undefined;
}
