import {
  Bug,
  Cancelled,
  type DeployPlan,
  type Deployment,
  type Hooks,
  type Outcome,
  type Pod,
  type Rendered,
  type Renderer,
  type RenderPlan,
} from '../contract/index.ts';
import type { Trigger } from './changed-objects.ts';
import { EndpointPlans, type Variant } from './endpoint-plans.ts';
import { asError } from '../tools/as-error.ts';
import { PodAttempts } from './pod-attempts.ts';
import type { Release } from './releases.ts';
import type { LoopOptions } from './state.ts';

export interface DeployerOptions extends Pick<LoopOptions, 'fleet' | 'clock' | 'log'> {
  readonly hooks: Pick<Hooks, 'plan' | 'deploy' | 'applied'>;
  readonly renderer: Pick<Renderer, 'withEndpoints'>;
  /** Schedules a call of `refresh` after this many milliseconds. */
  readonly retryIn: (ms: number) => void;
  /** Requests a new render. Called when the pods already have newer endpoints than the render being deployed. */
  readonly onBehind: () => void;
  /** Called when a pod rejected a plan. */
  readonly onRejected: (rendered: Rendered, outcome: Outcome) => void;
}

export interface Wanted extends Partial<Release> {
  readonly rendered: Rendered;
  readonly trigger: Trigger;
  /** False while HAProxy has not checked the render. All other validators have passed it. */
  readonly validated: boolean;
}

/** Deploys the newest render to all pods. A pod that hangs delays no other pod. */
export class Deployer {
  readonly checks: { begun?: string; passed?: string } = {};
  readonly #parts: DeployerOptions;
  readonly #attempts: PodAttempts;
  readonly #endpoints: EndpointPlans;
  readonly #running = new Set<Promise<void>>();
  #wanted: Wanted | undefined;
  /** Set while the endpoints of render `newer` are deployed ahead of its other changes. `merged`: `#wanted` with those endpoints. */
  #ahead: { readonly newer: Release; readonly merged: Wanted | undefined } | undefined;
  #signal: AbortSignal | undefined;
  /** The `RenderPlan.releaseId` of the last deployment. */
  #deployed: string | undefined;
  /** By pod, the id of the last plan that the pod was told had passed validation. */
  readonly #confirmed = new Map<string, string>();
  /** By pod, the id of the plan that was already reported as needing no change there, to avoid repeating the report. */
  readonly #unchanged = new Map<string, string>();
  /** Ids of plans being rolled back. A pod with such a plan gets no deployment meanwhile, unless its HAProxy has reloaded with it. */
  readonly #rollingBack = new Set<string>();
  /** Refused plans. A pod whose own HAProxy loaded one keeps it until there is a newer plan. */
  readonly #refused = new Set<string>();

  constructor(parts: DeployerOptions) {
    this.#parts = parts;
    this.#attempts = new PodAttempts(parts.clock);
    this.#endpoints = new EndpointPlans((next, pod) => this.#diff(next, pod), parts.renderer);
  }

  update(wanted: Wanted, signal: AbortSignal): void {
    this.#refused.clear();
    if (wanted.validated) this.#endpoints.isStopped = false;
    this.#want(wanted, this.#ahead?.newer);
    this.#signal = signal;
    if (this.#ahead?.merged !== undefined) this.#parts.onBehind();
    this.refresh();
  }

  /** Deploys only the endpoints of this render. They stay on the pods until a newer render is deployed. */
  updateEndpoints(newer: Release): void {
    if (this.#endpoints.isStopped) return;
    this.#want(this.#wanted, newer, this.#ahead?.merged?.rendered);
    this.refresh();
  }

  /** @param sent `wanted` with the endpoints that were sent ahead before. A backend keeps them if its newest ones need a reload. */
  #want(wanted: Wanted | undefined, newer: Release | undefined, sent?: Rendered): void {
    this.#wanted = wanted;
    this.#ahead = undefined;
    if (!wanted || !newer || newer.job < (wanted.job ?? 0) || newer.input.config !== wanted.input?.config)
      return;
    const rendered = this.#parts.renderer.withEndpoints(sent ?? wanted.rendered, newer.rendered) ?? sent;
    const differs = rendered !== undefined && rendered.plan.id !== wanted.rendered.plan.id;
    this.#ahead = { newer, merged: differs ? { ...newer, rendered, validated: false } : undefined };
    if (differs) this.#endpoints.addVariant({ rendered, of: wanted.rendered.plan.id });
  }

  get isAhead(): boolean {
    return this.#ahead?.merged !== undefined;
  }

  /** The variants that pods have begun to hold. HAProxy has not checked them. */
  takeHeldVariants(): readonly Variant[] {
    return this.#endpoints.takeHeld(this.#parts.fleet.pods());
  }

  /**
   * HAProxy refused a variant: endpoints go out with their render only, until one passes. Returns false and changes nothing
   * if the variant and the plan below it are replaced everywhere.
   */
  stopVariants({ rendered: { plan }, of }: Variant): boolean {
    const isHeld = this.#parts.fleet.pods().some((pod) => pod.applied === plan.id && pod.loaded !== plan.id);
    if (!isHeld && !(this.isAhead && this.#wanted?.rendered.plan.id === of)) return false;
    this.#endpoints.isStopped = true;
    this.#ahead = undefined;
    return true;
  }

  /** HAProxy passed the plan after its deployment: pods may mark it as their last known good. */
  confirm(plan: RenderPlan): void {
    this.checks.passed = plan.id;
    this.#endpoints.isStopped = false;
    if (this.#wanted?.rendered.plan.id !== plan.id || this.#wanted.validated) return;
    this.#wanted = { ...this.#wanted, validated: true };
    this.refresh();
  }

  /** Rolls back every pod whose own HAProxy did not load the plan. */
  async rollBack(plan: RenderPlan, accepted: Wanted | undefined, signal: AbortSignal): Promise<void> {
    const { fleet, log } = this.#parts;
    this.#refused.add(plan.id);
    this.#rollingBack.add(plan.id);
    const isNewest = this.#wanted?.rendered.plan.id === plan.id;
    if (isNewest) this.#want(accepted, this.#ahead?.newer);
    try {
      // When the newest plan is rolled back, the accepted plan is deployed next, so a pod may wait for that instead of reverting. Pods
      // that are stuck on an older refused plan must revert.
      const outcomes = await fleet.revert(plan.id, signal, isNewest ? accepted?.rendered.plan.id : undefined);
      for (const { pod, result, message } of outcomes)
        log.warn({ pod, result, reason: message, planId: plan.id }, 'rolled back a plan on a pod');
    } catch (error) {
      if (!signal.aborted) log.error({ err: error, planId: plan.id }, 'a rollback failed');
    } finally {
      this.#rollingBack.delete(plan.id);
      if (!signal.aborted) this.#parts.retryIn(0);
    }
  }

  /** Ids of plans that `haproxy -c` is checking or that were sent to pods. A pod may run such a plan before its agent reports that. */
  get underWay(): readonly (string | undefined)[] {
    return [...this.#attempts.planIds, this.checks.begun];
  }

  /** Plans the deployment for all pods again, and sends what they lack. */
  refresh(): void {
    const wanted = this.#ahead?.merged ?? this.#wanted;
    if (wanted === undefined || this.#signal?.aborted !== false) return;
    const { rendered } = wanted;
    const [pods, now] = [this.#parts.fleet.pods(), this.#parts.clock.now()];
    this.#attempts.keepOnly(pods);
    this.#endpoints.remember(rendered);
    this.#endpoints.keepOnly(pods);
    const names = new Set(pods.map(({ name }) => name));
    for (const byPod of [this.#confirmed, this.#unchanged])
      for (const name of byPod.keys()) if (!names.has(name)) byPod.delete(name);
    const plans = pods
      .filter((pod) => !this.#isLeftAlone(pod) && this.#attempts.mayTry(pod, rendered.plan))
      .map((pod) => this.#endpoints.complete(this.#diff(rendered.plan, pod), pod, rendered));
    for (const { pod, mode } of plans) if (mode === 'noop') this.#attempts.settled(pod);
    const due = this.#due(wanted, plans);
    if (due.length > 0) this.#start(wanted, due, pods, this.#signal);
    const next = this.#attempts.nextTry(now);
    if (next !== undefined) this.#parts.retryIn(next);
  }

  /** Resolves when no deployment runs any more. */
  async idle(): Promise<void> {
    while (this.#running.size > 0) await Promise.all(this.#running);
  }

  #diff(next: RenderPlan, pod: Pod): DeployPlan {
    const plan = this.#parts.hooks.plan.call(Object.freeze({ next, pod }));
    if (plan === undefined) throw new Bug('no plugin planned');
    return plan;
  }

  /** Drops deployments that change nothing on a pod and were already reported, so that a new pod causes no reports about the others. */
  #due({ rendered: { plan }, validated }: Wanted, plans: readonly DeployPlan[]): readonly DeployPlan[] {
    if (plan.releaseId !== this.#deployed) return plans;
    const isChange = ({ pod, mode }: DeployPlan): boolean =>
      mode !== 'noop' || (validated && this.#confirmed.get(pod) !== plan.id);
    if (!plans.some(isChange)) return [];
    return plans.filter((each) => isChange(each) || this.#unchanged.get(each.pod) !== plan.id);
  }

  #isLeftAlone({ applied, loaded }: Pod): boolean {
    if (applied === undefined) return false;
    return loaded === applied ? this.#refused.has(applied) : this.#rollingBack.has(applied);
  }

  #start(wanted: Wanted, plans: readonly DeployPlan[], pods: readonly Pod[], signal: AbortSignal): void {
    const { rendered, trigger, validated } = wanted;
    const { id, releaseId } = rendered.plan;
    // This deployment only tells pods that their plan is validated, so observers get no report.
    const isConfirmation = releaseId === this.#deployed && plans.every(({ mode }) => mode === 'noop');
    this.#deployed = releaseId;
    const byName = new Map(pods.map((pod) => [pod.name, pod]));
    for (const { pod, mode } of plans) {
      if (validated) this.#confirmed.set(pod, id);
      if (mode === 'noop') this.#unchanged.set(pod, id);
      else this.#unchanged.delete(pod);
      this.#attempts.began(byName.get(pod)!, rendered.plan, mode);
    }
    const deployment = { rendered, plans: Object.freeze(plans), validated, checks: { ...this.checks } };
    const run = this.#run(Object.freeze(deployment), isConfirmation ? undefined : trigger, signal);
    this.#running.add(run);
    void run.finally(() => this.#running.delete(run));
  }

  async #run(deployment: Deployment, trigger: Trigger | undefined, signal: AbortSignal): Promise<void> {
    const { hooks, clock, log } = this.#parts;
    const { rendered, plans } = deployment;
    const start = clock.now();
    const missing = new Set(plans.map(({ pod }) => pod));
    const outcomes: Outcome[] = [];
    const add = (outcome: Outcome): void => {
      if (!missing.delete(outcome.pod))
        throw new Bug(`the deployment expects no outcome of pod "${outcome.pod}"`);
      outcomes.push(Object.freeze({ ...outcome }));
      this.#ended(outcome, rendered, signal);
    };
    let failure = 'no outcome was reported';
    try {
      await hooks.deploy.promise(deployment, { add, outcomes }, { signal, caller: 'reconcile' });
    } catch (error) {
      if (!(error instanceof Cancelled))
        log.error({ err: error, planId: rendered.plan.id }, 'a deployment failed');
      failure = asError(error).message;
    }
    for (const pod of missing)
      add({ pod, result: 'unreachable', reasons: [], message: failure, durationMs: 0 });
    const end = clock.now();
    if (signal.aborted || trigger === undefined) return;
    const { changes, since } = trigger;
    const facts = Object.freeze({ durationMs: end - start, changes, sinceChangeMs: end - since });
    hooks.applied.call(rendered.plan, Object.freeze(outcomes), facts);
  }

  #ended(outcome: Outcome, rendered: Rendered, signal: AbortSignal): void {
    const { log } = this.#parts;
    const { pod, result, reasons, stage, message, durationMs } = outcome;
    if (signal.aborted) return this.#attempts.settled(pod);
    this.#attempts.ended(outcome);
    const isFailure = result === 'rejected' || result === 'unreachable';
    if (isFailure || result === 'held') this.#confirmed.delete(pod);
    const fields = { pod, result, stage, reason: message, durationMs, planId: rendered.plan.id };
    if (isFailure) log.warn(fields, 'a deployment to a pod failed');
    else if (result === 'held') log.info({ ...fields, reasons }, 'a pod waits for its turn');
    else if (result === 'reload' || result === 'scheduled')
      log.info({ ...fields, reasons }, 'deployed a plan to a pod');
    else if (result !== 'noop') log.info(fields, 'deployed a plan to a pod');
    // If a pod failed to reload an interim endpoints-only update, stop sending it to all pods. Other failures concern only that pod.
    if (stage === 'reload' && rendered === this.#ahead?.merged?.rendered) this.#ahead = undefined;
    if (result === 'rejected') this.#parts.onRejected(rendered, outcome);
    this.#parts.retryIn(0);
  }
}
