import type { Outcome } from '@haptic/core/contract';
import { RecentSet } from './recent-set.ts';

/** A pod whose agent answers. */
export interface Member {
  readonly id: string;
  readonly name: string;
  readonly version: string | undefined;
  readonly runs: string | undefined;
}

/** The properties of a deployment to one pod that decide its place in the rollout. */
export interface WaveOrder {
  readonly pod: string;
  readonly version: string | undefined;
  readonly planId: string;
  readonly loads: boolean;
  /** The kinds of runtime operations, e.g. `map.set`. A kind that has not yet succeeded on a pod goes to a canary first. */
  readonly kinds: readonly string[];
}

/**
 * A pod's role in a rollout. `plain`: the change needs no canary. `follow`: a healthy pod already runs the plan.
 * `alone`: there is no other pod. `lead`: this pod is the canary. `wait`: another pod is the canary.
 */
export type Place =
  | { readonly kind: 'plain' | 'follow' | 'alone' | 'lead' }
  | { readonly kind: 'wait'; readonly on: string; readonly halted?: string };

/** A canary trial: one pod gets a change while the others wait. */
export interface Trial {
  /** Id of the pod. */
  readonly pod: string;
  readonly planId: string;
  readonly kinds: readonly string[];
  /** When the other pods began to wait for the canary. A newer plan that replaces a running trial keeps this time. */
  readonly since: number;
}

interface Halt {
  readonly pod: string;
  readonly planId: string;
  readonly message: string;
  /** The pod runs the plan, and its health check failed. */
  readonly isUnhealthy: boolean;
}

/** Failure stages that mean the plan itself is bad. The others are specific to a pod, e.g. a full disk or a port in use. */
const VERDICT_STAGES: ReadonlySet<string> = new Set(['reload', 'verify']);

/** The canary state for the pods of one HAProxy version: which pod gets a risky change first, and the result. */
export class WaveGroup {
  /** Kinds of changes (see `kindsOf`) that succeeded in this leader term and need no further canary. */
  readonly #seen = new RecentSet(4_096);
  /** The last plan that each pod accepted. */
  readonly #taken = new Map<string, string>();
  #trial: Trial | undefined;
  #halt: Halt | undefined;

  get trial(): Trial | undefined {
    return this.#trial;
  }

  /** The pod whose health check failed, and its plan. */
  get unhealthy(): Pick<Halt, 'pod' | 'planId'> | undefined {
    return this.#halt?.isUnhealthy === true ? this.#halt : undefined;
  }

  placeOf(order: WaveOrder, members: readonly Member[]): Place {
    const { pod, planId, loads } = order;
    const isKnown = this.#seen.hasAll(order.kinds);
    if (!loads && isKnown) return { kind: 'plain' };
    const others = members.filter(({ id }) => id !== pod);
    if (loads && others.some((member) => this.#proves(member, planId))) return { kind: 'follow' };
    const halt = this.#halt;
    // This pod failed its health check with this plan. Sending it the plan again is no new trial, so the rollout stays halted.
    if (halt?.isUnhealthy === true && halt.pod === pod && halt.planId === planId) return { kind: 'follow' };
    if (halt !== undefined && halt.pod !== pod && others.some(({ id }) => id === halt.pod)) {
      const isHalted = halt.isUnhealthy || halt.planId === planId;
      return { kind: 'wait', on: halt.pod, ...(isHalted && { halted: halt.message }) };
    }
    if (this.#trial !== undefined && this.#trial.pod !== pod) return { kind: 'wait', on: this.#trial.pod };
    return { kind: others.length === 0 ? 'alone' : 'lead' };
  }

  began({ pod, planId, kinds }: WaveOrder, { kind }: Place, now: number): void {
    if (kind === 'plain') this.#taken.set(pod, planId);
    else this.#taken.delete(pod);
    if (kind !== 'lead' || this.#isTried(pod, planId)) return;
    this.#trial = { pod, planId, kinds, since: this.#trial?.since ?? now };
  }

  /** Records the end of a deployment. If the pod is the canary, returns the trial whose health check begins now. */
  ended(
    order: WaveOrder,
    { kind }: Place,
    outcome: Pick<Outcome, 'result' | 'stage' | 'message'>,
  ): Trial | undefined {
    const { pod, planId, kinds } = order;
    const { result, stage, message = '' } = outcome;
    const isTaken = result !== 'rejected' && result !== 'unreachable';
    if (isTaken) this.#taken.set(pod, planId);
    else this.#taken.delete(pod);
    // Lift a halt caused by this pod rejecting an earlier deployment: the new outcome supersedes that rejection.
    if (this.#halt?.pod === pod && !this.#halt.isUnhealthy) this.#halt = undefined;
    if (kind === 'alone' && isTaken) this.#seen.add(kinds);
    if (kind !== 'lead' || !this.#isTried(pod, planId)) return undefined;
    if (isTaken) return this.#trial;
    this.#trial = undefined;
    if (result === 'rejected' && VERDICT_STAGES.has(stage ?? ''))
      this.#halt = { pod, planId, message, isUnhealthy: false };
    return undefined;
  }

  passed(trial: Trial): void {
    if (this.#trial !== trial) return;
    this.#seen.add(trial.kinds);
    this.#trial = undefined;
    this.#halt = undefined;
  }

  healthCheckFailed({ pod, planId }: Pick<Trial, 'pod' | 'planId'>, message: string): void {
    this.#trial = undefined;
    this.#halt = { pod, planId, message, isUnhealthy: true };
  }

  /** Resumes a halted rollout after the unhealthy pod has passed a later health check. */
  recovered(pod: string): void {
    if (this.#halt?.pod === pod) this.#halt = undefined;
  }

  /** Ends a canary trial without a result, so that another pod can become the canary. */
  abandon(trial: Trial): void {
    if (this.#trial === trial) this.#trial = undefined;
  }

  /** Forgets pods that are gone or do not answer. */
  keepOnly(members: readonly Member[]): void {
    const ids = new Set(members.map(({ id }) => id));
    for (const id of this.#taken.keys()) if (!ids.has(id)) this.#taken.delete(id);
    if (this.#trial !== undefined && !ids.has(this.#trial.pod)) this.#trial = undefined;
    if (this.#halt !== undefined && !ids.has(this.#halt.pod)) this.#halt = undefined;
  }

  #isTried(pod: string, planId: string): boolean {
    return this.#trial?.pod === pod && this.#trial.planId === planId;
  }

  #proves({ id, runs }: Member, planId: string): boolean {
    if (id === this.#trial?.pod || id === this.unhealthy?.pod) return false;
    return runs === planId || this.#taken.get(id) === planId;
  }
}
