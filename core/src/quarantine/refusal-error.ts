import { Refused, Retry, type Problem, type RenderError } from '../contract/index.ts';
import { verdictError } from '../pipeline/index.ts';
import type { Around } from './evaluate-around.ts';
import type { Failure } from './problems.ts';

function problemsOf(failure: Failure): readonly Problem[] {
  if (failure.kind === 'render') return failure.error.problems;
  if (failure.kind === 'pod') return [{ where: '', message: `a pod's HAProxy: ${failure.message}` }];
  const error = verdictError(failure.verdict);
  return error instanceof Retry ? [] : error.problems;
}

function namesObjects(failure: Failure): boolean {
  if (failure.kind === 'render') return failure.error.problems.some(({ objects = [] }) => objects.length > 0);
  if (failure.kind === 'pod') return false;
  return failure.verdict.findings.some(({ provenance }) => (provenance?.objects.length ?? 0) > 0);
}

/** Why a render is refused as a whole: quarantining objects does not help. */
export function refusalError({
  failure,
  culprit,
}: Extract<Around<unknown>, { readonly kind: 'refused' }>): Refused {
  const problems = [...problemsOf(failure)];
  if (culprit.kind !== 'unknown' && namesObjects(failure))
    problems.push({ where: '', message: `the cause is the configuration, not an object: ${culprit.reason}` });
  const refusal = new Refused(problems);
  // Attach the URLs that templates requested before they failed, so that these are still fetched.
  const requests = failure.kind === 'render' ? (failure.error as Partial<RenderError>).requests : undefined;
  return requests === undefined ? refusal : Object.assign(refusal, { requests });
}
