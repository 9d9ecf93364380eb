import type { RE2JS } from 're2js';
import * as escape from './escape.ts';
import { guard, guardWord } from './guard.ts';
import { at, get, items, pairKey, pairs, pairValue } from './members.ts';
import * as operators from './operators.ts';
import {
  raw,
  endWord,
  grow,
  lastWord,
  pem,
  plain,
  yamlDouble,
  yamlScalar,
  yamlSingle,
} from './write-text.ts';
import type { Runtime } from './runtime.ts';
import { SiteError } from './site-error.ts';
import { kindOf } from './values.ts';

function matches(pattern: RE2JS, value: unknown, rt: Runtime, site: number): boolean {
  if (typeof value !== 'string')
    throw new SiteError(site, `"matches" looks at a text, not at ${kindOf(value)}`);
  // Charge the worst case of RE2: the text's length times the pattern's size.
  rt.charge(1 + ((value.length * pattern.programSize()) >> 4), site);
  return pattern.matcher(value).find();
}

function withLineEnd(text: string): string {
  return text === '' || text.endsWith('\n') ? text : `${text}\n`;
}

function withoutLineEnd(text: string): string {
  return text.endsWith('\n') ? text.slice(0, -1) : text;
}

type Unit = (rt: Runtime, site: number) => Generator<undefined, string | undefined, undefined>;

/**
 * Wraps a snippet that reads only constants, such as `settings`, to cache its output. The cache is bypassed inside a section or backend
 * that is attributed to Kubernetes objects, because map entries and files declared there record these objects as their origin.
 */
function remembered(unit: Unit): Unit {
  const key = [unit];
  return function* (rt, site) {
    if (rt.declarations.objects.length > 0) return yield* unit(rt, site);
    const known = rt.memo.find(key, site);
    if (known !== undefined) return known.text;
    const start = rt.log.mark();
    return rt.memo.keep(key, start, (yield* unit(rt, site)) ?? '').text;
  };
}

/** All functions that compiled code can use, besides `rt`, constants and its own variables. */
export const library: Readonly<Record<string, unknown>> = {
  ...operators,
  get,
  at,
  items,
  pairs,
  pairKey,
  pairValue,
  isHarmless: escape.isHarmless,
  isHarmlessInQuotes: escape.isHarmlessInQuotes,
  bare: escape.bare,
  double: escape.double,
  single: escape.single,
  quoted: escape.quoted,
  clean: escape.clean,
  percent: escape.percent,
  noPercent: escape.noPercent,
  argument: escape.argument,
  argumentBody: escape.argumentBody,
  word: escape.word,
  guard,
  guardWord,
  raw,
  grow,
  lastWord,
  endWord,
  plain,
  pem,
  yamlScalar,
  yamlDouble,
  yamlSingle,
  matches,
  remembered,
  withLineEnd,
  withoutLineEnd,
};
