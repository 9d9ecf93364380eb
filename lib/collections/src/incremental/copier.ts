import { isSameAnswer } from '../arrays.ts';
import { List } from './list.ts';

type WithArrays<M> = { [K in keyof M]: M[K] extends List<infer T> ? readonly T[] : M[K] };

/**
 * Returns a function that copies the lists and arrays of a template global into arrays of its own. A plugin's helper may sort one in
 * place, which would corrupt the `List` behind it. A copy is reused while its items are unchanged.
 */
export function listCopier(): <M extends object>(members: M) => WithArrays<M> {
  const copies: Record<string, unknown> = {};
  return <M extends object>(members: M) => {
    for (const [name, value] of Object.entries(members) as [string, unknown][]) {
      if (value instanceof List) copies[name] = value.toCopy(copies[name] as unknown[] | undefined);
      else if (!isSameAnswer(value, copies[name]))
        copies[name] = Array.isArray(value) ? value.slice() : value;
    }
    return { ...members, ...copies } as WithArrays<M>;
  };
}
