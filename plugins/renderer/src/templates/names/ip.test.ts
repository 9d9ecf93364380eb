import { isIP } from 'node:net';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isIp, isWithin, readPrefix } from './ip.ts';

test('a text is an address exactly if Node.js says so', () => {
  const piece = fc.constantFrom(
    '0',
    '1',
    'ff',
    '01',
    '255',
    '256',
    '12345',
    ':',
    ':',
    '::',
    '.',
    '1.2.3.4',
    '0x1',
  );
  const text = fc.oneof(
    fc.ipV4Extended(),
    fc.ipV6(),
    fc.array(piece).map((pieces) => pieces.join('')),
  );
  fc.assert(
    fc.property(text, (one) => {
      expect([isIp(one), readPrefix(one)?.family ?? 0]).toEqual([isIP(one) !== 0, isIP(one)]);
    }),
    { numRuns: 2000 },
  );
});

test.each(['fe80::1%eth0', '::1]', '1.2.3.4\n', '1.2.3.4/08', '1.2.3.4/', '::/1/2'])(
  '%j is no prefix',
  (text) => {
    expect(readPrefix(text)).toBeUndefined();
  },
);

test.each([
  ['::1.2.3.4', '::102:304', true],
  ['::1.2.3.4', '::ffff:0:0/96', false],
  ['::ffff:1.2.3.4', '1.2.3.4', false],
  ['10.0.0.129', '10.0.0.128/25', true],
  ['10.0.0.0/7', '10.0.0.0/8', false],
  ['9.9.9.9', '0.0.0.0/0', true],
])('%s in %s: %s', (inner, outer, wanted) => {
  expect(isWithin(readPrefix(inner)!, readPrefix(outer)!)).toBe(wanted);
});
