import type { MergedConfig } from './config.ts';
import type { ObjectRef } from './object.ts';
import type { FleetFacts } from './render-input.ts';
import type { Provenance, Rendered } from './render-plan.ts';
import type { StoreView } from './view.ts';

/** `haproxy` runs `haproxy -c`, `external` asks other processes, `custom` is for validators of operators. */
export type ValidatorKind = 'haproxy' | 'external' | 'custom';

/** A message of a validator. An error refuses the render, a warning does not. */
export interface Finding {
  /** Name of the plugin or external validator. */
  readonly judge: string;
  readonly phase: ValidatorKind;
  readonly severity: 'error' | 'warning';
  readonly message: string;
  /** Path in the file set. */
  readonly path?: string;
  /** Counts from 1. */
  readonly line?: number;
  readonly column?: number;
  /** The Kubernetes objects at fault (see `refOf`). If absent, they are derived from `path` and `line`. */
  readonly objects?: readonly ObjectRef[];
  /** The template and objects that the line comes from. Set by the core. */
  readonly provenance?: Provenance;
}

/** The name of a validator in metrics: `haproxy`, or the name of an external validator or plugin. */
export function validatorOf({ phase, judge }: Pick<Finding, 'phase' | 'judge'>): string {
  return phase === 'haproxy' ? phase : judge;
}

/** A finding as a validator reports it. The core adds the rest. */
export type ReportedFinding = Omit<Finding, 'judge' | 'phase' | 'provenance'> & { readonly judge?: string };

/** Collects the findings of a `validate` tap. */
export interface FindingCollector {
  add(finding: ReportedFinding): void;
  /**
   * For a plugin that calls external validators: reports that the one named `validator` gave no answer. This adds an error finding, and
   * the render neither passes nor counts as refused, unless another validator refuses it.
   */
  unanswered(validator: string, message: string): void;
}

/** The frozen input of validators: a render and its configuration. */
export interface Candidate {
  readonly rendered: Rendered;
  /** The configuration from which the files were rendered. */
  readonly config: MergedConfig;
  readonly view: StoreView;
  readonly fleet: FleetFacts;
}

/**
 * The combined answer of all validators. `interrupted` means that there is no verdict, because a validator did not
 * finish or the work was cancelled. Nothing is deployed without a verdict.
 */
export type Verdict =
  | { readonly kind: 'passed'; readonly findings: readonly Finding[] }
  | { readonly kind: 'refused'; readonly findings: readonly Finding[] }
  | { readonly kind: 'interrupted'; readonly reason: string; readonly findings: readonly Finding[] };
