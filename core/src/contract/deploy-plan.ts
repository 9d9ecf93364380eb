import type { Operation } from './operation.ts';
import type { Bind, Digest, FileEntry, RenderPlan, Rendered } from './render-plan.ts';

/** The state of one HAProxy pod. */
export interface Pod {
  readonly name: string;
  /** `metadata.uid` of the Pod, if it runs in Kubernetes. */
  readonly uid?: string;
  /** Full version such as `3.4.7`. Undefined until the agent answers. */
  readonly haproxyVersion?: string;
  /** The plan that the pod runs. If undefined, the pod gets all files and a reload. */
  readonly baseline?: RenderPlan;
  /** Id of the last plan that the agent committed. The pod's HAProxy does not necessarily run it. */
  readonly applied?: Digest;
  /** The plan that HAProxy read at its last start or reload. */
  readonly loaded?: Digest;
  /** True while the agent has committed a plan but delays the reload that activates it. */
  readonly awaitsReload?: boolean;
  /** Id of a plan that is withheld until it is this pod's turn in the rollout. `Fleet.onChange` fires then. */
  readonly held?: Digest;
  /**
   * Names of the `defaults` profiles that HAProxy read at its last reload. A backend can use one of them again without
   * a reload. If undefined, the profiles of the baseline count, because a new profile always needs a reload.
   */
  readonly loadedProfiles?: ReadonlySet<string>;
  /** Operations that the agent supports. It may know names that are not in `OperationName`. */
  readonly ops: readonly string[];
}

/** Nothing to do, runtime commands, files that need no reload, or a reload. */
export type DeployMode = 'noop' | 'runtime' | 'file_only' | 'reload';

/** The steps that take a pod from the plan that it runs (its baseline) to the next plan. */
export interface DeployPlan {
  readonly pod: string;
  /** Id of the plan that the pod must be running; on any other it needs a `reload`. Undefined if any plan will do. */
  readonly from?: Digest;
  readonly mode: DeployMode;
  /**
   * Machine-readable. With `reload`, the changes that need one (`profile_new:be-1a2b`, `core_changed:frontend http`). Otherwise
   * the changes themselves (`map_changed:maps/hosts.map`). Empty for noop.
   */
  readonly reasons: readonly string[];
  /** For `runtime`: operations in the order in which they apply. Empty otherwise. */
  readonly ops: readonly Operation[];
  /** For `reload`: changes of endpoints, which apply at once even if the reload has to wait. Empty otherwise. */
  readonly inPlaceOps: readonly Operation[];
  /** Files that the pod lacks. */
  readonly files: readonly FileEntry[];
  /** Every address that the next plan binds. */
  readonly binds: readonly Bind[];
  /**
   * For a pod that must not reload yet: builds an interim deployment that updates only the endpoints of the plan that it runs.
   * Set only if there are `inPlaceOps`. Returns undefined if no such deployment is possible.
   */
  readonly meanwhile?: () => Meanwhile | undefined;
  /** With `reload`: plans the same pod for a variant of the render, e.g. without a listener that the pod cannot bind. */
  readonly replan?: (rendered: Rendered) => DeployPlan;
}

/** An interim deployment: the plan that a pod already runs, with only its endpoints updated. */
export interface Meanwhile {
  readonly rendered: Rendered;
  readonly plan: DeployPlan;
}

/** A pod and the plan that it should run. */
export interface PlanInput {
  readonly next: RenderPlan;
  readonly pod: Pod;
}

/** A deployment: one render for all pods, with a plan for each. */
export interface Deployment {
  readonly rendered: Rendered;
  readonly plans: readonly DeployPlan[];
  /** True if all validators passed the plan, including `haproxy -c`. */
  readonly validated: boolean;
  /**
   * Plans that were deployed before their `haproxy -c`. `begun`: the last one whose check began; agents keep its files, so that they can
   * still make them the last known good after a newer deployment. `passed`: the last one whose check passed.
   */
  readonly checks?: { readonly begun?: string; readonly passed?: string };
}

/**
 * How a deployment to one pod ended. `scheduled`: the agent has the plan, and reloads when its rate limit allows. `held`: not sent,
 * because pods are updated in waves. `Outcome.reasons` then ends with `wave_waits:<pod>`, `wave_halted:<pod>` or `wave_turn`.
 */
export type OutcomeResult = DeployMode | 'scheduled' | 'held' | 'rejected' | 'unreachable';

/** The result of a deployment on one pod. `rejected` and `unreachable` have a message. */
export interface Outcome {
  readonly pod: string;
  readonly result: OutcomeResult;
  readonly reasons: readonly string[];
  /** The failed step: `limits` (request malformed or too large), `fence` (newer leader), `stage` (writing files), `bind`, `reload`, … */
  readonly stage?: string;
  /** The error message from HAProxy or the agent. */
  readonly message?: string;
  readonly durationMs: number;
}

/** Collects the results of `deploy` taps: one for each pod, including failures. */
export interface OutcomeCollector {
  add(outcome: Outcome): void;
  readonly outcomes: readonly Outcome[];
}
