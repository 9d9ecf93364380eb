import { PLAN_ROWS, rowsOf, type LargeRecord, type PlanRows, type RenderPlan } from '@haptic/core/contract';
import { frozenRecord } from '@haptic/core/tools';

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

/** Builds a plan whose large records, such as `backends`, are created lazily. */
export function planOf(fields: Omit<RenderPlan, LargeRecord>, rows: PlanRows): RenderPlan {
  return Object.freeze(
    Object.defineProperties(fields, { ...LARGE_RECORDS, [PLAN_ROWS]: { value: rows } }),
  ) as RenderPlan;
}
