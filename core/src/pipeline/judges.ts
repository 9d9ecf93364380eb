import { Bug } from '../contract/errors.ts';
import type { Candidate, Finding, JudgeKind, Verdict } from '../contract/finding.ts';
import type { HookContext, Hooks } from '../contract/hooks.ts';
import { JudgeFindings } from './judge-findings.ts';
import { unprovenReason } from './proven-judge.ts';

export interface JudgingHost {
  readonly hooks: Pick<Hooks, 'validate'>;
}

/**
 * Asks every validator of these kinds, in the order of the kinds. Verdicts are not cached. A validator that throws or
 * takes too long causes an error finding; the others are still asked. Refused: a validator that finished found an
 * error. Interrupted: the work was cancelled, or a validator did not finish, was not asked, or (of kind `haproxy`) does
 * not exist or does not ask HAProxy. Passed: every validator finished and found no error.
 */
export async function runJudges(
  host: JudgingHost,
  kinds: readonly JudgeKind[],
  candidate: Candidate,
  context: HookContext,
): Promise<Verdict> {
  if (kinds.length === 0) throw new Bug('no kind of judge was asked for');
  const frozen = Object.freeze({ ...candidate });
  const findings: Finding[] = [];
  const unfinished: string[] = [];
  let refused = false;
  for (const kind of kinds) {
    if (context.signal.aborted) break;
    const hook = host.hooks.validate.for(kind);
    const expected = hook.taps.map(({ name }) => name);
    if (kind === 'haproxy' && expected.length === 0) unfinished.push('no judge of kind haproxy is installed');
    const collector = new JudgeFindings(kind, candidate.rendered, {
      showsSecrets: context.caller === 'validate',
    });
    await hook.promise(frozen, collector, context);
    findings.push(...collector.findings);
    unfinished.push(...collector.unfinished(expected));
    refused ||= collector.refused;
    if (kind !== 'haproxy' || refused || unfinished.length > 0 || context.signal.aborted) continue;
    const unproven = await unprovenReason(hook, frozen, context);
    if (unproven !== undefined) unfinished.push(unproven);
  }
  if (context.signal.aborted) return { kind: 'interrupted', reason: 'cancelled', findings };
  if (refused) return { kind: 'refused', findings };
  if (unfinished.length > 0) return { kind: 'interrupted', reason: unfinished.join('; '), findings };
  return { kind: 'passed', findings };
}
