import type { ObjectRef } from '@haptic/core/contract';
import { NONE } from './incremental/index.ts';

/** An entry of a map, and the objects that it comes from. The renderer does not read a frozen entry again. */
export interface MapEntry {
  readonly key: string;
  readonly value: string;
  readonly objects: readonly ObjectRef[];
}

/** Joins lists whose keys are digests of their values: of entries with equal keys, the first is kept. */
export function uniqueEntries(lists: readonly (readonly MapEntry[])[]): readonly MapEntry[] {
  if (lists.every(({ length }) => length === 0)) return NONE;
  const byKey = new Map<string, MapEntry>();
  for (const list of lists) {
    for (const entry of list) if (!byKey.has(entry.key)) byKey.set(entry.key, Object.freeze(entry));
  }
  return [...byKey.values()];
}
