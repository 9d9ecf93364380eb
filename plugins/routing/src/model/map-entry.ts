import type { ObjectRef } from '@haptic/core/contract';
import { joined, orBefore } from '@haptic/collections';

/** A map entry and the Kubernetes objects that it comes from. Freeze it, so that the renderer can cache it. */
export interface MapEntry {
  readonly key: string;
  readonly value: string;
  readonly objects: readonly ObjectRef[];
}

/** Joins lists whose keys are digests of their values: of entries with equal keys, the first is kept. */
export function uniqueEntries(lists: readonly (readonly MapEntry[])[]): readonly MapEntry[] {
  const all = joined(lists);
  for (const entry of all) Object.freeze(entry);
  if (all.length <= 1) return orBefore(all);
  const byKey = new Map<string, MapEntry>();
  for (const entry of all) if (!byKey.has(entry.key)) byKey.set(entry.key, entry);
  return [...byKey.values()];
}
