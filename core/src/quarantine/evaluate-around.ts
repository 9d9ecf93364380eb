import { Refused, type HookContext, type Rendered, type Verdict } from '../contract/index.ts';
import type { Evaluation, Pipeline, RenderSubject } from '../pipeline/index.ts';
import { Investigation, type Blame } from './blame.ts';
import type { Failure } from './problems.ts';
import type { Draft } from './draft.ts';

/** Renders and validates a view. Throws Refused if a template fails. */
export type Attempt<T> = (subject: RenderSubject) => Promise<{
  readonly value: T;
  readonly rendered: Rendered;
  /** Undefined while the validation is incomplete. */
  readonly verdict?: Verdict;
}>;

/** Why a render is refused as a whole: the configuration is at fault, or the cause is unknown. */
export type Culprit = Extract<Blame, { readonly reason: string }>;

export type Around<T> =
  /** The render passed, possibly after some objects were tentatively quarantined. */
  | { readonly kind: 'evaluated'; readonly value: T; readonly subject: RenderSubject; readonly draft: Draft }
  /** Quarantining objects does not help: the whole render is rejected. */
  | { readonly kind: 'refused'; readonly failure: Failure; readonly culprit: Culprit };

/** Maximum number of render attempts in one evaluation. A template error reveals only one bad object at a time. */
const MOST_ROUNDS = 64;

/** After this many failed renders, all changed objects in a refused object's watch and namespace are quarantined at once, to save time. */
const PATIENT_ROUNDS = 8;

/**
 * Renders and validates a view, each time without the refused objects, until it passes or no object is the cause.
 *
 * @param first A refusal that is known already.
 * @throws Cancelled, and errors that say nothing about the objects, such as Retry.
 */
export async function evaluateAround<T>(
  draft: Draft,
  subject: RenderSubject,
  attempt: Attempt<T>,
  first?: Failure,
): Promise<Around<T>> {
  const investigation = new Investigation(draft);
  let failure = first;
  for (let round = 0; ; round++) {
    if (failure !== undefined) {
      const blame = round > MOST_ROUNDS ? tooMany(failure) : investigation.blame(failure);
      if (blame.kind === 'configuration' || blame.kind === 'unknown')
        return { kind: 'refused', failure, culprit: blame };
      if (blame.kind === 'objects')
        draft.hold(round < PATIENT_ROUNDS ? blame.blamed : draft.withNeighbours(blame.blamed));
    }
    const attempted = { ...subject, view: draft.view };
    const outcome = await attemptOnce(attempted, attempt);
    if (outcome.failure === undefined)
      return { kind: 'evaluated', value: outcome.value, subject: attempted, draft };
    failure = outcome.failure;
  }
}

function tooMany(failure: Failure): Blame {
  const what = failure.kind === 'render' ? failure.error.message : 'objects are refused one after the other';
  return { kind: 'unknown', reason: `after ${MOST_ROUNDS} rounds: ${what}` };
}

type ValueOrFailure<T> = { readonly failure: Failure } | { readonly failure?: never; readonly value: T };

async function attemptOnce<T>(subject: RenderSubject, attempt: Attempt<T>): Promise<ValueOrFailure<T>> {
  const { view } = subject;
  try {
    const { value, rendered, verdict } = await attempt(subject);
    if (verdict?.kind !== 'refused') return { value };
    return { failure: { kind: 'verdict', verdict, rendered, view } };
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    return { failure: { kind: 'render', error, view } };
  }
}

/** Returns a callback that renders a snapshot and runs all validators on the result. */
export function evaluating(pipeline: Pick<Pipeline, 'evaluate'>, context: HookContext): Attempt<Evaluation> {
  return async (subject) => {
    const value = await pipeline.evaluate(subject, context);
    return { value, rendered: value.rendered, verdict: value.verdict };
  };
}
