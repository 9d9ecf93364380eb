import type { Context } from '../context.ts';
import type { Outcome, Spelling } from '../outcome.ts';
import type { Sibling, Value } from '../value.ts';

/**
 * Translates the value of another controller's annotation. Returns HAPTIC annotations, or a text for the placeholder
 * `$(value)` in the annotation's declaration. May throw BadValue.
 */
export type Syntax = (value: Value, sibling: Sibling, context: Context) => string | Spelling | Translated;

/** The HAPTIC annotations that a value translates to, and how faithfully, if that depends on the value. */
export class Translated {
  readonly spelling: Spelling;
  readonly verdict: Verdict | undefined;

  constructor(spelling: Spelling, verdict?: Verdict) {
    this.spelling = spelling;
    this.verdict = verdict;
  }
}
export type Verdict = Pick<Outcome, 'kind' | 'message' | 'closes' | 'weakens' | 'isPartial' | 'lines'>;
