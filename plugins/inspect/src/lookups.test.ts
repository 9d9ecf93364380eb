import type { MapFile } from '@haptic/core/contract';
import type { Table } from '@haptic/routing';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { lookUp, tablesByHost } from './lookups.ts';

const text = fc.string({ unit: fc.constantFrom('a', 'b', '/'), maxLength: 6 });
/** More than are searched for, so that the index answers the later ones. */
const keys = fc.array(text, { minLength: 80, maxLength: 120 });

test('a lookup finds the first entry with the key, or with its longest prefix', () => {
  fc.assert(
    fc.property(fc.array(text, { maxLength: 40, size: 'max' }), keys, fc.boolean(), (own, asked, isBeg) => {
      const map = { match: isBeg ? 'beg' : 'str', entries: own.map((key, at) => [key, `${at}`]) };
      for (const key of asked) {
        const [best] = own
          .filter((one) => (isBeg ? key.startsWith(one) : key === one))
          .sort((a, b) => b.length - a.length);
        const at = own.indexOf(best!);
        expect(lookUp(map as unknown as MapFile, key)).toEqual(
          at < 0 ? undefined : { key: best, value: `${at}`, line: at + 1 },
        );
      }
    }),
  );
});

test('the tables of a host are the same before and after the index is built', () => {
  const names = ['i80/a.test', 'i80/*.test', 'g1/a.test^*.test', 'i80/aa.test', 'i80/*'];
  const find = tablesByHost(names.map((name) => ({ name }) as Table));
  for (let round = 0; round < 50; round++) {
    expect(find(`other-${round}`)).toEqual([]);
    expect(['a.test', '*.test', '*'].map((host) => find(host).map(({ name }) => name))).toEqual([
      ['i80/a.test', 'g1/a.test^*.test'],
      ['i80/*.test'],
      ['i80/*'],
    ]);
  }
});
