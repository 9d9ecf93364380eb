import type { Input, List } from '@haptic/collections';
import type { RouteWarning } from '../service.ts';
import { compareClaims, warned, type CertificateCandidate } from './candidate.ts';

/** Keeps as many certificates of each namespace as its budget allows, those of the oldest objects first. */
export function withinCertificateBudget(
  candidates: List<CertificateCandidate>,
  budget: Input<number | undefined>,
): { readonly candidates: List<CertificateCandidate>; readonly warnings: List<RouteWarning> } {
  const beyond = candidates
    .when(() => budget.value !== undefined)
    .groupBy(({ claim }) => claim.object.namespace)
    .flatMap((ofNamespace) => {
      const names = new Set(ofNamespace.toSorted(compareClaims).map(({ name }) => name));
      const allowed = new Set(names.values().take(budget.value!));
      return ofNamespace.filter(({ name }) => !allowed.has(name));
    });
  const refused = beyond.groupBy((candidate) => candidate);
  return {
    candidates: candidates.filter((candidate) => budget.value === undefined || !refused.has(candidate)),
    warnings: beyond.map(({ claim }) => {
      const message =
        `it is not served: namespace ${claim.object.namespace} may have ${budget.value} certificates ` +
        '(controller.budgets.certificates), and older objects use them';
      return warned(claim, 'BudgetExceeded', message).warning;
    }),
  };
}
