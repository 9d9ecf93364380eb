import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Splice } from '../arrays.ts';
import { arrayOf, ChunkedList, concatenated } from './chunked-list.ts';
import { spliced, splices } from './splices.ts';

let last = 0;
const fresh = (length: number): number[] => Array.from({ length }, () => ++last);
const size = fc.oneof(fc.nat(2), fc.nat(300));

/** @param sizes How many items each splice skips, removes and adds. */
function editsOf(
  array: readonly number[],
  sizes: readonly (readonly [number, number, number])[],
): Splice<number>[] {
  let end = 0;
  return sizes.map(([skipped, removed, added]) => {
    const at = Math.min(end + skipped, array.length);
    end = at + removed;
    return { at, removed: array.slice(at, end), added: fresh(added) };
  });
}

test('behaves like an array after any edits, and leaves earlier versions unchanged', () => {
  const round = fc.array(fc.tuple(size, size, size), { maxLength: 4 });
  fc.assert(
    fc.property(fc.array(size), fc.array(round), size, size, (parts, rounds, from, count) => {
      const arrays = parts.map(fresh);
      let array: readonly number[] = arrays.flat();
      let list = ChunkedList.of(concatenated(arrays));
      for (const sizes of rounds) {
        const edits = editsOf(array, sizes);
        const [nextArray, next] = [spliced(array, edits), list.spliced(edits)];
        expect(list.chunks.flat().join()).toBe(array.join());
        expect(JSON.stringify(splices(list, next))).toBe(JSON.stringify(splices(array, nextArray)));
        [array, list] = [nextArray, next];
        expect(arrayOf(list).join()).toBe(array.join());
        expect(list.slice(from, from + count).join()).toBe(array.slice(from, from + count).join());
        expect([list.length, list.at(from)]).toEqual([array.length, array[from]]);
        expect(list.indexOf(array[count]!, from)).toBe(array.indexOf(array[count]!, from));
      }
    }),
  );
});

test('a removal copies few chunks, and many leave no tiny ones', () => {
  let list = ChunkedList.of<number>([]).spliced([{ at: 0, removed: [], added: fresh(2_000) }]);
  while (list.length > 200) {
    const [at, before] = [100_003 % list.length, list.chunks];
    list = list.spliced([{ at, removed: list.slice(at, at + 1), added: [] }]);
    expect(list.chunks.filter((chunk) => !before.includes(chunk)).length).toBeLessThanOrEqual(2);
  }
  expect(list.chunks.length).toBeLessThanOrEqual(3);
});

test('finds the place of an item in a sorted list, also between empty chunks', () => {
  fc.assert(
    fc.property(fc.array(fc.nat(3)), fc.nat(12), (sizes, skipped) => {
      const wanted = last + 1 + skipped;
      const list = new ChunkedList(sizes.map(fresh));
      expect(list.partitionPoint((item) => item < wanted)).toBe(Math.min(skipped, list.length));
    }),
  );
});
