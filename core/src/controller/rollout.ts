import type { Digest, Outcome, Rendered, RenderPlan, Verdict } from '../contract/index.ts';
import { describeFinding, verdictError, type Evaluation, type PendingCheck } from '../pipeline/index.ts';
import type { Failure } from '../quarantine/index.ts';
import { Deployer } from './deployer.ts';
import type { Variant } from './endpoint-plans.ts';
import type { Unvalidated } from './late-checks.ts';
import type { Release } from './releases.ts';
import type { LoopContext, State } from './state.ts';
import type { RequeueAfter } from './work-queue.ts';

type Refusing = Extract<Verdict, { readonly kind: 'refused' }>;

export type Origin = Omit<Release, 'rendered'>;

/** Deploys renders, publishes them once all validators passed them, and rolls back what HAProxy refuses afterwards. */
export class Rollout {
  readonly #context: LoopContext;
  readonly #state: State;
  readonly #deployer: Deployer;

  constructor(context: LoopContext) {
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
    if (!this.#state.isInDoubt) this.#deployer.updateEndpoints(release);
  }

  /** Makes renders wait for `haproxy -c` before deployment, until one passes. Discards results of jobs that began without this rule. */
  validateFirst(reason: 'refused' | 'no-verdict'): void {
    if (this.#state.checks.enterValidateFirst(reason)) this.#state.invalidate();
  }

  /** Whether pods have the endpoints of a render that is not deployed. */
  get hasEndpointsAhead(): boolean {
    return this.#deployer.isAhead;
  }

  refreshPods(): RequeueAfter {
    this.#deployer.refresh();
    return { check: 0 };
  }

  /** Asks HAProxy to check the newest deployed plan without a verdict, then others that pods still have. */
  check(): RequeueAfter {
    const { signal, isLeading } = this.#state;
    const { background, pipeline, log } = this.#context;
    if (!isLeading) return {};
    for (const variant of this.#deployer.takeHeldVariants()) this.#queueVariant(variant);
    return background.check(({ release }) => {
      const { id } = release.rendered.plan;
      if (release.variantOf === undefined) this.#deployer.checks.begun = id;
      return {
        signal,
        run: (signal) =>
          pipeline.completeCheck(release.pending, { signal, caller: 'reconcile', background: true }),
        done: (evaluation: Evaluation) => this.#checked(release, evaluation),
        failed: (error) => {
          log.error({ err: error, planId: id }, 'a check of a deployed plan failed');
          return this.#unanswered(id, error.message);
        },
      };
    });
  }

  async idle(): Promise<void> {
    await this.#deployer.idle();
  }

  /** The other validators have passed both renders that a variant is made of, so only HAProxy is asked. */
  #queueVariant({ rendered, of }: Variant): void {
    const { releases, checks, fleet } = this.#state;
    if (releases.deployed === undefined) return;
    const { input, job, trigger } = releases.deployed;
    const candidate = { rendered, config: input.config, view: input.view, fleet };
    const pending = { candidate, findings: [], durations: { renderMs: 0, validationMs: 0 } };
    checks.addVariant({ rendered, input, job, trigger, pending, variantOf: of });
  }

  #checked(begun: Unvalidated, evaluation: Evaluation): RequeueAfter {
    const { checks } = this.#state;
    const { verdict, haproxy, durations } = evaluation;
    const { id } = begun.rendered.plan;
    if (haproxy.kind === 'interrupted') return this.#unanswered(id, haproxy.reason);
    checks.remember(evaluation);
    // A render may have produced the plan of a variant meanwhile. Then the verdict is about that render.
    const release = checks.get(id) ?? (begun.variantOf === undefined ? undefined : begun);
    if (release === undefined) return {};
    const isNewest = checks.settle(id);
    if (release.variantOf !== undefined) {
      if (verdict.kind === 'refused') this.#rollBackVariant(release.rendered, release.variantOf, verdict);
      return {};
    }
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
  #rollBack({ rendered, input: { view }, trigger: { changes } }: Release, verdict: Refusing): RequeueAfter {
    const { releases } = this.#state;
    const { plan } = rendered;
    this.validateFirst('refused');
    const { accepted } = releases;
    if (releases.deployed?.rendered.plan.id === plan.id) releases.deployed = accepted;
    this.#state.problem = verdictError(verdict);
    this.#revert(plan, verdict, changes);
    this.#context.renderer.profiles.forget();
    return this.#findCulprit({ kind: 'verdict', rendered, verdict, view });
  }

  /** The complete render has the same endpoints, so its own check finds the objects at fault. */
  #rollBackVariant(rendered: Rendered, of: Digest, verdict: Refusing): void {
    if (this.#deployer.stopVariants({ rendered, of })) this.#revert(rendered.plan, verdict, ['endpoints']);
  }

  #revert(plan: RenderPlan, verdict: Refusing, changes: readonly string[]): void {
    const { releases, signal } = this.#state;
    const { hooks, log, jobs } = this.#context;
    const { accepted } = releases;
    jobs.start('roll back', {
      signal,
      run: (signal) => this.#deployer.rollBack(plan, accepted && { ...accepted, validated: true }, signal),
      done: () => ({}),
      failed: () => ({}),
    });
    hooks.refused.call({ stage: 'validate', plan, verdict, takenBack: { changes } });
    log.error(
      { err: verdictError(verdict), planId: plan.id, takenBack: true },
      'HAProxy refused a deployed plan, it is rolled back',
    );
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
      this.#context.log.warn({ finding: describeFinding(finding), path: finding.path }, 'a validator warns');
    return true;
  }

  #publish({ rendered, input: { config } }: Release, { findings }: Verdict): void {
    const { epoch } = this.#state.term;
    this.#context.hooks.released.call(rendered, Object.freeze({ findings, config, epoch }));
  }
}
