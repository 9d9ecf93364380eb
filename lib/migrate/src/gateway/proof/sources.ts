import { createHash } from 'node:crypto';
import type { Contents } from '@haptic/core/contract';
import type { Route, Sources } from '@haptic/routing';

// The comparison fetches no list, and has no database of the operator. Each country and each URL has one address of the reserved 240.0.0.0/4.

const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';
const CODES = Array.from(LETTERS, (first) => Array.from(LETTERS, (second) => first + second)).flat();
/** Enough for the number of a code. */
const BITS = 10;
const FIRST_ADDRESS = 0xf000_0000;

const dotted = (address: number): string => [24, 16, 8, 0].map((by) => (address >>> by) & 255).join('.');
const addressOfUrl = (url: string): string =>
  dotted(0xf100_0000 + createHash('sha256').update(url).digest().readUIntBE(0, 3));

export interface Client {
  readonly from: string;
  readonly remark: string;
}

/** A client of the networks, and one of each country, URL and ConfigMap. */
export function clientsIn({
  networks = [],
  countries = [],
  urls = [],
  configMaps = [],
}: Sources = {}): Client[] {
  const first = (all: readonly string[], name?: string): Client[] =>
    all.slice(0, 1).map((network) => {
      const from = network.split('/')[0]!;
      return { from, remark: `from ${name ?? from}` };
    });
  return [
    ...first(networks),
    ...countries.map((code) => ({
      from: dotted(FIRST_ADDRESS + CODES.indexOf(code)),
      remark: `from ${code}`,
    })),
    ...urls.map((url, index) => ({ from: addressOfUrl(url), remark: `from the list at URL ${index + 1}` })),
    ...configMaps.flatMap((list) => first(list.networks(), `ConfigMap ${list.name}`)),
  ];
}

/** The lists at the URLs of these routes, by the keys under which a render asks for them. */
export function listsFor(routes: readonly Route[]): Contents {
  const urls = routes.flatMap(({ features }) =>
    [features?.allowSources, features?.denySources].flatMap((sources) => sources?.urls ?? []),
  );
  return new Map(urls.map((url) => [`${new URL(url).href}#networks`, addressOfUrl(url)]));
}

const text = (value: string): Buffer => Buffer.from([0x40 | value.length, ...Buffer.from(value)]);
const number = (value: number): Buffer => Buffer.from([0xa2, value >> 8, value & 255]);
const map = (members: Record<string, Buffer>): Buffer =>
  Buffer.concat([
    Buffer.from([0xe0 | Object.keys(members).length]),
    ...Object.entries(members).flatMap(([name, value]) => [text(name), value]),
  ]);

/** A file by the "MaxMind DB File Format Specification": a chain of nodes to the first address, and below it a whole tree. */
export function countryDatabase(): Buffer {
  const records = CODES.map((code) => map({ country_code: text(code) }));
  const [chain, inner] = [32 - BITS, 2 ** BITS - 1];
  const nothing = chain + inner;
  const below = (place: number): number => {
    if (place < inner) return chain + place;
    return place - inner < records.length ? nothing + 16 + (place - inner) * records[0]!.length : nothing;
  };
  const children = [
    ...Array.from({ length: chain }, (_, depth) =>
      (FIRST_ADDRESS >>> (31 - depth)) & 1 ? [nothing, depth + 1] : [depth + 1, nothing],
    ),
    ...Array.from({ length: inner }, (_, place) => [below(2 * place + 1), below(2 * place + 2)]),
  ];
  const tree = Buffer.from(
    children.flat().flatMap((child) => [child >> 16, (child >> 8) & 255, child & 255]),
  );
  const metadata = map({ node_count: number(nothing), record_size: number(24), ip_version: number(4) });
  return Buffer.concat([
    tree,
    Buffer.alloc(16),
    ...records,
    Buffer.from('\xab\xcd\xefMaxMind.com', 'latin1'),
    metadata,
  ]);
}
