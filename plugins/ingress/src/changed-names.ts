import type { WatchView } from '@haptic/core/contract';

/** The names of the objects that differ between two states of some watches. Undefined: all may differ. */
export function changedNames(
  now: readonly (WatchView | undefined)[],
  before: readonly (WatchView | undefined)[],
): ReadonlySet<string> | undefined {
  const names = new Set<string>();
  for (const [index, watch] of now.entries()) {
    const former = before[index];
    const changed = watch === former ? [] : former && watch?.changedSince?.(former);
    if (changed === undefined) return undefined;
    for (const { metadata } of changed) names.add(metadata.name);
  }
  return names;
}
