import type { HookContext } from '../contract/index.ts';
import type { Evaluation, Pipeline, RenderSubject } from '../pipeline/index.ts';
import { evaluateAround, evaluating, type Around } from './evaluate-around.ts';
import type { Quarantine } from './quarantine.ts';

/** A retry of quarantined objects, apart from other changes. */
export interface Retrial {
  run(pipeline: Pick<Pipeline, 'evaluate'>, context: HookContext): Promise<Around<Evaluation>>;
  /** Updates the quarantine with the retry's result. Returns whether an object may be deployed with the next render. */
  settle(around: Around<Evaluation>): boolean;
}

/** Prepares a retry of the quarantined objects that are due; undefined while there are none. */
export function retrial(quarantine: Quarantine, subject: RenderSubject): Retrial | undefined {
  const due = quarantine.dueRetries(subject);
  if (due.size === 0) return undefined;
  const draft = quarantine.draft(subject, due);
  return {
    run: (pipeline, context) => evaluateAround(draft, subject, evaluating(pipeline, context)),
    settle(around) {
      const isEvaluated = around.kind === 'evaluated';
      if (isEvaluated && around.value.verdict.kind === 'interrupted') return false;
      quarantine.endRetry(draft, due, isEvaluated ? 'passed' : 'refused');
      return isEvaluated && [...due].some((key) => !draft.fresh.has(key));
    },
  };
}
