import type { KubeObject } from '../contract/object.ts';

type Fields = Readonly<Record<string, unknown>>;

const NONE: readonly string[] = [];
/** Metadata fields that the API server increments even when only ignored fields changed. */
const WRITES = ['resourceVersion', 'generation'];

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function equalFields(a: Fields, b: Fields, skipped: readonly string[]): boolean {
  const surplus = skipped.reduce(
    (sum, name) => sum + Number(Object.hasOwn(b, name)) - Number(Object.hasOwn(a, name)),
    0,
  );
  const names = Object.keys(a);
  if (names.length !== Object.keys(b).length - surplus) return false;
  return names.every(
    (name) => skipped.includes(name) || (Object.hasOwn(b, name) && equalJson(a[name], b[name])),
  );
}

function equalJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a) && Array.isArray(b)) {
    return a.length === b.length && a.every((item, index) => equalJson(item, b[index]));
  }
  return isFields(a) && isFields(b) && equalFields(a, b, NONE);
}

/** Whether two revisions of an object are equal, apart from `resourceVersion` and `generation`. */
export function sameContent(a: KubeObject, b: KubeObject): boolean {
  return (
    equalFields(a, b, ['metadata']) &&
    equalFields(a.metadata as unknown as Fields, b.metadata as unknown as Fields, WRITES)
  );
}
