import type { Pod, RenderPlan } from '@haptic/core/contract';
import type { AgentState } from '@haptic/agent/protocol';

/** How many recent plans are kept for each pod, to resolve the plan ids that its agent reports. */
const REMEMBERED_PLANS = 4;

/** The reported state of one pod, with the plans that the state refers to. */
export class PodKnowledge {
  readonly #plans = new Map<string, RenderPlan>();
  #state: AgentState | undefined;
  /** The shared `defaults` sections (profiles) that the HAProxy worker loaded at its start, if this process knows that plan. */
  #loaded: { readonly planId: string; readonly profiles: ReadonlySet<string> } | undefined;
  #version: string | undefined;
  #paths: AgentState['paths'] | undefined;
  /** The pod must be repaired by a full reload. */
  #drifted = false;

  /** Undefined while the agent does not answer. */
  get state(): AgentState | undefined {
    return this.#state;
  }

  /** The last reported version of HAProxy. */
  get version(): string | undefined {
    return this.#version;
  }

  /** The last reported paths of the files and the worker socket. */
  get paths(): AgentState['paths'] | undefined {
    return this.#paths;
  }

  get hasDrifted(): boolean {
    return this.#drifted;
  }

  /** Whether the pod has a plan that this process does not know. */
  get isForeign(): boolean {
    const applied = this.#state?.applied ?? undefined;
    return applied !== undefined && !this.#plans.has(applied);
  }

  /** Id of the applied plan, if the running HAProxy worker matches it. */
  get runs(): string | undefined {
    return this.#state?.inStep === true && !this.#drifted ? (this.#state.applied ?? undefined) : undefined;
  }

  learn(state: AgentState): void {
    this.#state = state;
    this.#version = state.haproxyVersion ?? this.#version;
    this.#paths = state.paths;
    if (state.drift?.length === 0) this.#drifted = false;
    const { running } = state;
    const plan = running === null ? undefined : this.#plans.get(running);
    if (running === null || plan === undefined || this.#loaded?.planId === running) return;
    this.#loaded = { planId: running, profiles: new Set(Object.keys(plan.profiles)) };
  }

  /** Marks the agent as unreachable. */
  lose(): void {
    this.#state = undefined;
  }

  /** Marks the pod as drifted until `repaired`, so that the next deployment lists all files, not only the changed ones, and reloads. */
  drifted(): void {
    this.#drifted = true;
  }

  repaired(): void {
    this.#drifted = false;
  }

  remember(plan: RenderPlan): void {
    this.#plans.delete(plan.id);
    this.#plans.set(plan.id, plan);
    for (const id of [...this.#plans.keys()].slice(0, -REMEMBERED_PLANS)) this.#plans.delete(id);
  }

  pod(name: string): Pod {
    const state = this.#state;
    const baseline = this.#baseline();
    return {
      name,
      ops: state?.ops ?? [],
      ...(state?.haproxyVersion != null && { haproxyVersion: state.haproxyVersion }),
      ...(baseline !== undefined && { baseline }),
      ...(state?.pendingReload != null && { awaitsReload: true }),
      ...(state?.applied != null && { applied: state.applied }),
      ...(state?.running != null && { loaded: state.running }),
      ...(this.#loaded !== undefined &&
        this.#loaded.planId === state?.running && { loadedProfiles: this.#loaded.profiles }),
    };
  }

  /** A fingerprint of the pod's state. When it changes, the pod's deployment must be planned again. */
  signature(): string {
    const state = this.#state;
    if (state === undefined) return 'unreachable';
    const known = this.#baseline() !== undefined;
    const { applied, worker, haproxyVersion, pendingReload } = state;
    return JSON.stringify([applied, worker, haproxyVersion, pendingReload !== null, known]);
  }

  /** The plan that the pod runs. Undefined unless its worker matches the files, or is about to reload. */
  #baseline(): RenderPlan | undefined {
    const state = this.#state;
    if (state === undefined || state.applied === null) return undefined;
    if (this.#drifted || (!state.inStep && state.pendingReload === null)) return undefined;
    return this.#plans.get(state.applied);
  }
}
