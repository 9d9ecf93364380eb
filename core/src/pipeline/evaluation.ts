import type { Candidate, Finding, ValidatorKind, Rendered, RenderInput, Verdict } from '../contract/index.ts';

/** The validators that always answer before a render is deployed. */
export const OTHER_VALIDATORS: readonly ValidatorKind[] = Object.freeze(['external', 'custom']);

/** The input of a render; its configuration comes from `Pipeline.prepare`. */
export type RenderSubject = RenderInput;

/** A render that is not validated yet. */
export interface Rendering {
  readonly candidate: Candidate;
  readonly renderMs: number;
}

/** A render with its validation results. A failed or cancelled render throws instead of returning this. */
export interface Evaluation {
  readonly rendered: Rendered;
  /** The combined verdict of all validators. */
  readonly verdict: Verdict;
  /** The verdict of HAProxy alone. */
  readonly haproxy: Verdict;
  readonly durations: { readonly renderMs: number; readonly validationMs: number };
}

/** A render that all validators but HAProxy passed. HAProxy is still to check it, before or after it is deployed. */
export interface PendingCheck {
  readonly candidate: Candidate;
  /** Findings of the validators other than HAProxy. */
  readonly findings: readonly Finding[];
  readonly durations: Evaluation['durations'];
}

/** The result of running all validators but `haproxy -c`. `pending`: they passed. `complete`: one did not, and HAProxy was asked too. */
export type FirstPhase =
  | { readonly kind: 'complete'; readonly evaluation: Evaluation }
  | { readonly kind: 'pending'; readonly pending: PendingCheck };
