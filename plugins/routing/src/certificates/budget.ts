import type { RouteWarning } from '../service.ts';
import { compareClaims, warned, type Candidate } from './candidate.ts';

/** Keeps as many certificates of each namespace as its budget allows, those of the oldest objects first. */
export function withinCertificateBudget(
  candidates: readonly Candidate[],
  budget: number | undefined,
  warnings: RouteWarning[],
): readonly Candidate[] {
  if (budget === undefined) return candidates;
  const used = new Map<string, Set<string>>();
  const refused = new Set<Candidate>();
  for (const candidate of candidates.toSorted(compareClaims)) {
    const { namespace } = candidate.claim.object;
    const secrets = used.get(namespace) ?? new Set();
    used.set(namespace, secrets);
    if (secrets.has(candidate.name) || secrets.size < budget) {
      secrets.add(candidate.name);
      continue;
    }
    refused.add(candidate);
    const message =
      `it is not served: namespace ${namespace} may have ${budget} certificates ` +
      '(controller.budgets.certificates), and older objects use them';
    warnings.push(warned(candidate.claim, 'BudgetExceeded', message).warning);
  }
  return candidates.filter((candidate) => !refused.has(candidate));
}
