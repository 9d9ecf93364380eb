import { ChunkedList, perObject } from '@haptic/collections';
import {
  PLAN_ROWS,
  rowChunksOf,
  rowsOf,
  type LargeRecord,
  type PlanRows,
  type RenderPlan,
  type Section,
} from '@haptic/core/contract';
import { frozenRecord } from '@haptic/core/tools';
import { withLazyArrays } from './lazy-arrays.ts';

const recordOf = perObject((rows: readonly (readonly [string, object])[]) => frozenRecord<object>(rows));

function builtOnUse(name: LargeRecord): PropertyDescriptor {
  return {
    enumerable: true,
    get(this: RenderPlan) {
      return recordOf(rowsOf(this, name));
    },
  };
}

const LARGE_RECORDS: Record<LargeRecord, PropertyDescriptor> = {
  backends: builtOnUse('backends'),
  certificates: builtOnUse('certificates'),
  caFiles: builtOnUse('caFiles'),
};

type RowLists = { readonly [K in LargeRecord]: ChunkedList<PlanRows[K][number]> };

/** Builds a plan whose sections and large records, such as `backends`, are created lazily. */
export function planOf(
  fields: Omit<RenderPlan, LargeRecord | 'sections'>,
  { sections, ...rows }: RowLists & { readonly sections: ChunkedList<Section> },
): RenderPlan {
  // Split `fields` to keep the order of keys in the JSON of a plan: the ids, then `sections`, then the rest.
  const { schema, id, releaseId, textId, ...rest } = fields;
  const plan = Object.assign(withLazyArrays({ schema, id, releaseId, textId }, { sections }), rest);
  return Object.freeze(
    Object.defineProperties(plan, { ...LARGE_RECORDS, [PLAN_ROWS]: { value: withLazyArrays({}, rows) } }),
  ) as RenderPlan;
}

export function rowListOf<K extends LargeRecord>(
  plan: RenderPlan,
  record: K,
): ChunkedList<PlanRows[K][number]> {
  return new ChunkedList(rowChunksOf(plan, record));
}
