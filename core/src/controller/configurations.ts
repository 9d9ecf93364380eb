import {
  Cancelled,
  Refused,
  type ConfigVersion,
  type MergedConfig,
  type RenderInput,
  type StoreChange,
} from '../contract/index.ts';
import { withDeadline } from '../tools/deadline.ts';
import { backoff } from '../tools/backoff.ts';
import {
  passLiveObjects,
  passReview,
  unservedOf,
  type LoadedConfig,
  type GatePassed,
  type Prepared,
  passTests,
} from './config-gate.ts';
import { ConfigReports, type Stage } from './config-reports.ts';
import { dependsOnObjects, trialOf, type Trial } from './config-trial.ts';
import { ConfigRefusal, ReviewRefusal } from './errors.ts';
import { awaitFormerObjects, CannotResume, formerOf, outrunFormer, RESUME_PAUSES } from './resume.ts';
import type { Rollout } from './rollout.ts';
import { RECHECK_MS, type LoopContext } from './state.ts';
import { Watching } from '../store/index.ts';
import type { SourcedConfig } from './withheld-config.ts';
import type { RequeueAfter } from './work-queue.ts';

/**
 * How many times a new configuration is validated again because objects changed during its validation. After that, object changes are
 * held back until it is validated, or a busy cluster could delay it for ever.
 */
const BACKGROUND_REPEATS = 3;

/** Interval at which object changes trigger re-validation of a refused configuration, while the previous one serves. */
const RETRY_MS = 5_000;
/** Back-off for re-validating a refused configuration without any change, since a validator may answer differently. */
const REFUSED_PAUSES = { first: RECHECK_MS, most: 60 * RECHECK_MS };

/** Holds the serving configuration, and loads, validates and accepts a new one (the candidate) to replace it. */
export class Configurations {
  readonly #context: LoopContext;
  readonly #rollout: Rollout;
  readonly #watchings = new Set<Watching>();
  readonly #failures: Record<Stage, number> = { load: 0, config: 0 };
  readonly #reports: ConfigReports;
  serving: Prepared | undefined;
  /** The validation of the new configuration, if there is one. */
  #trial: Trial | undefined;
  /** The object stores of the next configurations, while their watches sync. */
  #filling: readonly Watching[] = [];

  constructor(context: LoopContext, rollout: Rollout) {
    this.#context = context;
    this.#rollout = rollout;
    this.#reports = new ConfigReports(context);
  }

  /** Why the newest configuration does not serve. */
  get problem(): Error | undefined {
    return this.#reports.problem;
  }

  /** Whether renders must wait until the candidate configuration is validated. */
  get blocksRenders(): boolean {
    return (this.#trial?.stale ?? 0) > BACKGROUND_REPEATS;
  }

  stop(): void {
    for (const watching of this.#watchings) watching.stop();
  }

  /** Loads the newest configuration and fills its store. */
  load(): RequeueAfter {
    const { pipeline, validator, jobs, state } = this.#context;
    let version: ConfigVersion | undefined;
    jobs.cancel('load');
    jobs.start('load', {
      signal: state.stopping,
      run: async (signal) => {
        const set = await pipeline.load({ signal, caller: 'load-gate' }, (reported) => (version = reported));
        const loaded = { merged: pipeline.merge(set), sources: set.sources };
        const former = this.serving === undefined ? await formerOf(this.#context, loaded, signal) : undefined;
        return { loaded, former, validatorVersion: await validator.version() };
      },
      done: ({ loaded, former, validatorVersion }) => {
        state.validatorVersion = validatorVersion;
        return this.#fill({ ...loaded, version }, former);
      },
      failed: (error) => this.#loadFailed(error, version),
    });
    return {};
  }

  /** Runs the tests of the candidate configuration, then validates it with the live objects. */
  validate(): RequeueAfter {
    const trial = this.#trial;
    if (trial === undefined) return {};
    const { state, config } = trial;
    if (state.kind === 'passed') return this.#passed(trial, state.result, state.job, state.since);
    if (this.#context.jobs.isRunning('config')) return this.#retryCandidate(config);
    if (config.standsInFor !== undefined) this.#limitResuming(config.standsInFor);
    const since = (trial.since ??= this.#context.clock.now());
    if (state.kind === 'tested' && state.prepared.unserved === unservedOf(config))
      this.#validateLive(trial, state.prepared, since);
    else this.#test(trial);
    return {};
  }

  #test(trial: Trial): void {
    const { jobs, state } = this.#context;
    const options = { ...this.#context, contents: state.contents };
    const { renderContext } = state;
    trial.state = { kind: 'testing', unserved: unservedOf(trial.config) };
    jobs.start('config', {
      signal: state.stopping,
      run: (signal) => passTests(options, trial.config, renderContext, { signal, caller: 'load-gate' }),
      done: (prepared) => {
        trial.state = { kind: 'tested', prepared };
        return { config: 0 };
      },
      failed: (error) => this.#validationFailed(trial, error),
    });
  }

  #validateLive(trial: Trial, prepared: Prepared, since: number): void {
    const { jobs, state } = this.#context;
    const options = { ...this.#context, contents: state.contents };
    const { renderContext } = state;
    const job = state.startJob();
    const live = trial.isReviewed ? undefined : this.#replacedBy(prepared);
    jobs.start('config', {
      signal: state.stopping,
      async run(signal) {
        const context = { signal, caller: 'load-gate' } as const;
        const passed = await passLiveObjects(options, prepared, renderContext, context);
        if (live !== undefined) await passReview(options, live, passed, context);
        trial.isReviewed = true;
        return passed;
      },
      done: (result) => this.#passed(trial, result, job, since),
      failed: (error) => this.#validationFailed(trial, error),
    });
  }

  /** The live state that a configuration would replace. Undefined at a start, and if only the kinds of the cluster have changed. */
  #replacedBy({ merged }: Prepared): RenderInput | undefined {
    const { state, quarantine } = this.#context;
    if (this.serving === undefined || this.serving.merged.digest === merged.digest) return undefined;
    const input = state.renderInput(this.serving);
    return { ...input, view: quarantine.effective(input) };
  }

  #fill(loaded: Omit<LoadedConfig, 'watching'>, former: SourcedConfig | undefined): RequeueAfter {
    const { jobs, clock, state } = this.#context;
    const newest = { ...loaded, watching: this.#watch(loaded.merged) };
    const next = former ? { ...former, watching: this.#watch(former.merged), standsInFor: newest } : newest;
    this.#filling = [newest.watching, next.watching];
    this.#stopUnused(this.serving);
    const filled = (signal: AbortSignal) =>
      former
        ? awaitFormerObjects(this.#context, next.watching, newest.watching, signal)
        : next.watching.synced();
    jobs.start('load', {
      signal: state.stopping,
      run: (signal) => withDeadline(filled, { ms: Infinity, signal, clock }),
      done: () => this.#loaded(next),
      failed: (error) =>
        error instanceof CannotResume
          ? this.#giveUpResuming(error, newest)
          : this.#loadFailed(error, loaded.version),
    });
    return {};
  }

  #loaded(candidate: LoadedConfig): RequeueAfter {
    this.#failures.load = 0;
    this.#replaceCandidate(candidate);
    if (this.serving === undefined || this.#trial !== undefined) {
      this.#reports.loaded();
      return { config: 0 };
    }
    this.serving = { ...this.serving, version: candidate.version };
    this.#reports.unchanged(this.serving);
    return {};
  }

  #passed(trial: Trial, result: GatePassed, job: number, since: number): RequeueAfter {
    const { state, jobs, quarantine, withheld } = this.#context;
    const { prepared, evaluation, input, draft } = result;
    // A result that waits in the queue is not cancelled with its trial.
    if (trial !== this.#trial) return {};
    jobs.cancel('outrun');
    if (state.isRestoring) {
      trial.state = { kind: 'passed', result, job, since };
      return { config: 0 };
    }
    if (unservedOf(prepared) !== prepared.unserved || state.isStale(job)) {
      trial.state = { kind: 'tested', prepared };
      trial.stale++;
      return { config: 0 };
    }
    // Cancel the validation of fetched URL bodies and the quarantine retry: both use the previous configuration.
    jobs.cancel('contents');
    jobs.cancel('retry');
    state.invalidate();
    state.problem = undefined;
    this.#failures.config = 0;
    this.#trial = undefined;
    const { standsInFor } = prepared;
    if (standsInFor !== undefined) this.#filling = [...this.#filling, standsInFor.watching];
    else if (prepared.merged.digest !== this.serving?.merged.digest) withheld.forget();
    this.#stopUnused({ ...prepared, standsInFor: undefined });
    quarantine.keep(draft);
    const contents = state.contents.adopt(evaluation, input.contents);
    this.#reports.accepted(prepared);
    const origin = { input: { ...input, contents }, trigger: { changes: [], since }, job };
    this.#rollout.deployValidated(evaluation, origin);
    const isBehind = prepared.watching.view().revision !== draft.subject.view.revision;
    return {
      contents: 0,
      recheck: RECHECK_MS,
      ...(isBehind && { reconcile: 0 }),
      ...(standsInFor && { load: 0 }),
    };
  }

  #limitResuming(newer: LoadedConfig): void {
    const { jobs, state } = this.#context;
    if (jobs.isRunning('outrun')) return;
    jobs.start('outrun', {
      signal: state.stopping,
      run: (signal) => outrunFormer(this.#context, newer, signal),
      done: () => this.#giveUpResuming(this.problem ?? new Error('it is not validated in time'), newer),
      failed: (error) => this.#giveUpResuming(error, newer),
    });
  }

  #giveUpResuming(error: Error, newer: LoadedConfig): RequeueAfter {
    this.#failures.config = 0;
    this.#context.withheld.giveUp(error);
    this.#replaceCandidate(undefined, [newer.watching]);
    return { load: 0 };
  }

  #loadFailed(error: Error, version: ConfigVersion | undefined): RequeueAfter {
    this.#report('load', error, version);
    if (!(error instanceof Refused)) return { load: backoff(++this.#failures.load) };
    // The refused configuration supersedes the candidate. The serving one is still validated if the cluster's kinds changed.
    this.#replaceCandidate(this.serving);
    return { config: 0 };
  }

  /** Schedules a retry if one may help. The serving configuration stays. */
  #validationFailed(trial: Trial, error: Error): RequeueAfter {
    if (trial !== this.#trial) return {};
    const { standsInFor } = trial.config;
    if (standsInFor && error instanceof Refused) return this.#giveUpResuming(error, standsInFor);
    if (error instanceof ReviewRefusal) this.#context.withheld.refused(trial.config, this.serving!);
    trial.stale = 0;
    trial.since = undefined;
    this.#report('config', error, trial.config.version);
    if (!(error instanceof Refused))
      return { config: backoff(++this.#failures.config, standsInFor && RESUME_PAUSES) };
    // Retry with back-off if a validator refused the configuration, since it may answer differently later. Otherwise await a change.
    const isVerdict = error instanceof ConfigRefusal && error.reason !== 'ConfigInvalid';
    return isVerdict ? { config: backoff(++trial.refusals, REFUSED_PAUSES) } : {};
  }

  #report(stage: Stage, error: Error, version: ConfigVersion | undefined): void {
    if (error instanceof Cancelled) return;
    const [candidate, serving] = [this.#trial?.config, this.serving !== undefined];
    this.#reports.failed({ stage, error, version, candidate, serving });
  }

  /** Returns an object store for these watches, reusing an existing one if it has the same watches. */
  #watch({ watchedResources: watches }: MergedConfig): Watching {
    const { source, log, queue } = this.#context;
    let watching = [...this.#watchings].find((known) => known.serves(watches));
    if (watching === undefined) {
      const added = new Watching(source, watches, log);
      added.onChange((changes) => queue.post(() => this.#changed(added, changes)));
      this.#watchings.add(added);
      watching = added;
    }
    return watching;
  }

  #stopUnused(serving: Prepared | undefined): void {
    this.serving = serving;
    const tried = this.#trial?.config;
    const used = [serving?.watching, tried?.watching, tried?.standsInFor?.watching, ...this.#filling];
    for (const watching of this.#watchings) {
      if (used.includes(watching)) continue;
      watching.stop();
      this.#watchings.delete(watching);
    }
  }

  #changed(watching: Watching, changes: readonly StoreChange[]): RequeueAfter {
    const serving = this.serving;
    let next: RequeueAfter = {};
    if (serving?.watching === watching) {
      if (this.#needsRender(watching, changes))
        next = this.#context.state.objectsChanged(changes, serving.merged);
      // The cluster now serves other kinds of objects, so the configuration must be prepared and validated again.
      if (this.#trial === undefined && unservedOf(serving) !== serving.unserved)
        this.#trial = trialOf(serving);
    }
    const trial = this.#trial;
    if (trial?.config.watching !== watching || !dependsOnObjects(trial)) return next;
    return { ...next, ...this.#retryCandidate(trial.config) };
  }

  /** Whether templates or validators have read a changed object. Always true during a render, which may yet read the old version. */
  #needsRender(watching: Watching, changes: readonly StoreChange[]): boolean {
    if (changes.length === 0 || this.#context.jobs.isRunning('render')) return true;
    return !changes.every((change) => watching.isUnread(change));
  }

  /** Ends all work on the previous candidate. `next` takes its place, unless it serves already, for the same resource kinds. */
  #replaceCandidate(next: LoadedConfig | undefined, filling: readonly Watching[] = []): void {
    const serving = this.serving;
    const isServing =
      next && next.merged.digest === serving?.merged.digest && unservedOf(next) === serving.unserved;
    this.#context.jobs.cancel('config');
    this.#context.jobs.cancel('outrun');
    this.#context.state.contents.setRequests('candidate', {});
    this.#filling = filling;
    this.#trial = next === undefined || isServing ? undefined : trialOf(next);
    this.#stopUnused(serving);
  }

  #retryCandidate({ merged }: LoadedConfig): RequeueAfter {
    // The debounce may be 0, but `validate` polls a running validation with this delay and must not spin.
    return { config: this.serving === undefined ? Math.max(merged.controller.debounce, 10) : RETRY_MS };
  }
}
