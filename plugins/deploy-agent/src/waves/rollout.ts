import {
  type Deployment,
  type Outcome,
  withoutSecretWords,
  type OutcomeCollector,
  type PluginContext,
} from '@haptic/core/contract';
import type { AgentSettings } from '../agent-settings.ts';
import { atMost } from '../at-most.ts';
import { deployedId, type Order } from '../pods/order.ts';
import type { PodRegistry } from '../pods/pod-registry.ts';
import type { PodSession } from '../pods/pod-session.ts';
import { healthProblem, type Sample } from './health-check.ts';
import { kindsOf } from './novelty.ts';
import { queued, unreachable, RollBacks } from './roll-backs.ts';
import { SLOT_MS } from './reload-lane.ts';
import type { Trial, WaveOrder } from './wave-group.ts';
import { Waves, type Entry } from './waves.ts';

/** The time between winning and losing the lease. */
export interface RolloutTerm {
  /** Identifies the leader term. */
  readonly id: object;
  readonly signal: AbortSignal;
}

export interface RolloutOptions extends Pick<PluginContext, 'clock' | 'log'> {
  readonly registry: Pick<PodRegistry, 'sessions' | 'byName' | 'known'>;
  readonly settings: () => Pick<AgentSettings, 'waves'>;
  readonly term: () => RolloutTerm;
  readonly changed: () => void;
}

type Going = Extract<Entry, { kind: 'go' }>;

/** Time between two health checks of a pod whose health check failed, milliseconds. */
const RECHECK_MS = 60_000;
/** How long the first deployment waits for the first answers of all pods, milliseconds. */
const FIRST_ANSWERS_MS = 2_000;
/** Time between two checks of a scheduled reload, milliseconds. */
const PENDING_MS = 100;

/** For how many plans the rollout remembers their variants: copies without the listeners that some pod could not bind. */
const MOST_VARIANTS = 16;

/** Deploys to the pods. A risky change goes to one canary pod first. */
export class Rollout {
  readonly #options: RolloutOptions;
  readonly #waves: Waves;
  readonly #rollBacks: RollBacks;
  #term: object | undefined;
  #hasMetPods = false;
  /** By plan id, the variants that pods got instead because they could not bind some listeners. */
  readonly #variants = new Map<string, ReadonlySet<string>>();

  constructor(options: RolloutOptions) {
    const { registry, settings, clock, log } = options;
    this.#options = options;
    this.#waves = new Waves({
      now: () => clock.now(),
      settings: () => settings().waves,
      members: () =>
        registry.sessions.flatMap(({ id, name, state, stops, version, runs }) =>
          state === undefined || stops ? [] : [{ id, name, version, runs }],
        ),
      released: () => this.#released(),
    });
    this.#rollBacks = new RollBacks(this.#waves, log);
  }

  /** Id of the plan that is withheld from a pod, because the pod is terminating or waits for its turn. */
  heldPlan({ id, stops, skippedPlan }: PodSession): string | undefined {
    return stops ? skippedPlan : this.#waves.queuedPlan(id);
  }

  /** Called when a pod is added, removed or reports another state. */
  podsChanged(): void {
    this.#waves.recheck();
    const { registry, term } = this.#options;
    const { id, signal } = term();
    if (id !== this.#term || signal.aborted) return;
    for (const session of registry.sessions.filter(({ overdue }) => overdue !== undefined))
      this.#inBackground(() => this.#rollBacks.revertOverdue(session, signal), session);
  }

  /** Reports one outcome for every pod of the deployment. */
  async deploy(
    { plans, rendered, validated, checks }: Deployment,
    outcomes: OutcomeCollector,
    signal: AbortSignal,
  ): Promise<void> {
    this.#enterTerm();
    const kinds = new Map(this.#options.registry.sessions.map(({ id, kind }) => [id, kind]));
    await this.#firstAnswers(signal);
    const orders = plans.map((plan): Order => ({ plan, rendered, validated, checks }));
    // Deploy first to pods that need no reload: once one pod runs the plan, the others need no canary.
    const reloads = ({ plan }: Order): boolean => plan.mode === 'reload';
    const sorted = [...orders.filter((order) => !reloads(order)), ...orders.filter(reloads)];
    await Promise.all(sorted.map(async (order) => outcomes.add(await this.#deploy(order, kinds, signal))));
  }

  async revert(plan: string, signal: AbortSignal, accepted?: string): Promise<readonly Outcome[]> {
    const sessions = this.#options.registry.sessions
      // Terminating pods must not reload.
      .filter(({ stops }) => !stops)
      // Skip pods whose last known good is not the newest valid plan (`accepted`), as when changes arrive faster than they are validated.
      // Reverting those pods would bring back removed routes and endpoints.
      .filter(({ state }) => accepted === undefined || state === undefined || state.lkg === accepted);
    this.#enterTerm();
    const answers = [plan, ...(this.#variants.get(plan) ?? [])].flatMap((id) => {
      this.#waves.rollBack(id);
      for (const session of sessions) session.rollBack(id);
      return sessions.map((session) => this.#rollBacks.revert(session, id, signal));
    });
    return (await Promise.all(answers)).filter((outcome) => outcome !== undefined);
  }

  #enterTerm(): void {
    const { id } = this.#options.term();
    if (this.#term === id) return;
    this.#term = id;
    this.#waves.reset();
    for (const session of this.#options.registry.sessions) session.forgetRolledBack();
  }

  /** Waits for the first poll of every pod, so that the fastest pod is not mistaken for the only one. */
  async #firstAnswers(signal: AbortSignal): Promise<void> {
    if (this.#hasMetPods) return;
    const { registry, clock } = this.#options;
    const asked = registry.known.then(() => Promise.all(registry.sessions.map((session) => session.asked)));
    await atMost(FIRST_ANSWERS_MS, asked, clock, signal);
    this.#hasMetPods = true;
  }

  /** Deploys to one pod, or queues it. @param kinds Each pod's HAProxy version and paths at the time the deployment was planned. */
  async #deploy(
    complete: Order,
    kinds: ReadonlyMap<string, string | undefined>,
    signal: AbortSignal,
  ): Promise<Outcome> {
    const { pod } = complete.plan;
    const session = this.#options.registry.byName(pod);
    if (session === undefined) return unreachable(pod, complete.plan.reasons, new Error('the pod is gone'));
    try {
      const order = session.bindable(complete);
      this.#noteVariant(order);
      const { mode, reasons } = order.plan;
      if (mode === 'noop') {
        this.#waves.leave(session.id);
        if (order.validated) session.confirm(order.rendered, this.#options.term().signal);
        return { pod, result: 'noop', reasons, durationMs: 0 };
      }
      // Stay synchronous for reachable pods, so that they enter the rollout in order: each decision affects the next
      // pod.
      const wasSilent = session.state === undefined;
      if (wasSilent) await session.reach(signal);
      // The deployment to a silent pod was planned as a reload. If the pod still runs a known plan, less may do.
      const isKnownAgain = wasSilent && session.pod().baseline !== undefined;
      const { isPlanUnread } = session;
      if (isPlanUnread) await session.readPlan(signal);
      if (isKnownAgain || isPlanUnread || kinds.get(session.id) !== session.kind)
        return queued(pod, [...reasons, 'answered_meanwhile']);
      if (session.stops) return await this.#deployLast(session, order, signal);
      const entry = this.#waves.enter(waveOrder(order, session));
      if (entry.kind === 'queued') {
        await this.#sendEndpoints(session, order, signal);
        return queued(pod, [...reasons, entry.reason], entry.message);
      }
      const outcome = await this.#go(session, order, entry, signal);
      if (outcome.stage !== 'bind') return outcome;
      if (session.bindable(complete) !== complete)
        return await this.#deployRest(complete, outcome, kinds, signal);
      await this.#sendEndpoints(session, order, signal);
      return outcome;
    } catch (error) {
      return unreachable(pod, complete.plan.reasons, error);
    }
  }

  /** After a pod failed to bind an address: deploys everything but that listener, and reports the failure. */
  async #deployRest(
    complete: Order,
    failure: Outcome,
    kinds: ReadonlyMap<string, string | undefined>,
    signal: AbortSignal,
  ): Promise<Outcome> {
    const rest = await this.#deploy(complete, kinds, signal);
    if (['rejected', 'unreachable', 'held'].includes(rest.result)) return rest;
    return { ...failure, message: `${failure.message}; everything else is deployed` };
  }

  /** Remembers that a pod got a variant of a plan, so that a rollback of the plan includes the variant. */
  #noteVariant({ rendered, variantOf }: Order): void {
    if (variantOf === undefined) return;
    this.#variants.set(variantOf, new Set([...(this.#variants.get(variantOf) ?? []), rendered.plan.id]));
    for (const oldest of [...this.#variants.keys()].slice(0, -MOST_VARIANTS)) this.#variants.delete(oldest);
  }

  /** Deploys to a terminating pod: only what needs no reload. */
  async #deployLast(session: PodSession, order: Order, signal: AbortSignal): Promise<Outcome> {
    const { mode, reasons } = order.plan;
    if (mode !== 'reload') return await session.deploy(order, signal);
    session.skippedPlan = deployedId(order);
    await this.#sendEndpoints(session, order, signal);
    return queued(session.name, [...reasons, 'pod_stops']);
  }

  async #go(session: PodSession, order: Order, entry: Going, signal: AbortSignal): Promise<Outcome> {
    let outcome: Outcome | undefined;
    let before: Sample | undefined;
    try {
      const leads = entry.place.kind === 'lead';
      if (leads || entry.order.loads) await session.answersNow(signal);
      if (leads) before = await session.health(signal);
      outcome = await session.deploy(order, signal);
      // The pod rejected the plan and keeps its previous one, so send at least the endpoint changes.
      if (outcome.result === 'rejected' && outcome.stage !== 'bind')
        await this.#sendEndpoints(session, order, signal);
      return outcome;
    } finally {
      const ended = outcome ?? { result: 'unreachable' };
      if (ended.result === 'scheduled')
        this.#inBackground(() => this.#awaitReload(session, order, entry, before), session);
      else this.#ended(session, entry, ended, before);
    }
  }

  /** Keeps the endpoints of a pod current while it cannot take the new plan, by applying only their changes to the plan that it runs. */
  async #sendEndpoints(session: PodSession, { plan, checks }: Order, signal: AbortSignal): Promise<void> {
    const meanwhile = plan.meanwhile?.();
    if (meanwhile === undefined || session.state?.applied !== meanwhile.plan.from) return;
    const { result, message } = await session.deploy({ ...meanwhile, validated: false, checks }, signal);
    const fields = { pod: session.name, result, reason: message };
    this.#options.log.info(fields, 'updated the endpoints of a pod that waits for a plan');
  }

  #ended(
    session: PodSession,
    entry: Going,
    outcome: Pick<Outcome, 'result' | 'stage' | 'message'>,
    before: Sample | undefined,
  ): void {
    const trial = this.#waves.ended(entry, outcome);
    if (trial !== undefined)
      this.#inBackground(() => this.#watch(session, entry.order, trial, before), session);
  }

  /** Waits for a scheduled reload, whose outcome is known only then. */
  async #awaitReload(
    session: PodSession,
    { rendered }: Order,
    entry: Going,
    before: Sample | undefined,
  ): Promise<void> {
    const { clock } = this.#options;
    const signal = this.#whileThere(session);
    while (session.state != null && session.state.pendingReload !== null && !signal.aborted)
      await clock.sleep(PENDING_MS, signal).catch(() => {});
    const last = session.state?.lastApply;
    const { outcome = 'rejected', stage, message } = last ?? {};
    const ended = {
      result: last == null || session.left.aborted ? ('unreachable' as const) : outcome,
      ...(stage !== undefined && { stage }),
      ...(message !== undefined && { message: withoutSecretWords(message, rendered) }),
    };
    this.#ended(session, entry, ended, before);
  }

  /** Observes the health of the canary pod for the soak time. */
  async #watch(
    session: PodSession,
    { version }: WaveOrder,
    trial: Trial,
    before: Sample | undefined,
  ): Promise<void> {
    const { clock, log, settings } = this.#options;
    const signal = this.#whileThere(session);
    try {
      const problem = await this.#checkHealth(session, this.#waves.soakOf(trial), before);
      if (problem === 'unknown') return this.#waves.abandon(version, trial);
      if (this.#waves.checked(version, trial, problem) && problem !== undefined)
        log.error({ pod: session.name, planId: trial.planId, reason: problem }, 'a wave was halted');
    } catch (error) {
      this.#waves.abandon(version, trial);
      throw error;
    }
    // Keep checking the unhealthy pod: the cause may be unrelated to the plan, and the pod may recover.
    while (this.#waves.isUnhealthy(version, trial.pod) && !signal.aborted) {
      await clock.sleep(RECHECK_MS, signal);
      const problem = await this.#checkHealth(session, settings().waves.soak, before);
      if (problem === undefined) this.#waves.recovered(version, trial.pod);
    }
  }

  async #checkHealth(
    session: PodSession,
    ms: number,
    before: Sample | undefined,
  ): Promise<string | undefined> {
    const { clock } = this.#options;
    const signal = this.#whileThere(session);
    const after = await session.health(signal);
    await clock.sleep(ms, signal);
    const later = await session.health(signal);
    return after === undefined || later === undefined ? 'unknown' : healthProblem(before, after, later);
  }

  /** Asks the core to replan pods whose turn has come. A reserved reload slot expires if its pod does not use it. */
  #released(): void {
    const { changed, clock, term } = this.#options;
    changed();
    this.#inBackground(async () => {
      await clock.sleep(SLOT_MS, term().signal);
      this.#waves.recheck();
    });
  }

  /** Aborts when the leader term ends or the pod is removed. */
  #whileThere({ left }: PodSession): AbortSignal {
    return AbortSignal.any([this.#options.term().signal, left]);
  }

  #inBackground(work: () => Promise<void>, session?: PodSession): void {
    const { log, term } = this.#options;
    const signal = session === undefined ? term().signal : this.#whileThere(session);
    work().catch((error: unknown) => {
      if (!signal.aborted) log.error({ err: error }, 'a wave failed');
    });
  }
}

function waveOrder(order: Order, session: PodSession): WaveOrder {
  const { plan, rendered } = order;
  const { baseline } = session.pod();
  return {
    pod: session.id,
    version: session.version,
    planId: deployedId(order),
    loads: plan.mode === 'reload',
    kinds: kindsOf(plan.ops, { next: rendered.plan, before: baseline }),
  };
}
