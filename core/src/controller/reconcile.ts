import {
  Cancelled,
  Refused,
  type HookContext,
  type Refusal,
  type Rendered,
  type RenderInput,
} from '../contract/index.ts';
import { verdictError, type FirstPhase } from '../pipeline/index.ts';
import { refusalError, retrial, type Around, type Draft } from '../quarantine/index.ts';
import { backoff } from '../tools/backoff.ts';
import type { Configurations } from './configurations.ts';
import type { ValidatedContents } from './contents.ts';
import { sendEndpointsFirst } from './endpoints-first.ts';
import { asError } from '../tools/as-error.ts';
import { evaluateRun, type Run } from './render-job.ts';
import type { Rollout } from './rollout.ts';
import { RECHECK_MS, type LoopContext, type State } from './state.ts';
import { sooner, type RequeueAfter } from './work-queue.ts';

/** Shortest pause between two retries of quarantined objects, also after a retry without a verdict. Milliseconds. */
const RETRY_PAUSE_MS = 1_000;

/** Renders the live objects, validates the result, and deploys it if it passes. */
export class Reconciler {
  readonly #context: LoopContext;
  readonly #state: State;
  readonly #configurations: Configurations;
  readonly #rollout: Rollout;
  #runs: readonly Run[] = [];
  /** True if a render is due but must wait for a running one. */
  #isWaiting = false;
  #failures = 0;
  #undecided = 0;

  constructor(context: LoopContext, configurations: Configurations, rollout: Rollout) {
    this.#context = context;
    this.#state = context.state;
    this.#configurations = configurations;
    this.#rollout = rollout;
  }

  get isRendering(): boolean {
    return this.#isWaiting || this.#running.length > 0;
  }

  /** Starts a render of the newest state. If the templates of an earlier render still run, it starts after them. */
  reconcile(isRecheck = false): RequeueAfter {
    const state = this.#state;
    const { serving } = this.#configurations;
    if (serving === undefined) return {};
    this.#isWaiting = !this.#mayStart;
    if (this.#isWaiting) return {};
    const { signal, lateFailure, isLeading } = state;
    const [input, trigger, job] = [state.renderInput(serving), state.changed.take(), state.startJob()];
    const run = { job, input, trigger, signal, lateFailure, isRecheck, isRendered: false, isRefused: false };
    state.lateFailure = undefined;
    state.lastRender = this.#context.clock.now();
    this.#runs = [...this.#running, run];
    this.#context.jobs.start<Around<FirstPhase> | Rendered>('render', {
      signal,
      run: (signal) => {
        const context = { signal, caller: 'reconcile' } as const;
        const startNext = (): void =>
          this.#context.queue.post(() => (this.#isWaiting ? { reconcile: 0 } : {}));
        return isLeading ? evaluateRun(this.#context, run, context, startNext) : this.#follow(run, context);
      },
      done: (result) => {
        try {
          return this.#done(run, result);
        } catch (error) {
          // A plugin threw. End this render job anyway, because it blocks later ones.
          return this.#failed(run, asError(error));
        }
      },
      failed: (error) => this.#failed(run, error),
    });
    return {};
  }

  sendEndpoints(): RequeueAfter {
    const { serving, blocksRenders } = this.#configurations;
    const isBlocked = blocksRenders || this.#running.some(({ awaitsHaproxy }) => awaitsHaproxy);
    return serving && isBlocked ? sendEndpointsFirst(this.#context, serving, this.#rollout) : {};
  }

  /** Validates the unchanged state again, because a validator may give another verdict. */
  recheck(): RequeueAfter {
    return this.#state.isLeading && !this.isRendering ? this.reconcile(true) : {};
  }

  /** Validates newly fetched URL bodies. Meanwhile renders use the previously accepted ones. */
  validateContents(): RequeueAfter {
    const { jobs, quarantine, pipeline } = this.#context;
    const { contents, checks, signal } = this.#state;
    const { serving } = this.#configurations;
    if (serving === undefined || jobs.isRunning('contents') || !contents.hasPending) return {};
    const live = this.#state.renderInput(serving);
    // Keep quarantined objects out of this render, so that a failure can be attributed to a fetched URL body.
    const input = { ...live, view: quarantine.effective(live) };
    jobs.start('contents', {
      signal,
      run: (signal) =>
        contents.validate(async (tried) => {
          const subject = { ...input, contents: tried };
          return checks.remember(await pipeline.evaluate(subject, { signal, caller: 'promotion' }));
        }),
      done: (judged) => this.#contentsValidated(judged),
      failed: (error) => this.#contentsValidated({ refused: [], undecided: error }),
    });
    return {};
  }

  /** Retries quarantined objects in the background, so that those of one namespace delay no other change. */
  retryQuarantined(): RequeueAfter {
    const { background, quarantine, pipeline, log } = this.#context;
    const { checks, signal, isLeading } = this.#state;
    const { serving } = this.#configurations;
    if (serving === undefined || !isLeading) return background.retry(undefined);
    const input = this.#state.renderInput(serving);
    const retry = retrial(quarantine, input);
    if (retry === undefined) return { ...background.retry(undefined), ...this.#nextRetry(input, 0) };
    const evaluate: typeof pipeline.evaluate = async (...call) =>
      checks.remember(await pipeline.evaluate(...call));
    return background.retry({
      signal,
      run: (signal) => retry.run({ evaluate }, { signal, caller: 'reconcile', background: true }),
      done: (around) => {
        const isFree = retry.settle(around);
        return { ...this.#nextRetry(input, RETRY_PAUSE_MS), ...(isFree && { reconcile: 0 }) };
      },
      failed: (error) => {
        log.warn({ err: error }, 'quarantined objects could not be retried, they are retried later');
        return { retry: RETRY_PAUSE_MS };
      },
    });
  }

  get #running(): readonly Run[] {
    return this.#runs.filter(({ signal }) => !signal.aborted);
  }

  /** Two renders at a time would need twice the memory. A second render may start while the first one waits for its validators. */
  get #mayStart(): boolean {
    const running = this.#running;
    const isReady = running.every(({ isRendered, lateFailure }) => isRendered && lateFailure === undefined);
    return running.length < 2 && isReady;
  }

  /** Renders on a standby replica, to warm its caches and discover the URLs that templates fetch. */
  #follow({ input }: Run, context: HookContext): Promise<Rendered> {
    const { pipeline, quarantine } = this.#context;
    return pipeline.render({ ...input, view: quarantine.effective(input) }, context);
  }

  #done(run: Run, result: Around<FirstPhase> | Rendered): RequeueAfter {
    const { contents } = this.#state;
    if (this.#state.isStale(run.job)) return this.#stale(run);
    if ('plan' in result) {
      contents.setRequests('serving', result);
      return this.#ended(run);
    }
    if (run.isRefused) this.#rollout.validateFirst('refused');
    if (result.kind === 'refused') return this.#ended(run, this.#refused(run, result));
    const { value, subject, draft } = result;
    const origin = { input: subject, trigger: run.trigger, job: run.job };
    if (value.kind === 'pending') {
      const { candidate, durations } = value.pending;
      this.#log(run, candidate.rendered, { verdict: 'pending', ...durations });
      this.#keep(draft);
      contents.setRequests('serving', candidate.rendered);
      return this.#ended(run, this.#rollout.deployUnvalidated(value.pending, origin));
    }
    const { verdict, rendered, durations } = value.evaluation;
    this.#log(run, rendered, { verdict: verdict.kind, ...durations });
    if (verdict.kind === 'interrupted') {
      const error = verdictError(verdict);
      this.#state.problem = error;
      contents.addRequests('serving', rendered);
      this.#context.log.warn({ err: error }, 'a render got no verdict, it is validated again');
      return this.#ended(run, this.#tryAgain(run));
    }
    this.#keep(draft);
    this.#state.problem = undefined;
    contents.passed(rendered, subject.contents);
    this.#rollout.deployValidated(value.evaluation, origin);
    return this.#ended(run);
  }

  /** Drops an outdated result. A newer render includes its changes. */
  #stale(run: Run): RequeueAfter {
    const isDeployed = run.job < (this.#state.releases.deployed?.job ?? 0);
    if (isDeployed || this.#runs.at(-1) !== run) return this.#ended(run);
    this.#putBack(run);
    return this.#ended(run, { reconcile: 0 });
  }

  /** Passes an abandoned render's changed objects, and any `haproxy -c` failure it was to handle, to the next render. */
  #putBack({ trigger, lateFailure }: Run): void {
    this.#state.changed.putBack(trigger);
    this.#state.lateFailure ??= lateFailure;
  }

  #ended(run: Run, next: RequeueAfter = {}): RequeueAfter {
    this.#runs = this.#runs.filter((other) => other !== run);
    const later = this.#state.isLeading && { recheck: RECHECK_MS, ...this.#nextRetry(run.input, 0) };
    // This render may be the first of the serving configuration to request a URL whose body is already fetched, so validate that body.
    const hasPending = this.#undecided === 0 && this.#state.contents.hasPending;
    const now = { ...(hasPending && { contents: 0 }), ...(this.#isWaiting && { reconcile: 0 }) };
    return sooner(next, { ...later, ...now });
  }

  /** Commits the quarantine under which the render passed, so that later renders leave out the same objects. */
  #keep(draft: Draft): void {
    this.#failures = 0;
    this.#context.quarantine.keep(draft);
    if (draft.fresh.size > 0) this.#state.invalidate();
  }

  /** Quarantining objects does not help, so the whole render is rejected. */
  #refused(run: Run, around: Extract<Around<unknown>, { readonly kind: 'refused' }>): RequeueAfter {
    const { failure } = around;
    const error = refusalError(around);
    if (failure.kind === 'render') return this.#failedRender(run, error);
    const { rendered } = failure;
    this.#state.contents.addRequests('serving', rendered);
    const verdict = failure.kind === 'verdict' ? failure.verdict : undefined;
    this.#report(run, error, verdict && { stage: 'validate', plan: rendered.plan, verdict });
    // Retry without the retained `defaults` profiles: no backend uses them, so they must not block a render.
    if (!this.#context.renderer.profiles.forget()) return {};
    this.#state.changed.putBack(run.trigger);
    return { reconcile: 0 };
  }

  #failed(run: Run, error: Error): RequeueAfter {
    if (this.#state.isStale(run.job)) return this.#stale(run);
    const isCancelled = error instanceof Cancelled;
    return this.#ended(run, isCancelled ? this.#tryAgain(run) : this.#failedRender(run, error));
  }

  #failedRender(run: Run, error: Error): RequeueAfter {
    this.#state.contents.addRequests('serving', error);
    this.#report(run, error, { stage: 'render', error });
    return error instanceof Refused ? {} : this.#tryAgain(run);
  }

  /** Reports a failed render; the serving configuration stays. A repeated error is not reported again unless objects changed. */
  #report({ trigger: { changes } }: Run, error: Error, refusal: Refusal | undefined): void {
    const { hooks, log } = this.#context;
    const isRepeated = changes.length === 0 && this.#state.problem?.message === error.message;
    this.#state.problem = error;
    if (isRepeated) return;
    const what = refusal?.stage === 'render' ? 'a render failed' : 'a render was refused';
    const effect = this.#rollout.hasEndpointsAhead
      ? 'only its endpoints are deployed, and HAProxy checks them apart'
      : 'the serving configuration stays';
    log.error({ err: error, changes }, `${what}, ${effect}`);
    if (refusal !== undefined) hooks.refused.call(refusal);
  }

  #log({ trigger: { changes } }: Run, { plan }: Rendered, fields: object): void {
    this.#context.log.info({ changes, planId: plan.id, ...fields }, 'reconciled');
  }

  #tryAgain(run: Run): RequeueAfter {
    this.#putBack(run);
    return { reconcile: backoff(++this.#failures) };
  }

  #contentsValidated(judged: ValidatedContents): RequeueAfter {
    const { undecided } = judged;
    const isNew = this.#state.contents.settle(judged);
    // Running renders and validations used the previous URL bodies, so their results are stale.
    if (isNew) this.#state.invalidate();
    if (undecided !== undefined)
      this.#context.log.warn({ err: undecided }, 'new contents got no verdict, they are validated again');
    this.#undecided = undecided === undefined ? 0 : this.#undecided + 1;
    const wait = undecided === undefined ? 0 : backoff(this.#undecided);
    return { contents: wait, ...(isNew && { reconcile: 0 }) };
  }

  #nextRetry(input: RenderInput, pause: number): RequeueAfter {
    const next = this.#context.quarantine.nextRetry(input);
    return next === undefined ? {} : { retry: Math.max(next, pause) };
  }
}
