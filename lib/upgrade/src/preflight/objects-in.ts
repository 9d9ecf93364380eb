import { isJsonObject, type KubeObject } from '@haptic/core/contract';

/** The object of a document, or the items of a `List`. */
export function objectsIn(document: unknown): readonly KubeObject[] {
  if (!isJsonObject(document)) return [];
  const { kind, items } = document;
  if (typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items))
    return items.flatMap(objectsIn);
  return [{ apiVersion: '', kind: '', metadata: { name: '' }, ...(document as object) }];
}
