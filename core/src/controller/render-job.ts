import { hasNewSecretText, type HookContext, type RenderInput } from '../contract/index.ts';
import type { Evaluation, FirstPhase, Rendering } from '../pipeline/index.ts';
import { evaluateAround, type Around, type Attempt, type Failure } from '../quarantine/index.ts';
import type { Trigger } from './changed-objects.ts';
import type { LoopContext } from './state.ts';

export interface Run {
  readonly job: number;
  readonly input: RenderInput;
  readonly trigger: Trigger;
  readonly signal: AbortSignal;
  /** Why HAProxy refused an already deployed plan. This render must find and quarantine the objects at fault. */
  readonly lateFailure: Failure | undefined;
  /** True for the periodic validation of the unchanged state. */
  readonly isRecheck: boolean;
  /** True once the templates have run and the job only waits for validators. */
  isRendered: boolean;
  /** True if HAProxy refused a render of this job. */
  isRefused: boolean;
  /** The render must pass `haproxy -c` before it is deployed. */
  awaitsHaproxy?: true;
}

/** Renders and validates, and quarantines refused objects, including those that made an already deployed plan fail. */
export async function evaluateRun(
  context: LoopContext,
  run: Run,
  call: HookContext,
  onRendered: () => void,
): Promise<Around<FirstPhase>> {
  const { quarantine, pipeline, queue, state } = context;
  const { input, lateFailure } = run;
  const validatesFirst = state.checks.validateFirstReason !== undefined;

  const checkedFirst = async (evaluation: Promise<Evaluation>): Promise<FirstPhase> => {
    run.awaitsHaproxy = true;
    queue.add({ endpoints: 0 });
    return { kind: 'complete', evaluation: await evaluation };
  };

  /** Defers `haproxy -c` until after the deployment, unless the render must be checked first or the result is cached. */
  const validate = async (rendering: Rendering): Promise<FirstPhase> => {
    if (validatesFirst || run.isRefused) return await checkedFirst(pipeline.validate(rendering, call));
    const first = await pipeline.validateFirstPhase(rendering, call);
    if (first.kind === 'complete') return first;
    const { rendered } = rendering.candidate;
    // Check new secret text before deploying it, because a pod's HAProxy would log a line that it refuses.
    if (
      state.contents.isUnvalidated(rendered, input.contents) ||
      hasNewSecretText(rendered.plan, input.current)
    )
      return await checkedFirst(pipeline.completeCheck(first.pending, call));
    const known = state.checks.recall(rendered);
    if (known === undefined) return first;
    // The same files may fail today, for example after an upgrade of HAProxy.
    const evaluation = run.isRecheck
      ? pipeline.completeCheck(first.pending, { ...call, recheck: true })
      : pipeline.recallCheck(first.pending, known, call);
    return { kind: 'complete', evaluation: await evaluation };
  };

  const attempt: Attempt<FirstPhase> = async (subject) => {
    const rendering = await pipeline.renderCandidate(subject, call);
    run.isRendered = true;
    onRendered();
    const value = await validate(rendering);
    if (value.kind === 'pending') return { value, rendered: rendering.candidate.rendered };
    const { rendered, verdict, haproxy } = state.checks.remember(value.evaluation);
    run.isRefused ||= haproxy.kind === 'refused';
    return { value, rendered, verdict };
  };

  if (lateFailure !== undefined) {
    const around = await evaluateAround(quarantine.draft(input), input, attempt, lateFailure);
    if (around.kind === 'evaluated' || around.failure !== lateFailure) return around;
  }
  return await evaluateAround(quarantine.draft(input), input, attempt);
}
