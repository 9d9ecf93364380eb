import { Bug } from '../contract/errors.ts';
import type { Candidate, Finding, ValidatorKind, Verdict } from '../contract/finding.ts';
import type { HookContext, Hooks } from '../contract/hooks.ts';
import { ValidatorFindings } from './validator-findings.ts';
import { unprovenReason } from './proven-validator.ts';

export interface ValidatingHost {
  readonly hooks: Pick<Hooks, 'validate'>;
}

/**
 * Runs every validator of these kinds, in the order of the kinds, without caching. One that throws or times out adds an error
 * finding; the others still run. The verdict is `refused` if a finished validator found an error, and `passed` if all finished
 * without one. It is `interrupted` if the work was cancelled, a validator did not run or finish, or the `haproxy` validator is
 * missing or accepts a deliberately invalid configuration.
 */
export async function runValidators(
  host: ValidatingHost,
  kinds: readonly ValidatorKind[],
  candidate: Candidate,
  context: HookContext,
): Promise<Verdict> {
  if (kinds.length === 0) throw new Bug('no kind of validator was asked for');
  const frozen = Object.freeze({ ...candidate });
  const findings: Finding[] = [];
  const unfinished: string[] = [];
  let refused = false;
  for (const kind of kinds) {
    if (context.signal.aborted) break;
    const hook = host.hooks.validate.for(kind);
    const expected = hook.taps.map(({ name }) => name);
    if (kind === 'haproxy' && expected.length === 0)
      unfinished.push('no validator of kind haproxy is installed');
    const collector = new ValidatorFindings(kind, candidate.rendered, {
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
