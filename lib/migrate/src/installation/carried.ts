import { isJsonObject, type Json, type JsonObject } from '@haptic/core/contract';
import { canonicalJson } from '@haptic/core/tools';
import { nested } from '../fields.ts';
import { verdictOf, type Item } from '../report.ts';

/** What becomes of one key, flag or field of the old installation. */
export interface Carried extends Pick<Item, 'kind' | 'message'> {
  /** A protection would be lost, so the values close all routes. */
  readonly closes?: boolean;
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

export function itemOf({ name, value, kind, message, closes = false }: Entry): Item {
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
    verdict: verdictOf({ kind, closes }),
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
