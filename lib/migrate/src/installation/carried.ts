import { isJsonObject, type Json, type JsonObject } from '@haptic/core/contract';
import { canonicalJson } from '@haptic/core/tools';
import { nested } from '../fields.ts';
import { verdictOf, type Item } from '../report.ts';

/** What becomes of one key, flag or field of the old installation. */
export interface Carried extends Pick<Item, 'kind' | 'message'> {
  /** A check that may refuse any request would be lost, so the values close all routes. */
  readonly closes?: boolean;
  /** A protection would be lost or weaker, but the routes can be served. */
  readonly weakens?: boolean;
  /** Lines of `haproxy-haptic.org/rules` for every Ingress of ingress-nginx. */
  readonly impliedRules?: string;
  /** Settings of HAPTIC. */
  readonly settings?: JsonObject;
  /** Other values of the chart. */
  readonly values?: JsonObject;
  /** Values that would collide with the old controller while it runs, such as its address. */
  readonly takeover?: JsonObject;
}

/** A `Carried` with the name and value that the report shows. */
export interface Entry extends Carried {
  readonly name: string;
  readonly value: string;
}

export const unneeded = (message: string): Carried => ({ kind: 'unneeded', message });
export const differs = (message: string): Carried => ({ kind: 'differs', message });
export const unsupported = (message: string): Carried => ({ kind: 'unsupported', message });
export const lost = (message: string): Carried => ({ kind: 'unsupported', message, closes: true });
export const weakened = (message: string): Carried => ({ kind: 'unsupported', message, weakens: true });
export const invalid = (expected: string): Carried => ({ kind: 'invalid', message: `expected ${expected}` });

/** Becomes one setting. @param difference How HAPTIC then differs, if it does. */
export function setting(path: string, value: Json, difference?: string): Carried {
  return { ...became(`settings.${path}`, difference), settings: nested(path, value) };
}

/** Becomes one value of the chart. */
export function chartValue(path: string, value: Json, difference?: string): Carried {
  return { ...became(path, difference), values: nested(path, value) };
}

export function became(what: string, difference?: string): Carried {
  return difference
    ? differs(`becomes ${what}; ${difference}`)
    : { kind: 'exact', message: `becomes ${what}` };
}

const GRAVEST_FIRST = ['invalid', 'unsupported', 'missing', 'differs', 'exact', 'unneeded'];
const rankOf = ({ kind, closes, weakens }: Carried): number =>
  closes ? -2 : weakens ? -1 : GRAVEST_FIRST.indexOf(kind);

/** What becomes of a value with these parts. The message names every loss, the gravest first. */
export function together(parts: readonly Carried[]): Carried {
  const sorted = parts.toSorted((a, b) => rankOf(a) - rankOf(b));
  const told = sorted.filter(
    (one) => rankOf(one) <= Math.max(rankOf(sorted[0]!), GRAVEST_FIRST.indexOf('missing')),
  );
  return {
    ...sorted[0]!,
    message: [...new Set(told.map(({ message }) => message))].join('; '),
    impliedRules: parts.flatMap(({ impliedRules }) => impliedRules || []).join('\n'),
    settings: combined(parts.map(({ settings }) => settings)),
    values: combined(parts.map(({ values }) => values)),
  };
}

export function itemOf({ name, value, kind, message, closes = false, weakens = false }: Entry): Item {
  // Hide values that hold passwords or private keys.
  const shown = /(?:ticket|license|cookie)-key$|^stats-auth$|^authorization$|token$/i.test(name)
    ? '(hidden)'
    : value;
  return {
    name,
    value: shown,
    feature: name,
    kind,
    message,
    verdict: verdictOf({ kind, closes, weakens }),
    spelling: {},
  };
}

/** Merges objects in depth. Lists add up, without repetitions. */
export function combined(all: readonly (JsonObject | undefined)[]): JsonObject {
  return all.reduce<JsonObject>((sum, one) => add(sum, one ?? {}) as JsonObject, {});
}

function add(under: Json | undefined, over: Json): Json {
  if (Array.isArray(under) && Array.isArray(over))
    return [
      ...new Map(
        [...(under as Json[]), ...(over as Json[])].map((item) => [canonicalJson(item), item]),
      ).values(),
    ];
  if (!isJsonObject(under) || !isJsonObject(over)) return over;
  const merged = Object.entries(over).map(([key, value]) => [
    key,
    add(Object.hasOwn(under, key) ? under[key] : undefined, value!),
  ]);
  return { ...under, ...(Object.fromEntries(merged) as JsonObject) };
}
