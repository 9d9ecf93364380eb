import type { Meter } from '@haptic/core/contract';
import type { BucketTable } from './bucket-table.ts';
import { SHARED_CHECKS } from './definitions.ts';
import { admits, type Levels, type Question } from './question.ts';
import type { Store } from './store.ts';

interface Places {
  readonly table: BucketTable;
  readonly store: Store | undefined;
  readonly meter: Meter;
}

/** Counts a request in all its buckets, or in none if one is full. */
export async function count({ group, buckets }: Question, { table, store, meter }: Places): Promise<Levels> {
  const shared = buckets.filter(({ isShared }) => isShared);
  if (shared.length === 0 || !store?.isUp) {
    if (shared.length > 0) meter.count(SHARED_CHECKS, { counted: 'pod' });
    return table.take(group, buckets);
  }
  const own = buckets.filter(({ isShared }) => !isShared);
  const ofOwn = table.take(group, own);
  const merged = (ofShared: Levels): Levels =>
    buckets.map((one) => (one.isShared ? (ofShared[shared.indexOf(one)] ?? 0) : ofOwn[own.indexOf(one)]!));
  if (!admits(own, ofOwn)) return merged([]);
  const stored = await store.take(group, shared);
  meter.count(SHARED_CHECKS, { counted: stored ? 'store' : 'pod' });
  const ofShared = stored ?? table.take(group, shared);
  const passes = admits(shared, ofShared);
  if (!passes) table.add(group, own, -1);
  // The pod goes on from the store's last word when the store fails.
  if (stored) table.set(group, shared, passes ? stored.map((level) => level + 1) : stored);
  return merged(ofShared);
}
