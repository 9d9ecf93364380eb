import { isDeepStrictEqual } from 'node:util';

/** Returns `before` if it deeply equals `value`, so that identity checks downstream see no change. */
export function orEqual<T>(value: T, before: T | undefined): T {
  return before !== undefined && isDeepStrictEqual(value, before) ? before : value;
}
