import { BlockList } from 'node:net';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isNetwork, rangesText } from './networks.ts';

function holds(networks: readonly string[], address: string): boolean {
  const hex = rangesText([address]).slice(0, 32);
  return (rangesText(networks).match(/.{64}/g) ?? []).some(
    (range) => range.slice(0, 32) <= hex && hex <= range.slice(32),
  );
}

test.each([
  ['ipv4', 32, (last: number) => `192.0.2.${last}`],
  ['ipv6', 128, (last: number) => `2001:db8::${last.toString(16)}`],
] as const)('ranges of %s hold what a BlockList holds', (family, bits, addressOf) => {
  const address = fc.nat(255).map(addressOf);
  const networks = fc.array(fc.tuple(address, fc.integer({ min: bits - 8, max: bits })), {
    minLength: 1,
    maxLength: 4,
  });
  fc.assert(
    fc.property(networks, networks, address, (included, excluded, client) => {
      const [isIn, isOut] = [included, excluded].map((subnets) => {
        const list = new BlockList();
        for (const [start, length] of subnets) list.addSubnet(start, length, family);
        return list.check(client, family);
      });
      const texts = [...included.map((one) => one.join('/')), ...excluded.map((one) => `!${one.join('/')}`)];
      expect(holds(texts, client)).toBe(isIn && !isOut);
    }),
  );
});

test.each([
  [['::/0'], '192.0.2.1', false],
  [['0.0.0.0/0'], '::1', false],
  [['::ffff:192.0.2.0/120'], '192.0.2.1', true],
  [['!192.0.2.1'], '::1', true],
  [[], '::1', false],
])('%j holds %s: %s', (networks, address, expected) => expect(holds(networks, address)).toBe(expected));

test.each(['', '10.0.0', '10.0.0.0/', '010.0.0.1', '::/129', 'fe80::1%eth0', '!!::1'])(
  '%j is no network',
  (text) => {
    expect(isNetwork(text)).toBe(false);
  },
);
