import {
  ANNOTATION_INVALID,
  Cancelled,
  describeRef,
  refOf,
  Refused,
  type Finding,
  type KubeObject,
  type PlannedEvent,
  type HookContext,
  type Proposal,
  type ProposalAnswer,
  type RenderInput,
} from '../contract/index.ts';
import { verdictError, type Evaluation, type Pipeline } from '../pipeline/index.ts';
import { overlay } from '../store/index.ts';

/**
 * Validates a proposed change of one watched object, as for admission. An invalid change is denied rather than quarantined.
 * Exceptions: a deletion is always allowed, and so is a change that does not alter a render which validators already refuse.
 * @param served The live state, with quarantined objects replaced by their fallbacks.
 * @throws Cancelled
 */
export async function judgeProposal(
  pipeline: Pick<Pipeline, 'evaluate'>,
  served: RenderInput,
  proposal: Proposal,
  context: HookContext,
): Promise<ProposalAnswer> {
  const isDeletion = 'delete' in proposal;
  const view = overlay(served.view, [proposal]);
  const proposed = await evaluate(pipeline, { ...served, view }, context);
  if (proposed instanceof Error)
    return isDeletion ? { allowed: true, findings: [] } : { allowed: false, error: proposed };
  const { rendered, verdict } = proposed;
  const events = isDeletion ? [] : annotationEvents(rendered.plan.events, proposal.object);
  const invalid = events.filter(({ reason }) => reason === ANNOTATION_INVALID);
  if (invalid.length > 0) {
    const problems = invalid.map(({ message }) => ({ where: 'metadata.annotations', message }));
    return { allowed: false, error: new Refused(problems) };
  }
  const allowed = { allowed: true, findings: [...verdict.findings, ...events.map(warningOf)] } as const;
  if (verdict.kind === 'passed' || isDeletion) return allowed;
  const denied = { allowed: false, error: verdictError(verdict) } as const;
  if (verdict.kind === 'interrupted') return denied;
  const live = await evaluate(pipeline, served, context);
  if (live instanceof Error || live.verdict.kind !== 'refused') return denied;
  return live.rendered.plan.id === rendered.plan.id ? allowed : denied;
}

/** A render's events about annotations of the proposed object. Bad annotations do not fail a render, so admission reads these events. */
function annotationEvents(events: readonly PlannedEvent[], proposed: KubeObject): readonly PlannedEvent[] {
  const name = describeRef(refOf(proposed));
  return events.filter(
    ({ object, reason }) => reason.startsWith('Annotation') && describeRef(object) === name,
  );
}

function warningOf({ message }: PlannedEvent): Finding {
  return { judge: 'annotations', phase: 'custom', severity: 'warning', message };
}

/** Renders and validates. Errors other than `Cancelled` are returned instead of thrown. */
async function evaluate(
  pipeline: Pick<Pipeline, 'evaluate'>,
  input: RenderInput,
  context: HookContext,
): Promise<Evaluation | Error> {
  try {
    return await pipeline.evaluate(input, context);
  } catch (error) {
    if (error instanceof Cancelled || !(error instanceof Error)) throw error;
    return error;
  }
}
