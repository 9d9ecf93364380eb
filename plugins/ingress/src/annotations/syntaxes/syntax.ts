import type { Context } from '../context.ts';
import type { Sibling } from '../evaluate.ts';
import type { Spelling } from '../outcome.ts';
import type { Value } from '../value.ts';

/** Translates a value of another controller: into the `$(value)` of `means`, or into annotations of HAPTIC. May throw BadValue. */
export type Syntax = (value: Value, sibling: Sibling, context: Context) => string | Spelling;
