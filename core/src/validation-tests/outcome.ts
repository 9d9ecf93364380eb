import type { Verdict } from '../contract/finding.ts';
import type { Rendered } from '../contract/render-plan.ts';

/** The validation result of a test's render. */
export interface ValidatedRender {
  readonly verdict: Verdict;
  /** The files that the validators validated. */
  readonly judged: Rendered;
  /** Errors that a user's own `fail` calls or validators raised for the fixtures of a library's test. They do not fail the test. */
  readonly notes: readonly string[];
}

export type RenderOutcome =
  | ({ readonly kind: 'rendered'; readonly rendered: Rendered } & Omit<ValidatedRender, 'notes'>)
  | { readonly kind: 'refused'; readonly message: string };

/** The result of an assertion. `unjudged` means that something is missing, such as HAProxy. */
export type AssertionOutcome =
  | { readonly kind: 'holds' }
  | { readonly kind: 'fails'; readonly failure: string }
  | { readonly kind: 'unjudged'; readonly reason: string };

export const HOLDS: AssertionOutcome = { kind: 'holds' };

export function fails(failure: string): AssertionOutcome {
  return { kind: 'fails', failure };
}

export function unjudged(reason: string): AssertionOutcome {
  return { kind: 'unjudged', reason };
}

export interface AssertionResult {
  readonly type: string;
  readonly description?: string;
  readonly target?: string;
  /** Why the assertion failed, with an excerpt of the output. */
  readonly failure?: string;
  /** Why the assertion could not be evaluated. It passed if both this and `failure` are absent. */
  readonly unjudged?: string;
}

export interface TestResult {
  readonly name: string;
  readonly source: string;
  /** `skipped`: left out on purpose, or for a newer HAProxy. `unjudged`: nothing failed, but some assertions were not judged. */
  readonly status: 'passed' | 'failed' | 'skipped' | 'unjudged';
  /** Why the test was skipped or failed as a whole. */
  readonly reason?: string;
  readonly assertions: readonly AssertionResult[];
  /** Errors that a user's own `fail` calls or validators raised for the fixtures of a library's test, and what older copies of snippets lack. They do not fail the test. */
  readonly notes?: readonly string[];
  /** A validator gave no verdict, so another run may give another result. */
  readonly isInterrupted?: boolean;
  /** True if a validator refused the rendered files of a test that has no `haproxy_valid` assertion. */
  readonly isRefused?: boolean;
  readonly durationMs: number;
}

export interface TestReport {
  /** Sorted by name. */
  readonly tests: readonly TestResult[];
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  readonly unjudged: number;
  readonly durationMs: number;
}
