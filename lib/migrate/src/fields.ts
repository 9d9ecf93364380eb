import { isJsonObject, type Json, type JsonObject } from '@haptic/core/contract';

// Manifests and Helm values of other programs are read leniently: a field of the wrong type counts as absent.

/** The field at a dotted path. */
export function at(value: unknown, path: string): Json | undefined {
  return path
    .split('.')
    .reduce<Json | undefined>((inner, key) => (isJsonObject(inner) ? inner[key] : undefined), value as Json);
}

export function objectAt(value: unknown, path: string): JsonObject {
  const found = at(value, path);
  return isJsonObject(found) ? found : {};
}

export function listAt(value: unknown, path: string): readonly Json[] {
  const found = at(value, path);
  return Array.isArray(found) ? found : [];
}

export function textOf(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
    ? `${value}`
    : '';
}

export const textAt = (value: unknown, path: string): string => textOf(at(value, path));

/** A mapping with its values as texts, as in labels and ConfigMaps. */
export function textsAt(value: unknown, path: string): Record<string, string> {
  return Object.fromEntries(Object.entries(objectAt(value, path)).map(([key, one]) => [key, textOf(one)]));
}

/** The fields that have a value: none that is absent, `false`, or an empty text, list or mapping. */
export function present(fields: Readonly<Record<string, Json | undefined>>): JsonObject {
  const hasValue = (value: Json | undefined): boolean =>
    typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : Boolean(value);
  return Object.fromEntries(
    Object.entries(fields).filter((entry): entry is [string, Json] => hasValue(entry[1])),
  );
}

export function pick(value: JsonObject, keys: readonly string[]): JsonObject {
  return present(Object.fromEntries(keys.map((key) => [key, value[key]])));
}

/** An object with one field at a dotted path. */
export function nested(path: string, value: Json): JsonObject {
  return path.split('.').reduceRight<Json>((inner, key) => ({ [key]: inner }), value) as JsonObject;
}
