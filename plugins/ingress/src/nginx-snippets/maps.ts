import type { Test, Text } from '@haptic/routing';
import { escapeRegex } from '../annotations/value.ts';
import { Untranslatable } from './needs.ts';
import { parseNetwork } from './networks.ts';
import type { Directive } from './parse.ts';

// The blocks `map` and `geo`, which stand in the http-snippet of an installation. Snippets read their variables.

/** The blocks by the names of their variables, without the dollar sign. */
export type Maps = ReadonlyMap<string, Directive>;

/** The value of a variable: that of the last case which holds, else the fallback. */
export interface Cases {
  readonly fallback: Text;
  readonly cases: readonly { readonly when: readonly Test[]; readonly value: Text }[];
}

type ReadText = (written: string) => Text;

/** Several patterns share one rule up to this length. */
const LONGEST_REGEX = 1000;

export const isMap = ({ name, block }: Directive): boolean =>
  (name === 'map' || name === 'geo') && block !== undefined;

export function mapsOf(directives: readonly Directive[]): Maps {
  return new Map(directives.filter(isMap).map((one) => [one.args.at(-1)?.slice(1) ?? '', one]));
}

/** @throws Untranslatable */
export function casesOf({ name, args, block = [] }: Directive, text: ReadText): Cases {
  const refuse = (need: string): never => {
    throw new Untranslatable(`needs the ${name} of ${args.at(-1)} ${need}`);
  };
  const entries = block.filter((one) => one.args.length > 0 || !/^(?:hostnames|volatile)$/.test(one.name));
  if (entries.some((one) => one.args.length !== 1 || /^(?:include|proxy|delete)$/.test(one.name)))
    refuse('with a key and a value on each line');
  const fallback = entries.find((one) => one.name === 'default')?.args[0] ?? '';
  const pairs = entries.flatMap((one) =>
    one.name === 'default' ? [] : { key: one.name, value: one.args[0]! },
  );
  if (name === 'geo') {
    if (args.length > 1 && args[0] !== '$remote_addr') refuse('by $remote_addr');
    return { fallback, cases: byNetwork(pairs) ?? refuse('with addresses and networks as keys') };
  }
  if (block.some((one) => one.name === 'hostnames') && pairs.some(({ key }) => /^[*.]|^[^~].*\*$/.test(key)))
    refuse('with regular expressions in place of masks');
  return { fallback: text(fallback), cases: byText(pairs, text(args[0] ?? ''), text) };
}

type Pair = { readonly key: string; readonly value: string };

/** The longest prefix wins. */
function byNetwork(pairs: readonly Pair[]): Cases['cases'] | undefined {
  if (pairs.some(({ key }) => parseNetwork(key) === undefined)) return undefined;
  const cases: { when: [{ source: string[] }]; value: string }[] = [];
  for (const { key, value } of pairs.toSorted(
    (a, b) => parseNetwork(a.key)!.bits - parseNetwork(b.key)!.bits,
  )) {
    if (cases.at(-1)?.value === value) cases.at(-1)!.when[0].source.push(key);
    else cases.push({ when: [{ source: [key] }], value });
  }
  return cases;
}

/** Whole texts win, and ignore case. Of the regular expressions the first wins, and none matches an empty text. */
function byText(pairs: readonly Pair[], subject: Text, text: ReadText): Cases['cases'] {
  const { patterns = [], texts = [] } = Object.groupBy(pairs, ({ key }) =>
    key.startsWith('~') ? 'patterns' : 'texts',
  );
  const matching = (some: readonly Pair[], ...first: readonly Test[]) =>
    packed(some).map(({ key, value }) => ({
      when: [...first, { text: subject, regex: key }],
      value: text(value),
    }));
  return [
    ...matching(
      patterns.map(({ key, value }) => ({
        key: key.startsWith('~*') ? `(?i:${key.slice(2)})` : `(?:${key.slice(1)})`,
        value,
      })),
      { text: subject, equals: '', not: true },
    ).toReversed(),
    ...matching(
      texts
        .toSorted((a, b) => Number(a.value > b.value) - Number(a.value < b.value))
        .map(({ key, value }) => ({ key: `(?i:^${escapeRegex(key.replace(/^\\/, ''))}$)`, value })),
    ),
  ];
}

/** Joins the patterns of neighbours with one value, unless that would renumber groups which are read. */
function packed(pairs: readonly Pair[]): Pair[] {
  const all: Pair[] = [];
  for (const { key, value } of pairs) {
    const joined = `${all.at(-1)?.key}|${key}`;
    const fits = all.at(-1)?.value === value && joined.length <= LONGEST_REGEX;
    if (fits && !value.includes('$') && !/\\\d|\(\?P?<\w/.test(joined))
      all[all.length - 1] = { key: joined, value };
    else all.push({ key, value });
  }
  return all;
}
