import type { Outcome } from '@haptic/core/contract';
import type { AgentSettings } from '../agent-settings.ts';
import { ReloadLane } from './reload-lane.ts';
import { WaveGroup, type Member, type Place, type Trial, type WaveOrder } from './wave-group.ts';

export interface WavesOptions {
  /** Returns the time of the monotonic clock, in milliseconds. */
  readonly now: () => number;
  readonly settings: () => AgentSettings['waves'];
  /** Pods whose agents answer. */
  readonly members: () => readonly Member[];
  /** Called when a queued pod may be deployed to, or its reason for waiting changes. */
  readonly released: () => void;
}

/** Whether a deployment may begin, or why its pod must wait. */
export type Entry =
  | { readonly kind: 'go'; readonly order: WaveOrder; readonly place: Place }
  | { readonly kind: 'queued'; readonly reason: string; readonly message?: string };

interface Queued {
  readonly order: WaveOrder;
  readonly reason: string;
}

/** A canary pod that keeps getting new plans delays the other pods by at most this multiple of the soak time. */
const PATIENCE = 5;

/**
 * Orders deployments: a risky change goes to one canary pod of each HAProxy version first, and the pods never all
 * reload at once. A queued pod is planned again when it may go, so that it gets the newest plan.
 */
export class Waves {
  readonly lane: ReloadLane;
  readonly #options: WavesOptions;
  readonly #groups = new Map<string, WaveGroup>();
  /** The waiting deployments by pod, in order of arrival. */
  readonly #queued = new Map<string, Queued>();

  constructor(options: WavesOptions) {
    this.#options = options;
    const width = (): number => Math.min(options.settings().size, options.members().length - 1);
    this.lane = new ReloadLane(options.now, width);
  }

  queuedPlan(pod: string): string | undefined {
    return this.#queued.get(pod)?.order.planId;
  }

  enter(order: WaveOrder): Entry {
    const place = this.#placeOf(order);
    this.#queued.delete(order.pod);
    if (place.kind === 'wait' || (order.loads && !this.lane.tryTake(order.pod))) {
      const reason = this.#reasonOf(place);
      this.#queued.set(order.pod, { order, reason });
      const message = place.kind === 'wait' ? place.halted : undefined;
      return { kind: 'queued', reason, ...(message !== undefined && { message }) };
    }
    this.#group(order.version).began(order, place, this.#options.now());
    return { kind: 'go', order, place };
  }

  /** Records the end of a deployment. If the pod is the canary, returns the trial whose health check begins now. */
  ended(
    { order, place }: Extract<Entry, { kind: 'go' }>,
    outcome: Pick<Outcome, 'result' | 'stage' | 'message'>,
  ): Trial | undefined {
    if (order.loads) this.lane.free(order.pod);
    const trial = this.#group(order.version).ended(order, place, outcome);
    this.recheck();
    return trial;
  }

  /** Removes a pod from the queue because it already runs its plan. */
  leave(pod: string): void {
    this.#queued.delete(pod);
  }

  soakOf({ since }: Trial): number {
    const { settings, now } = this.#options;
    const { soak } = settings();
    return Math.min(soak, Math.max(0, since + PATIENCE * soak - now()));
  }

  /** Records the result of the canary's health check. Returns false if the pod has begun another trial meanwhile. */
  checked(version: string | undefined, trial: Trial, problem?: string): boolean {
    const group = this.#group(version);
    if (group.trial !== trial) return false;
    if (problem === undefined) group.passed(trial);
    else group.healthCheckFailed(trial, problem);
    this.recheck();
    return true;
  }

  /** Ends a canary trial without a result: the pod's health is unknown or irrelevant. */
  abandon(version: string | undefined, trial: Trial): void {
    this.#group(version).abandon(trial);
    this.recheck();
  }

  /** Whether the rollout is still halted because this pod failed its health check. */
  isUnhealthy(version: string | undefined, pod: string): boolean {
    return this.#group(version).unhealthy?.pod === pod;
  }

  recovered(version: string | undefined, pod: string): void {
    this.#group(version).recovered(pod);
    this.recheck();
  }

  /** Withdraws a plan, so that no further pod gets it. */
  rollBack(planId: string): void {
    for (const group of this.#groups.values()) {
      if (group.trial?.planId === planId) group.abandon(group.trial);
    }
    for (const [pod, { order }] of this.#queued) if (order.planId === planId) this.#queued.delete(pod);
    this.recheck();
  }

  /** Forgets all results, at the beginning of a leader term. */
  reset(): void {
    this.#groups.clear();
    this.#queued.clear();
  }

  /** Re-evaluates queued pods, and releases those that may be deployed to or whose reason for waiting has changed. */
  recheck(): void {
    this.lane.admit();
    const members = this.#options.members();
    for (const [version, group] of this.#groups) {
      group.keepOnly(members.filter((member) => keyOf(member.version) === version));
    }
    const ids = new Set(members.map(({ id }) => id));
    let isReleased = false;
    for (const [pod, { order, reason }] of this.#queued) {
      if (!ids.has(pod)) {
        // Drop an unreachable pod from the queue; it is planned again when it responds.
        this.#queued.delete(pod);
        continue;
      }
      const place = this.#placeOf(order);
      const mayGo = place.kind !== 'wait' && (!order.loads || this.lane.isFreeFor(pod));
      if (!mayGo && this.#reasonOf(place) === reason) continue;
      if (mayGo && order.loads) this.lane.reserve(pod);
      this.#queued.delete(pod);
      isReleased = true;
    }
    if (isReleased) this.#options.released();
  }

  #placeOf(order: WaveOrder): Place {
    const members = this.#options.members().filter(({ version }) => version === order.version);
    return this.#group(order.version).placeOf(order, members);
  }

  #reasonOf(place: Place): string {
    if (place.kind !== 'wait') return 'wave_turn';
    const name = this.#options.members().find(({ id }) => id === place.on)?.name ?? place.on;
    return `${place.halted === undefined ? 'wave_waits' : 'wave_halted'}:${name}`;
  }

  #group(version: string | undefined): WaveGroup {
    const key = keyOf(version);
    const known = this.#groups.get(key) ?? new WaveGroup();
    this.#groups.set(key, known);
    return known;
  }
}

function keyOf(version: string | undefined): string {
  return version ?? '';
}
