import type { Context } from '../context.ts';
import type { Sibling, Value } from '../value.ts';

export interface ReaderOptions {
  readonly context: Context;
  readonly sibling: Sibling;
}

/** Converts the value of a HAPTIC annotation for its field of the model; undefined sets nothing. May throw BadValue. */
export type Reader = (value: Value, options: ReaderOptions) => unknown;
