import type { JsonObject } from './object.ts';

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Merges objects member by member. Any other value of `over`, lists and null included, replaces the value below. */
export function mergeJson(under: JsonObject, over: JsonObject): JsonObject {
  const merged = Object.entries(over).map(([key, value]) => {
    const below = Object.hasOwn(under, key) ? under[key] : undefined;
    return [key, isJsonObject(below) && isJsonObject(value) ? mergeJson(below, value) : value] as const;
  });
  // Use `Object.fromEntries`, because assigning to a key named `__proto__` would set the prototype.
  return Object.fromEntries([...Object.entries(under), ...merged]);
}
