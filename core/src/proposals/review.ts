import {
  Refused,
  type Finding,
  type HookContext,
  type Hooks,
  type Proposal,
  type ProposalAnswer,
  type ReviewCollector,
} from '../contract/index.ts';
import { renderLazily, type Pipeline } from '../pipeline/index.ts';
import type { Checked } from './validate-proposal.ts';

interface Reviewers {
  readonly pipeline: Pick<Pipeline, 'renderCandidate'>;
  readonly review?: Hooks['review'];
}

interface Validated {
  readonly proposal: Proposal;
  readonly checked: Checked;
  readonly validated: ProposalAnswer;
  readonly since: number;
  readonly admitted: Promise<boolean> | undefined;
}

/** Adds the findings of the hook `review` to the answer of the validators. @throws Cancelled, and the error of a tap */
export async function reviewed(
  { pipeline, review }: Reviewers,
  { proposal, checked: { served, base, rendering }, validated, since, admitted }: Validated,
  context: HookContext,
): Promise<ProposalAnswer> {
  if (!validated.allowed || review === undefined || review.taps.length === 0) return validated;
  const before = base
    ? () => Promise.resolve({ input: served, rendered: base })
    : renderLazily(pipeline, served, context);
  const { view, rendered } = rendering.candidate;
  const after = { input: { ...served, view }, rendered };
  const findings: Finding[] = [];
  const collector: ReviewCollector = { add: (finding) => findings.push({ ...finding, phase: 'custom' }) };
  await review.promise({ proposal, since, admitted, before, after }, collector, context);
  const errors = findings.filter(({ severity }) => severity === 'error');
  if (errors.length === 0) return { ...validated, findings: [...validated.findings, ...findings] };
  return {
    allowed: false,
    error: new Refused(errors.map(({ judge, message }) => ({ where: judge, message }))),
  };
}
