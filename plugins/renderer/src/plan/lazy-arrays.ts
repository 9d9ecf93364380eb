import { CHUNKED_LISTS, chunksOf } from '@haptic/core/contract';
import { ChunkedList } from '@haptic/collections';

type Lists = Readonly<Record<string, ChunkedList<unknown>>>;
type Arrays<L extends Lists> = { readonly [K in keyof L]: ReturnType<L[K]['toArray']> };

/** One getter per field, shared by all objects. V8 would keep a per-object getter, and its closure, until a full garbage collection. */
const getters: Record<string, PropertyDescriptor> = {};

function getterOf(field: string): PropertyDescriptor {
  return (getters[field] ??= {
    enumerable: true,
    get(this: { readonly [CHUNKED_LISTS]: Lists }) {
      return this[CHUNKED_LISTS][field]!.toArray();
    },
  });
}

/** Adds an array property to `owner` for each chunked list. The chunks are concatenated only when the property is first read. */
export function withLazyArrays<O extends object, L extends Lists>(owner: O, lists: L): O & Arrays<L> {
  for (const field of Object.keys(lists)) Object.defineProperty(owner, field, getterOf(field));
  return Object.defineProperty(owner, CHUNKED_LISTS, { value: lists }) as O & Arrays<L>;
}

/** Reads an array property as a chunked list. For a property from `withLazyArrays`, this avoids concatenating its chunks. */
export function listOf<K extends string, O extends Readonly<Record<K, readonly unknown[]>>>(
  owner: O,
  field: K,
): ChunkedList<O[K][number]> {
  return new ChunkedList(chunksOf(owner, field));
}
