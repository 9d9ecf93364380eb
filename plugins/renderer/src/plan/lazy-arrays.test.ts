import { ChunkedList } from '@haptic/collections';
import { expect, test } from 'vitest';
import { listOf, withLazyArrays } from './lazy-arrays.ts';

test('a lazy array is an ordinary member, and a changed copy of its owner has no stale chunks', () => {
  const owner = withLazyArrays({}, { items: new ChunkedList([[1], [2]]) });
  expect(structuredClone(owner)).toEqual({ items: [1, 2] });
  expect(owner.items).toBe(owner.items);
  expect(listOf(owner, 'items').chunks).toEqual([[1], [2]]);
  expect(listOf({ ...owner, items: [3] }, 'items').chunks).toEqual([[3]]);
});
