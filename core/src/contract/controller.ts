import type { MergedConfig } from './config.ts';
import type { Finding } from './finding.ts';
import type { KubeObject } from './object.ts';
import type { QuarantinedObject } from './quarantine.ts';
import type { RenderInput } from './render-input.ts';
import type { Rendered, RenderPlan } from './render-plan.ts';
import { serviceKey, type ServiceKey } from './service-key.ts';

/**
 * Why a render must pass `haproxy -c` before it is deployed. `first-render`: no render has passed under this leader yet. `refused`:
 * HAProxy refused an earlier render. `no-verdict`: the check of a deployed render was inconclusive.
 */
export type LatchReason = 'first-render' | 'refused' | 'no-verdict';

/** `open`: renders are deployed before HAProxy's check finishes. `latched`: renders are deployed after it. */
export type LatchState =
  | { readonly state: 'open' }
  /** `since`: milliseconds since the Unix epoch. */
  | { readonly state: 'latched'; readonly reason: LatchReason; readonly since: number };

/** Whether renders wait for `haproxy -c` before they are deployed, and which deployed plans are still unchecked. */
export type GateStatus = LatchState & {
  /** Ids of deployed plans that HAProxy has not checked yet. */
  readonly pending: readonly string[];
};

/** The state of the controller, for health checks and debugging. */
export interface ControllerStatus {
  /**
   * `waiting`: no configuration is accepted yet. `serving`: a configuration is accepted and all watches are synced. `stopping`:
   * the controller still works, but should get no new requests.
   */
  readonly phase: 'idle' | 'waiting' | 'serving' | 'stopping' | 'stopped';
  /** The serving configuration. */
  readonly config?: MergedConfig;
  /** The last plan that all validators passed. */
  readonly plan?: RenderPlan;
  /** `plan` together with the contents of its files. */
  readonly rendered?: Rendered;
  /** The input from which `plan` was rendered. */
  readonly input?: RenderInput;
  /** Id of the deployed plan: `plan`, or a newer one that HAProxy has not checked yet. */
  readonly dispatched?: string;
  /** Whether renders wait for `haproxy -c` before they are deployed. Absent before `run`. */
  readonly gate?: GateStatus;
  /** Objects in quarantine, and what is served instead. */
  readonly quarantine?: readonly QuarantinedObject[];
  /** Why the newest configuration or render is not serving. */
  readonly problem?: Error;
}

/** A change of one watched object that is to be validated before it is stored. */
export type Proposal =
  | { readonly watch: string; readonly object: KubeObject }
  | { readonly watch: string; readonly delete: { readonly namespace: string; readonly name: string } };

/** A render and its input. */
export interface RenderedInput {
  readonly input: RenderInput;
  readonly rendered: Rendered;
}

/** A change that the validators have passed, with the renders to compare. */
export interface ValidatedChange {
  /** Renders the live state, once for all callers. Undefined if it does not render. */
  before(): Promise<RenderedInput | undefined>;
  readonly after: RenderedInput;
}

export interface ProposedChange extends ValidatedChange {
  readonly proposal: Proposal;
  /** When it arrived, by `clock.now()`. */
  readonly since: number;
  /** Resolves with the answer: whether the change was admitted, and so may be stored. Absent for a dry run. */
  readonly admitted?: Promise<boolean> | undefined;
}

/** Collects the findings of a `review` or `reviewConfig` tap. An error denies the change. */
export interface ReviewCollector {
  add(finding: Pick<Finding, 'judge' | 'severity' | 'message'>): void;
}

export interface ProposalOptions {
  /** Lets `haproxy -c` load only the certificates that the proposal changes. The render gate still checks all. */
  readonly skipUnchangedCertificates?: boolean;
  /** The caller's final answer, for a change that is no dry run. The reviews of later changes then take it into account. */
  readonly admitted?: Promise<boolean> | undefined;
}

export type ProposalAnswer =
  /** Findings are warnings for the author of the change. `events` are the other Events that the object would get, if any. */
  | {
      readonly allowed: true;
      readonly findings: readonly Finding[];
      readonly events?: readonly { readonly reason: string; readonly message: string }[];
    }
  /** `error` is `Refused` if the change is invalid, and `Retry` if a validator gave no answer. */
  | { readonly allowed: false; readonly error: Error };

/** The result of one health check, shown as a line in the health endpoint's response. */
export interface HealthReport {
  readonly plugin: string;
  readonly name: string;
  /** Undefined means healthy. */
  readonly problem: string | undefined;
}

export interface LoadedPlugin {
  readonly name: string;
  /** Package or path, as in the preset or the host configuration. */
  readonly use: string;
  readonly version?: string;
}

/** Access to the controller for plugins. During `setup` the phase is `idle`, `served` returns undefined, and the other methods throw. */
export interface ControllerAccess {
  status(): ControllerStatus;
  /** Runs the health checks of all plugins. */
  health(): Promise<readonly HealthReport[]>;
  /** Loaded plugins in the order of set-up. */
  plugins(): readonly LoadedPlugin[];
  /**
   * The state against which admission requests are validated: the serving configuration and the live objects. After a
   * start on a refused configuration it is the configuration that was accepted before. Undefined when there is none.
   */
  served(): RenderInput | undefined;
  /**
   * Validates a proposed change of one watched object, such as an admission request, against the state that `served()` returns.
   * Proposals that wait at the same time may share one `haproxy -c`.
   *
   * @throws Retry while `served()` is undefined, or too many proposals wait; Cancelled
   */
  validateProposal(
    proposal: Proposal,
    signal: AbortSignal,
    options?: ProposalOptions,
  ): Promise<ProposalAnswer>;
  /** @deprecated Use `validateProposal`. */
  readonly judgeProposal: ControllerAccess['validateProposal'];
}
/** Provided by the core. */
export const CONTROLLER: ServiceKey<ControllerAccess> = serviceKey('controller');
