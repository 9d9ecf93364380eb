import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { rechunk, type Chunk } from './rechunk.ts';
import { changesIn, spliced, splices } from './splices.ts';
import { SortedTable } from './sorted-table.ts';

const item = fc.nat(30).map(String);
const edit = fc.tuple(fc.nat(40), fc.nat(4), fc.array(item, { maxLength: 6 }));
const chunking = {
  ends: (text: string) => Number(text) % 5 === 0,
  build: (all: readonly string[]) => all.join(),
};
const cut = (list: readonly string[]) => rechunk([], splices([], list), list, chunking);

it('splices, tables and chunks follow any sequence of lists', () => {
  fc.assert(
    fc.property(fc.array(fc.array(edit, { maxLength: 4 }), { minLength: 10 }), (steps) => {
      let list: readonly string[] = [];
      let table = new SortedTable<string>(String);
      let chunks: readonly Chunk<string>[] = [];
      for (const step of steps) {
        const next = step.reduce((all, [at, count, added]) => all.toSpliced(at, count, ...added), list);
        const edits = splices(list, next);
        expect(spliced(list, edits)).toEqual(next);
        table = table.with(changesIn(edits));
        expect(table.items).toEqual([...new Set(next)].sort());
        expect(table.hasRepeats).toBe(table.items.length < next.length);
        chunks = rechunk(chunks, edits, next, chunking);
        expect(chunks).toEqual(cut(next));
        expect(chunks.map(({ value }) => value).join()).toBe(next.join());
        list = next;
      }
    }),
  );
});

it('distant changes cost nothing between them', () => {
  const list = Array.from({ length: 1_000 }, (_, index) => `${index}`);
  const next = list.toSpliced(902, 1).toSpliced(2, 0, 'new');
  const edits = splices(list, next);
  expect(changesIn(edits)).toEqual({ removed: ['902'], added: ['new'] });
  const known = cut(list);
  expect(rechunk(known, edits, next, chunking).filter((chunk) => !known.includes(chunk))).toHaveLength(2);
});
