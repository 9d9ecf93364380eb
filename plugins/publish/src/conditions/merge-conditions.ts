import { isDeepStrictEqual } from 'node:util';
import type { DeclaredCondition } from './declared-conditions.ts';

/** A condition of a live object, from any controller. */
export type LiveCondition = Readonly<Record<string, unknown>>;

export function conditionsOf(object: Readonly<Record<string, unknown>>): readonly LiveCondition[] {
  const { conditions } = (object['status'] ?? {}) as { readonly conditions?: unknown };
  return Array.isArray(conditions) ? (conditions as LiveCondition[]) : [];
}

/** A time in the format of Kubernetes. */
export function timestamp(wall: number): string {
  return new Date(wall).toISOString().replace(/\.\d+Z$/, 'Z');
}

/**
 * Returns the conditions to write. Those of this controller keep their place, others stay unchanged.
 * @param written Types that this controller wrote before.
 * @param time Transition time for changed conditions.
 * @returns undefined if nothing changes
 */
export function mergeConditions(
  live: readonly LiveCondition[],
  ours: readonly DeclaredCondition[],
  written: ReadonlySet<string>,
  time: string,
): readonly LiveCondition[] | undefined {
  const wanted = new Map(ours.map((condition) => [condition.type, condition]));
  const there = new Set<unknown>();
  const next = live.flatMap((condition): readonly LiveCondition[] => {
    const type = condition['type'] as string;
    const own = wanted.get(type);
    if (own === undefined) return written.has(type) ? [] : [condition];
    there.add(type);
    return [timed(own, condition, time)];
  });
  const added = ours.filter(({ type }) => !there.has(type)).map((own) => timed(own, undefined, time));
  const all = [...next, ...added];
  return isDeepStrictEqual(all, live) ? undefined : all;
}

/** Adds `lastTransitionTime` to a condition. */
export function timed(
  own: DeclaredCondition,
  before: LiveCondition | undefined,
  time: string,
): DeclaredCondition & { readonly lastTransitionTime: string } {
  const last = before?.['status'] === own.status ? before['lastTransitionTime'] : undefined;
  return { ...own, lastTransitionTime: typeof last === 'string' ? last : time };
}
