import type {
  AsyncSeriesBailHook,
  AsyncSeriesHook,
  HookMap,
  SyncBailHook,
  SyncHook,
  SyncWaterfallHook,
} from 'tapable';
import type { ConfigSet, ConfigSource, ConfigVersion, MergedConfig } from './config.ts';
import type { ProposedChange, ReviewCollector, ValidatedChange } from './controller.ts';
import type { DeployPlan, Deployment, Outcome, OutcomeCollector, PlanInput } from './deploy-plan.ts';
import type { RejectionReason } from './errors.ts';
import type { Candidate, Finding, FindingCollector, Verdict } from './finding.ts';
import type { QuarantineChange } from './quarantine.ts';
import type { RenderPlan, Rendered } from './render-plan.ts';
import type { RenderInput } from './render-input.ts';

/** Why the pipeline runs. `load-gate` validates a new configuration, `promotion` newly fetched URL bodies. See docs/concepts/validation.md. */
export type Caller = 'reconcile' | 'admission' | 'load-gate' | 'promotion' | 'preflight' | 'validate';

/** Passed to every tap of a stage as the last argument. */
export interface HookContext {
  /** Aborted when the result is no longer needed. */
  readonly signal: AbortSignal;
  readonly caller: Caller;
  /** True if no caller waits for the answer. Other work goes first. */
  readonly background?: boolean;
  /** True if these files have passed before, and are validated again in case a verdict has changed. Admission goes first. */
  readonly recheck?: boolean;
}

/** Receives the libraries and the config from the config source plugin. */
export interface ConfigSetCollector {
  /** Sets the version of the config. Call it before anything that may throw, so that errors can be reported for this version. */
  version(version: ConfigVersion): void;
  /** The libraries in merge order, then the config. @throws PluginError for a second set */
  provide(sources: readonly ConfigSource[]): void;
}

/** The hooks of the controller. The core calls them and plugins tap them. docs/extend/plugins.md describes the rules. */
export interface Hooks {
  readonly load: AsyncSeriesHook<[ConfigSetCollector, HookContext]>;
  readonly merge: SyncWaterfallHook<[MergedConfig, ConfigSet]>;
  readonly render: AsyncSeriesBailHook<[RenderInput, HookContext], Rendered>;
  /** One hook for each `ValidatorKind`. A validator plugin sees only the hook of the kind that it declares. */
  readonly validate: HookMap<AsyncSeriesHook<[Candidate, FindingCollector, HookContext]>>;
  /** Compares a proposal with the live state, after the validators. Only admission calls it, so it never holds up a deployment. */
  readonly review: AsyncSeriesHook<[ProposedChange, ReviewCollector, HookContext]>;
  /** Compares a new configuration with the serving one, on the live objects. The load gate and preflight call it; a start only for one that it has refused before. */
  readonly reviewConfig: AsyncSeriesHook<[ValidatedChange, ReviewCollector, HookContext]>;
  readonly plan: SyncBailHook<[PlanInput], DeployPlan>;
  readonly deploy: AsyncSeriesHook<[Deployment, OutcomeCollector, HookContext]>;

  // Notification hooks from here on. Errors of their taps are logged and counted, but never propagate.
  readonly rendered: SyncHook<[RenderPlan, { readonly durationMs: number; readonly caller: Caller }]>;
  readonly validated: SyncHook<
    [RenderPlan, Verdict, { readonly durationMs: number; readonly caller: Caller }]
  >;
  /** @deprecated Use `validated`. Called after it, with the same arguments. */
  readonly judged: Hooks['validated'];
  readonly applied: SyncHook<[RenderPlan, readonly Outcome[], AppliedFacts]>;
  /**
   * All validators passed the render and the pods got it. Resources, statuses and events of this render may be
   * published now. Only called while leading.
   */
  readonly released: SyncHook<[Rendered, ReleaseFacts]>;
  /** Called when a render meant for deployment failed or was refused. The pods keep their configuration. */
  readonly refused: SyncHook<[Refusal]>;
  /** Objects went into quarantine or left it. */
  readonly quarantined: SyncHook<[QuarantineChange]>;
  /** Called when a configuration is accepted, even for a new generation of the object with unchanged content. */
  readonly configAccepted: SyncHook<[MergedConfig, ConfigVersion | undefined]>;
  readonly configRejected: SyncHook<[Error, Rejection]>;
  readonly leadership: SyncHook<[{ readonly leader: boolean; readonly epoch: number }]>;
}

export interface Rejection {
  readonly reason: RejectionReason;
  readonly version?: ConfigVersion;
}

export interface AppliedFacts {
  /** Duration of the deployment in milliseconds. */
  readonly durationMs: number;
  /** The changes since the last render, such as `updated ingresses default/shop`. Empty for a new configuration. */
  readonly changes: readonly string[];
  /** Milliseconds from the earliest object change in this deployment until the last pod responded. */
  readonly sinceChangeMs: number;
}

/** Details for the `released` hook: validation warnings, the configuration and the leader's epoch. */
export interface ReleaseFacts {
  /** Warnings of the validators. */
  readonly findings: readonly Finding[];
  readonly config: MergedConfig;
  readonly epoch: number;
}

/** Why a render is not deployed, or why a deployed one is rolled back. */
export type Refusal =
  | { readonly stage: 'render'; readonly error: Error }
  | {
      readonly stage: 'validate';
      readonly plan: RenderPlan;
      readonly verdict: Verdict;
      /** Set if the plan was deployed before HAProxy's check and is rolled back. */
      readonly takenBack?: Pick<AppliedFacts, 'changes'>;
    };
