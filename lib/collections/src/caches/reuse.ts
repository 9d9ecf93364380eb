import { isSameAnswer } from '../arrays.ts';

/** Returns the last result again while the arguments are the same objects, or arrays of the same objects. */
export function lastResult<A extends readonly unknown[], R>(compute: (...args: A) => R): (...args: A) => R {
  let last: { readonly args: A; readonly result: R } | undefined;
  return (...args) => {
    const holds =
      last?.args.length === args.length && last.args.every((arg, at) => isSameAnswer(arg, args[at]));
    last = { args, result: holds ? last!.result : compute(...args) };
    return last.result;
  };
}

/** Computes a result once for each object. */
export function perObject<K extends object, V>(compute: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>();
  return (key) => {
    let value = known.get(key);
    if (value === undefined && !known.has(key)) known.set(key, (value = compute(key)));
    return value as V;
  };
}

const FIXTURES = {};

/**
 * Keeps separate state for each store of watched objects that views are taken from. Views of test fixtures have no store and share another
 * state, so that a validation test does not evict the cluster's cache.
 */
export function perStore<T>(create: () => T): (view: { readonly store?: object | undefined }) => T {
  const stateOf = perObject(create);
  return ({ store = FIXTURES }) => stateOf(store);
}
