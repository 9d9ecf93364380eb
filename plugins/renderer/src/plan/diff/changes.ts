import type { Changes } from '@haptic/collections';

export type Change = 'added' | 'changed' | 'removed';

/** Reports each difference between two lists that are sorted by key. */
export function compareSorted<T>(
  { added: next, removed: before }: Changes<T>,
  keyOf: (item: T) => string,
  same: (a: T, b: T) => boolean,
  report: (next: T | undefined, before: T | undefined) => void,
): void {
  let at = 0;
  for (const item of next) {
    const key = keyOf(item);
    while (at < before.length && keyOf(before[at]!) < key) report(undefined, before[at++]);
    const old = at < before.length && keyOf(before[at]!) === key ? before[at++] : undefined;
    if (old === undefined || !same(item, old)) report(item, old);
  }
  while (at < before.length) report(undefined, before[at++]);
}

/** The kind of a change; `undefined` stands for a missing value. */
export function changeOf(next: unknown, before: unknown): Change {
  if (before === undefined) return 'added';
  return next === undefined ? 'removed' : 'changed';
}
