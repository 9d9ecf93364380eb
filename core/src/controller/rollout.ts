import type { Outcome, Rendered, Verdict } from '../contract/index.ts';
import { describeFinding, verdictError, type Evaluation, type PendingCheck } from '../pipeline/index.ts';
import type { Failure } from '../quarantine/index.ts';
import { Deployer } from './deployer.ts';
import type { Release } from './releases.ts';
import type { Context, State } from './state.ts';
import type { RequeueAfter } from './work-queue.ts';

/** Longest debounce of `haproxy -c` during a burst of changes. If the previous check took less time, that time is the limit. */
const BURST_MS = 1_000;

export type Origin = Omit<Release, 'rendered'>;

/** Deploys renders, publishes them once all validators passed them, and rolls back what HAProxy refuses afterwards. */
export class Rollout {
  readonly #context: Context;
  readonly #state: State;
  readonly #deployer: Deployer;
  #burstMs = 0;
  /** When the pending `haproxy -c` first became due. Limits how long a burst of changes can postpone it. */
  #dueSince: number | undefined;

  constructor(context: Context) {
    const { queue, state } = context;
    this.#context = context;
    this.#state = state;
    this.#deployer = new Deployer({
      ...context,
      retryIn: (ms) => queue.add({ pods: ms }),
      onBehind: () => queue.add({ reconcile: 0 }),
      onRejected: (rendered, outcome) => queue.post(() => this.#rejected(rendered, outcome)),
    });
  }

  /** Deploys a render that HAProxy has not checked yet. */
  deployUnvalidated(pending: PendingCheck, origin: Origin): RequeueAfter {
    const { checks, signal } = this.#state;
    const release = { ...origin, rendered: pending.candidate.rendered, pending };
    this.#state.setDeployed(release);
    this.#deployer.update({ ...release, validated: false }, signal);
    checks.add(release, this.#deployer.underWay);
    return { check: 0 };
  }

  /** Accepts a render that every validator passed; a leader deploys it. */
  deployValidated(evaluation: Evaluation, origin: Origin): void {
    const { checks, signal, isLeading } = this.#state;
    const { rendered, verdict } = evaluation;
    const release = { ...origin, rendered };
    this.#state.setDeployed(release);
    this.#accept(release, verdict);
    if (!isLeading) return;
    this.#deployer.update({ ...release, validated: true }, signal);
    checks.deployedValidated(evaluation);
    this.#publish(release, verdict);
  }

  /** Deploys only the endpoints of a render, on top of the deployed one. */
  deployEndpoints(release: Release): void {
    if (!this.isInDoubt) this.#deployer.updateEndpoints(release);
  }

  /** Makes renders wait for `haproxy -c` before deployment, until one passes. Discards results of jobs that began without this rule. */
  validateFirst(reason: 'refused' | 'no-verdict'): void {
    if (this.#state.checks.enterValidateFirst(reason)) this.#state.invalidate();
  }

  /** Whether the deployed plan should not reach more pods: it has no verdict, and an earlier plan was refused. */
  get isInDoubt(): boolean {
    const { checks, releases } = this.#state;
    return checks.validateFirstReason === 'refused' && releases.deployed !== releases.accepted;
  }

  refreshPods(): RequeueAfter {
    this.#deployer.refresh();
    return { check: 0 };
  }

  /** Asks HAProxy to check the newest deployed plan without a verdict, then others that pods still have. */
  check(): RequeueAfter {
    const { signal, checks, isLeading } = this.#state;
    const next = isLeading ? checks.next() : undefined;
    if (next === undefined) return {};
    const wait = Math.max(next.wait, this.#context.jobs.backgroundWait) || this.#burstWait();
    if (wait > 0) return { check: wait };
    this.#dueSince = undefined;
    const { pending, rendered } = next.release;
    const id = (this.#deployer.checks.begun = rendered.plan.id);
    this.#context.jobs.startInBackground('check', {
      signal,
      run: (signal) =>
        this.#context.pipeline.completeCheck(pending, { signal, caller: 'reconcile', background: true }),
      done: (evaluation) => ({ ...this.#checked(id, evaluation), check: this.#context.jobs.backgroundWait }),
      failed: (error) => {
        this.#context.log.error({ err: error, planId: id }, 'a check of a deployed plan failed');
        return this.#unanswered(id, error.message);
      },
    });
    return {};
  }

  async idle(): Promise<void> {
    await this.#deployer.idle();
  }

  /** Milliseconds to delay `haproxy -c` during a burst: until renders pause for a fifth of the maximum delay, `#burstMs`. */
  #burstWait(): number {
    const now = this.#context.clock.now();
    this.#dueSince ??= now;
    return Math.min(this.#state.lastRender + this.#burstMs / 5, this.#dueSince + this.#burstMs) - now;
  }

  #checked(id: string, evaluation: Evaluation): RequeueAfter {
    const { checks } = this.#state;
    const { verdict, haproxy, durations } = evaluation;
    if (haproxy.kind === 'interrupted') return this.#unanswered(id, haproxy.reason);
    checks.remember(evaluation);
    this.#burstMs = Math.min(durations.judgeMs, BURST_MS);
    const release = checks.get(id);
    if (release === undefined) return {};
    const isNewest = checks.settle(id);
    if (verdict.kind === 'refused') return this.#rollBack(release, verdict);
    this.#context.log.info({ planId: id, ...durations }, 'HAProxy accepted a plan');
    this.#deployer.confirm(release.rendered.plan);
    if (this.#accept(release, verdict)) this.#publish(release, verdict);
    if (isNewest) {
      checks.leaveValidateFirst();
      this.#state.problem = undefined;
    }
    return {};
  }

  /** Handles an inconclusive `haproxy -c`. Pods keep the plan: it may be valid, and a rollback is a risk too. */
  #unanswered(planId: string, reason: string): RequeueAfter {
    const { log } = this.#context;
    log.warn({ planId, reason }, 'HAProxy gave no verdict on a deployed plan, it is asked again');
    if (this.#state.checks.postpone(planId)) {
      this.validateFirst('no-verdict');
      this.#state.problem = verdictError({ kind: 'interrupted', reason, findings: [] });
    }
    return { check: 0 };
  }

  /** Rolls back a refused plan on the pods. The next render leaves out the objects at fault. */
  #rollBack(
    { rendered, input: { view }, trigger: { changes } }: Release,
    verdict: Extract<Verdict, { readonly kind: 'refused' }>,
  ): RequeueAfter {
    const { releases, signal } = this.#state;
    const { hooks, log, renderer } = this.#context;
    const { plan } = rendered;
    this.validateFirst('refused');
    const { accepted } = releases;
    if (releases.deployed?.rendered.plan.id === plan.id) releases.deployed = accepted;
    this.#context.jobs.start('roll back', {
      signal,
      run: (signal) => this.#deployer.rollBack(plan, accepted && { ...accepted, validated: true }, signal),
      done: () => ({}),
      failed: () => ({}),
    });
    hooks.refused.call({ stage: 'validate', plan, verdict, takenBack: { changes } });
    this.#state.problem = verdictError(verdict);
    log.error(
      { err: this.#state.problem, planId: plan.id, takenBack: true },
      'HAProxy refused a deployed plan, it is rolled back',
    );
    renderer.profiles.forget();
    return this.#findCulprit({ kind: 'verdict', rendered, verdict, view });
  }

  /** The HAProxy of a pod refused a plan. This counts even if the validator passed it. */
  #rejected(rendered: Rendered, { stage, message = '' }: Outcome): RequeueAfter {
    const { id } = rendered.plan;
    const { deployed } = this.#state.releases;
    const isNew = deployed?.rendered.plan.id === id && this.#state.rejectedPlan !== id;
    if (stage !== 'reload' || !isNew) return {};
    this.#state.rejectedPlan = id;
    return this.#findCulprit({ kind: 'pod', rendered, message, view: deployed.input.view });
  }

  #findCulprit(failure: Failure): RequeueAfter {
    this.#state.lateFailure = failure;
    this.#state.invalidate();
    return { reconcile: 0 };
  }

  /** Records a render as accepted. Returns false if a newer one was accepted already. */
  #accept(release: Release, { findings }: Verdict): boolean {
    const warnings = this.#state.releases.accept(release, findings);
    if (warnings === undefined) return false;
    this.#context.quarantine.accept(release.input);
    for (const finding of warnings)
      this.#context.log.warn({ finding: describeFinding(finding), path: finding.path }, 'a judge warns');
    return true;
  }

  #publish({ rendered, input: { config } }: Release, { findings }: Verdict): void {
    const { epoch } = this.#state.term;
    this.#context.hooks.released.call(rendered, Object.freeze({ findings, config, epoch }));
  }
}
