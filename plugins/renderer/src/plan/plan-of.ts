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
import { ChunkedList } from '@haptic/collections';
import { withLazyArrays } from './lazy-arrays.ts';

const records = new WeakMap<object, object>();

function builtOnUse(name: LargeRecord): PropertyDescriptor {
  return {
    enumerable: true,
    get(this: RenderPlan) {
      const rows = rowsOf(this, name);
      if (!records.has(rows)) records.set(rows, frozenRecord<object>(rows));
      return records.get(rows);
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
