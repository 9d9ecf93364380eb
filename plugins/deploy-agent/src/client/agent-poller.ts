import type { RenderPlan, PluginContext } from '@haptic/core/contract';
import { backoff, TimeLimit } from '@haptic/core/tools';
import type { AgentState } from '@haptic/agent/protocol';
import { AgentClient, AgentUnreachable, type AgentEndpoint, type StateRequest } from './agent-client.ts';
import type { AgentSettings } from '../agent-settings.ts';
import type { KnownPlans } from '../transfer/known-plans.ts';
import { PodKnowledge } from '../pods/pod-knowledge.ts';

export interface PollerOptions extends Pick<PluginContext, 'clock' | 'log' | 'meter'> {
  readonly endpoint: AgentEndpoint;
  readonly settings: () => AgentSettings;
  readonly plans: KnownPlans;
  /** Called when the pod's state changes for a reason other than an apply by this controller. */
  readonly changed: () => void;
  /** Whether another controller leads. */
  readonly standsBy: () => boolean;
  /** Whether the pod is terminating, so that its agent will end. */
  readonly stops: () => boolean;
}

/** Pauses after requests without an answer, milliseconds. */
export const PAUSES = { first: 100, most: 5_000 };
/**
 * Long-poll timeout while the agent has not confirmed that its HAProxy worker matches the applied plan, as after a restart of HAProxy.
 * Short, because that confirmation does not end a waiting poll.
 */
const UNSETTLED_MS = 1_000;
/**
 * Timeout of a state request before a canary deployment or a reload, for which other pods must wait, milliseconds. Longer than the agent
 * itself waits for HAProxy.
 */
const BRIEF_MS = 10_000;

export const DRIFT_REPAIRS = {
  name: 'haptic_deploy_drift_repairs_total',
  help: 'Reloads to repair a pod whose files or running HAProxy had changed without an apply.',
};

export class AgentPoller {
  readonly client: AgentClient;
  readonly knowledge = new PodKnowledge();
  readonly #options: PollerOptions;
  readonly #repairs = new DriftRepairs();
  readonly #answered = Promise.withResolvers<void>();
  readonly #asked = Promise.withResolvers<void>();
  #seen = '';
  #nextCheck: number;
  #isPlanUnread = false;

  constructor(options: PollerOptions) {
    const { endpoint, settings, clock } = options;
    this.#options = options;
    this.client = new AgentClient(endpoint, () => settings().applyTimeout);
    this.#nextCheck = clock.now() + settings().driftInterval;
  }

  get name(): string {
    return this.#options.endpoint.name;
  }

  /** Resolves after the first answer of the agent. */
  get answered(): Promise<void> {
    return this.#answered.promise;
  }

  /** Resolves after the first attempt to reach the agent. */
  get asked(): Promise<void> {
    return this.#asked.promise;
  }

  get state(): AgentState | undefined {
    return this.knowledge.state;
  }

  /** True if fetching the pod's stored plan was postponed, so `learnPlan` must be called before a deployment. */
  get isPlanUnread(): boolean {
    return this.#isPlanUnread;
  }

  /** Polls until the signal aborts, and calls `onState` after each answer. */
  async follow(signal: AbortSignal, onState: (state: AgentState) => void): Promise<void> {
    const { clock, log } = this.#options;
    let failures = 0;
    while (!signal.aborted) {
      try {
        const next = await this.client.state(this.#nextRequest(), signal);
        // `generation` counts the agent's applies. It drops if this response predates the last apply, or if the agent lost its files.
        const isStale = next.generation < (this.state?.generation ?? 0);
        const hasChanged = next.generation > (this.state?.generation ?? Infinity);
        if (isStale) await this.ask(signal);
        else this.#learn(next);
        // Sending a whole plan is expensive for the agent, so a standby replica fetches it only after a poll without changes.
        if (hasChanged && this.#options.standsBy()) this.#isPlanUnread = !this.#recall();
        else await this.learnPlan(signal);
        failures = 0;
        this.#answered.resolve();
        this.#asked.resolve();
        if (this.state !== undefined) onState(this.state);
        this.report();
        // Limits the rate if an agent answers long polls at once.
        await clock.sleep(10, signal);
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof AgentUnreachable)) throw error;
        this.#asked.resolve();
        if (this.state !== undefined && !this.#options.stops())
          log.warn({ pod: this.name, err: error }, 'the agent does not answer');
        this.knowledge.lose();
        this.report();
        await clock.sleep(backoff(++failures, PAUSES), signal).catch(() => {});
      }
    }
  }

  #learn(state: AgentState): void {
    const { clock, log, meter, settings } = this.#options;
    const { drift } = state;
    this.knowledge.learn(state);
    if (drift === undefined || !this.#repairs.isDue(drift, clock.now(), settings().driftInterval)) return;
    log.warn({ pod: this.name, drift }, 'a pod differs from what was deployed; repairing it');
    meter.count(DRIFT_REPAIRS);
    this.knowledge.drifted();
  }

  /** Requests the state now. @throws AgentUnreachable */
  async ask(signal: AbortSignal): Promise<AgentState> {
    const before = this.state?.generation ?? 0;
    const state = await this.client.state({ plan: false }, signal);
    // An apply finished during this request. Keep the state that it returned: this response may date from the middle of the apply, when
    // worker and files differ, and would cause a needless reload.
    if (this.state !== undefined && this.state.generation > Math.max(before, state.generation))
      return this.state;
    this.knowledge.learn(state);
    return state;
  }

  /** Takes the state from the answer to an apply, or asks an agent that sends none. @throws AgentUnreachable */
  async afterApply(state: AgentState | undefined, signal: AbortSignal): Promise<AgentState> {
    if (state === undefined || state.generation < (this.state?.generation ?? 0))
      return await this.ask(signal);
    this.knowledge.learn(state);
    return state;
  }

  /** Like `ask` with a short time limit, so that a silent agent does not hold up the rollout to other pods. @throws AgentUnreachable */
  async askBriefly(signal: AbortSignal): Promise<AgentState> {
    using limit = new TimeLimit(BRIEF_MS, signal);
    try {
      return await this.ask(limit.signal);
    } catch (error) {
      signal.throwIfAborted();
      this.knowledge.lose();
      this.report();
      if (!limit.expired) throw error;
      throw new AgentUnreachable(`the agent did not answer within ${BRIEF_MS} ms`, { cause: error });
    }
  }

  /** Requests the stored plan when the pod has a plan that this process does not know. */
  async learnPlan(signal: AbortSignal): Promise<void> {
    if (!this.#recall()) await this.#readPlan(signal);
    this.#isPlanUnread = false;
  }

  async #readPlan(signal: AbortSignal): Promise<void> {
    const { plans } = this.#options;
    await plans.reading(async () => {
      // While this download waited for its turn, the pod may have received a plan that this process already knows.
      if (this.#recall()) return;
      const { plan, ...state } = await this.client.state({ plan: true }, signal);
      const { applied } = state;
      this.knowledge.learn(state);
      const stored = plan == null || applied === null ? undefined : plans.read(plan, applied);
      if (stored !== undefined) this.#remember(stored);
    });
  }

  /** Looks up the pod's applied plan among the plans in memory. Returns false if it must be downloaded from the agent. */
  #recall(): boolean {
    const { knowledge } = this;
    if (!knowledge.isForeign) return true;
    const sent = this.#options.plans.byId(this.state?.applied ?? '');
    if (sent !== undefined) this.#remember(sent);
    return sent !== undefined;
  }

  #remember(plan: RenderPlan): void {
    this.knowledge.remember(plan);
    // The agent's state names plans only by id. Resolve those ids again, now that one more plan is known.
    if (this.state !== undefined) this.knowledge.learn(this.state);
  }

  /** Notifies the core if the state changed in a way that matters for deployments. */
  report(): void {
    const signature = this.knowledge.signature();
    if (signature === this.#seen) return;
    this.#seen = signature;
    this.#options.changed();
  }

  /** Marks the pod's current state as reported, so that the core is not notified of a change that this controller made itself. */
  noteSeen(): void {
    this.#seen = this.knowledge.signature();
  }

  /** A long poll, or a check for drift when one is due. */
  #nextRequest(): StateRequest {
    const { clock, settings } = this.#options;
    const { poll, driftInterval } = settings();
    const untilCheck = this.#nextCheck - clock.now();
    const { state } = this;
    if (untilCheck <= 0) {
      this.#nextCheck = clock.now() + driftInterval;
      return { plan: false, verify: true };
    }
    if (state === undefined) return { plan: false };
    const { generation, worker } = state;
    const mostMs = isUnsettled(state) ? UNSETTLED_MS : poll;
    const waitMs = Math.ceil(Math.min(mostMs, poll, untilCheck));
    return { plan: false, after: { generation, worker: worker?.pid ?? 0, waitMs } };
  }
}

function isUnsettled({ applied, inStep, pendingReload }: AgentState): boolean {
  return applied !== null && !inStep && pendingReload === null;
}

/** Longest pause between two repairs of the same difference, milliseconds. */
const LONGEST_MS = 3_600_000;

interface Repaired {
  readonly count: number;
  readonly notBefore: number;
}

/**
 * Decides when the drift of one pod is repaired, which takes a reload. A new difference is repaired at once. One that keeps coming back
 * is repaired again after growing pauses: the reload may not help, e.g. when HAProxy reads a section in another way than the agent.
 */
export class DriftRepairs {
  readonly #repaired = new Map<string, Repaired>();

  /**
   * @param drift All differences of the last check.
   * @param interval Time between two checks, milliseconds.
   * @returns whether to repair them now
   */
  isDue(drift: readonly string[], now: number, interval: number): boolean {
    for (const item of this.#repaired.keys()) if (!drift.includes(item)) this.#repaired.delete(item);
    if (drift.every((item) => now < (this.#repaired.get(item)?.notBefore ?? now))) return false;
    for (const item of drift) {
      const count = (this.#repaired.get(item)?.count ?? 0) + 1;
      // Wait 0, 1, 3, 7, … check intervals between repairs, less half an interval so that timer jitter does not add a whole check.
      const pause = Math.min(LONGEST_MS, interval * (2 ** (count - 1) - 1.5));
      this.#repaired.set(item, { count, notBefore: now + pause });
    }
    return true;
  }
}
