import {
  Cancelled,
  Refused,
  Retry,
  type ConfigVersion,
  type MergedConfig,
  type Rejection,
  type StoreChange,
} from '../contract/index.ts';
import { withDeadline } from '../tools/deadline.ts';
import { backoff } from '../tools/backoff.ts';
import {
  passLiveObjects,
  unservedOf,
  type Candidate,
  type GatePassed,
  type Prepared,
  passTests,
} from './config-gate.ts';
import { ConfigRefusal, rejectionReason } from './errors.ts';
import type { Rollout } from './rollout.ts';
import { RECHECK_MS, type Context } from './state.ts';
import { Watching } from '../store/index.ts';
import type { Handler, RequeueAfter } from './work-queue.ts';

/**
 * How many times a new configuration is validated again because objects changed during its validation. After that, object changes are
 * held back until it is validated, or a busy cluster could delay it for ever.
 */
const BACKGROUND_REPEATS = 3;

/** Interval at which object changes trigger re-validation of a refused configuration, while the previous one serves. */
const RETRY_MS = 5_000;
/** Back-off for re-validating a refused configuration without any change, since a validator may answer differently. */
const REFUSED_PAUSES = { first: RECHECK_MS, most: 60 * RECHECK_MS };

type Stage = 'load' | 'config';

/** The validation tests of a new configuration. They run again when the set of served resource kinds changes. */
interface Tests {
  readonly unserved: string;
  /** The compiled configuration once its tests have passed; undefined while they run or after a failure. */
  readonly passed?: Prepared;
}

/** Holds the serving configuration, and loads, validates and accepts a new one (the candidate) to replace it. */
export class Configurations {
  readonly #context: Context;
  readonly #rollout: Rollout;
  readonly #watchings = new Set<Watching>();
  readonly #failures: Record<Stage, number> = { load: 0, config: 0 };
  #refusals = 0;
  serving: Prepared | undefined;
  /** The new configuration. It awaits validation, or was refused because of objects that may still change. */
  #candidate: Candidate | undefined;
  /** The object store of the next configuration, while its watches sync. */
  #filling: Watching | undefined;
  #tests: Tests | undefined;
  /** The number of consecutive validations whose result was outdated when it arrived. */
  #stale = 0;
  /** When validation of the new configuration began, by the monotonic clock. Repeating an outdated validation does not reset it. */
  #since: number | undefined;
  /** A callback that accepts a validated configuration. It waits here until this new leader has loaded its predecessor's state. */
  #postponed: Handler | undefined;
  /** Why the last load or validation failed. */
  #problem: Error | undefined;
  /** Set while the newest configuration is refused at loading. A later verdict is about the serving one and must not hide this. */
  #loadRefusal: readonly [Error, Rejection] | undefined;
  /** The candidate configuration whose refusal was reported. */
  #refused: Candidate | undefined;
  /** The uid and generation of the config resource that was last passed to the `configAccepted` hook. */
  #reported: ConfigVersion | undefined;

  constructor(context: Context, rollout: Rollout) {
    this.#context = context;
    this.#rollout = rollout;
  }

  /** Why the newest configuration does not serve. */
  get problem(): Error | undefined {
    return this.#loadRefusal?.[0] ?? this.#problem;
  }

  /** Whether renders must wait until the candidate configuration is validated. */
  get blocksRenders(): boolean {
    return this.#stale > BACKGROUND_REPEATS;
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
        return { merged: pipeline.merge(set), validatorVersion: await validator.version() };
      },
      done: ({ merged, validatorVersion }) => {
        state.validatorVersion = validatorVersion;
        return this.#fill(merged, version);
      },
      failed: (error) => this.#rejected('load', error, version),
    });
    return {};
  }

  /** Runs the tests of the candidate configuration, then validates it with the live objects. */
  validate(): RequeueAfter {
    const { jobs, state, clock } = this.#context;
    const candidate = this.#candidate;
    const postponed = this.#postponed;
    this.#postponed = undefined;
    if (postponed !== undefined) return postponed();
    if (candidate === undefined) return {};
    if (jobs.isRunning('config')) return this.#retryCandidate(candidate);
    const options = { ...this.#context, contents: state.contents };
    const { renderContext } = state;
    const since = (this.#since ??= clock.now());
    const unserved = unservedOf(candidate);
    const prepared = this.#tests?.unserved === unserved ? this.#tests.passed : undefined;
    const failed = (error: Error): RequeueAfter => this.#rejected('config', error, candidate.version);
    if (prepared === undefined) {
      this.#tests = { unserved };
      jobs.start('config', {
        signal: state.stopping,
        run: (signal) => passTests(options, candidate, renderContext, { signal, caller: 'load-gate' }),
        done: (passed) => {
          this.#tests = { unserved: passed.unserved, passed };
          return { config: 0 };
        },
        failed,
      });
      return {};
    }
    const job = state.startJob();
    jobs.start('config', {
      signal: state.stopping,
      run: (signal) => passLiveObjects(options, prepared, renderContext, { signal, caller: 'load-gate' }),
      done: (passed) => this.#passed(passed, job, since),
      failed,
    });
    return {};
  }

  #fill(merged: MergedConfig, version: ConfigVersion | undefined): RequeueAfter {
    const { jobs, clock, state } = this.#context;
    const watching = this.#watch(merged.watchedResources);
    jobs.start('load', {
      signal: state.stopping,
      run: (signal) => withDeadline(() => watching.synced(), { ms: Infinity, signal, clock }),
      done: () => this.#loaded({ merged, watching, version }),
      failed: (error) => this.#rejected('load', error, version),
    });
    return {};
  }

  #loaded(candidate: Candidate): RequeueAfter {
    const { log } = this.#context;
    const { serving, problem } = this;
    this.#failures.load = 0;
    this.#loadRefusal = undefined;
    this.#replaceCandidate(candidate);
    if (serving === undefined || this.#candidate !== undefined) return { config: 0 };
    const { version } = candidate;
    this.serving = { ...serving, version };
    const known = this.#reported;
    const isReported = version?.uid === known?.uid && version?.generation === known?.generation;
    if (problem !== undefined)
      log.info({ config: serving.config.digest }, 'the configuration is the serving one again');
    if (problem !== undefined || !isReported) this.#reportAccepted();
    this.#problem = undefined;
    return {};
  }

  #passed(passed: GatePassed, job: number, since: number): RequeueAfter {
    const { state, jobs, quarantine } = this.#context;
    const { prepared, evaluation, input, draft } = passed;
    if (state.isRestoring) {
      this.#postponed = () => this.#passed(passed, job, since);
      return { config: 0 };
    }
    if (unservedOf(prepared) !== prepared.unserved || state.isStale(job)) {
      this.#stale++;
      return { config: 0 };
    }
    // Cancel the validation of fetched URL bodies and the quarantine retry: both use the previous configuration.
    jobs.cancel('contents');
    jobs.cancel('retry');
    state.invalidate();
    state.problem = undefined;
    this.#failures.config = 0;
    this.#problem = undefined;
    this.#setCandidate(undefined);
    this.#stopUnused(prepared);
    quarantine.keep(draft);
    const contents = state.contents.adopt(evaluation, input.contents);
    this.#logAccepted(prepared.config);
    this.#reportAccepted();
    const origin = { input: { ...input, contents }, trigger: { changes: [], since }, job };
    this.#rollout.deployValidated(evaluation, origin);
    const isBehind = prepared.watching.view().revision !== draft.subject.view.revision;
    return { contents: 0, recheck: RECHECK_MS, ...(isBehind && { reconcile: 0 }) };
  }

  /** Reports why a new configuration failed, and schedules a retry if one may help. The serving configuration stays. */
  #rejected(stage: Stage, error: Error, version: ConfigVersion | undefined): RequeueAfter {
    const { hooks, log } = this.#context;
    const serving = this.serving !== undefined;
    const isRepeated = this.#refused === this.#candidate && this.#problem?.message === error.message;
    if (stage === 'config') {
      this.#stale = 0;
      this.#since = undefined;
    }
    const next = this.#nextTry(stage, error);
    if (error instanceof Cancelled) return next;
    this.#problem = error;
    const facts = Object.freeze({ reason: rejectionReason(stage, error), ...(version && { version }) });
    if (stage === 'load') this.#loadRefusal = error instanceof Refused ? [error, facts] : undefined;
    if (error instanceof Retry) {
      log.warn({ err: error, serving }, 'a configuration got no verdict, it is validated again');
    } else if (stage === 'load' || !isRepeated) {
      this.#refused = this.#candidate;
      log.error({ err: error, serving }, 'a configuration was rejected');
      hooks.configRejected.call(...(this.#loadRefusal ?? [error, facts]));
    }
    if (stage === 'config' || !(error instanceof Refused)) return next;
    // The refused configuration supersedes the candidate. The serving one is still validated if the cluster's kinds changed.
    this.#replaceCandidate(this.serving);
    return { config: 0 };
  }

  #nextTry(stage: Stage, error: Error): RequeueAfter {
    if (!(error instanceof Refused)) return { [stage]: backoff(++this.#failures[stage]) };
    // Retry with back-off if a validator refused the configuration, since it may answer differently later. Otherwise await a change.
    const isVerdict = error instanceof ConfigRefusal && error.reason !== 'ConfigInvalid';
    return isVerdict ? { config: backoff(++this.#refusals, REFUSED_PAUSES) } : {};
  }

  /** Calls the `configAccepted` hook with the serving configuration. Repeats the refusal of a newer one: observers keep the last call. */
  #reportAccepted(): void {
    const { config, version } = this.serving!;
    this.#reported = version;
    this.#context.hooks.configAccepted.call(config, version);
    if (this.#loadRefusal !== undefined) this.#context.hooks.configRejected.call(...this.#loadRefusal);
  }

  #logAccepted(config: MergedConfig): void {
    const { log } = this.#context;
    for (const { kind, name, of, by } of config.overrides) {
      log.info({ kind, name, of, by }, 'the configuration overrides a library');
    }
    for (const yielded of config.yielded ?? []) {
      log.warn({ ...yielded }, 'an entry only shares its name with one of a library, so both are in force');
    }
    for (const test of config.controller.skipTests) {
      const of = config.validationTests[test]?.origin.source;
      log.warn({ test, of }, 'the configuration leaves out a test of a library');
    }
    log.info({ config: config.digest }, 'accepted a configuration');
  }

  /** Returns an object store for these watches, reusing an existing one if it has the same watches. */
  #watch(watches: MergedConfig['watchedResources']): Watching {
    const { source, log, queue } = this.#context;
    let watching = [...this.#watchings].find((known) => known.serves(watches));
    if (watching === undefined) {
      const added = new Watching(source, watches, log);
      added.onChange((changes) => queue.post(() => this.#changed(added, changes)));
      this.#watchings.add(added);
      watching = added;
    }
    this.#filling = watching;
    this.#stopUnused(this.serving);
    return watching;
  }

  #stopUnused(serving: Prepared | undefined): void {
    this.serving = serving;
    const used = [serving?.watching, this.#candidate?.watching, this.#filling];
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
      if (this.#candidate === undefined && unservedOf(serving) !== serving.unserved)
        this.#setCandidate(serving);
    }
    const candidate = this.#candidate;
    if (candidate?.watching !== watching) return next;
    // Object changes cannot fix failed validation tests, which use fixtures. Rerun those only if the cluster's resource kinds changed.
    const isAffected = this.#tests?.passed !== undefined || this.#tests?.unserved !== unservedOf(candidate);
    return isAffected ? { ...next, ...this.#retryCandidate(candidate) } : next;
  }

  /** Whether templates or validators have read a changed object. Always true during a render, which may yet read the old version. */
  #needsRender(watching: Watching, changes: readonly StoreChange[]): boolean {
    if (changes.length === 0 || this.#context.jobs.isRunning('render')) return true;
    return !changes.every((change) => watching.isUnread(change));
  }

  /** Ends all work on the previous candidate. `next` takes its place, unless it serves already, for the same resource kinds. */
  #replaceCandidate(next: Candidate | undefined): void {
    const serving = this.serving;
    const isServing =
      next && next.merged.digest === serving?.merged.digest && unservedOf(next) === serving.unserved;
    this.#context.jobs.cancel('config');
    this.#context.state.contents.setRequests('candidate', {});
    this.#postponed = undefined;
    this.#filling = undefined;
    this.#setCandidate(isServing ? undefined : next);
    this.#stopUnused(serving);
  }

  #setCandidate(candidate: Candidate | undefined): void {
    this.#candidate = candidate;
    this.#tests = undefined;
    this.#refusals = 0;
    this.#stale = 0;
    this.#since = undefined;
  }

  #retryCandidate({ merged }: Candidate): RequeueAfter {
    // The debounce may be 0, but `validate` polls a running validation with this delay and must not spin.
    return { config: this.serving === undefined ? Math.max(merged.controller.debounce, 10) : RETRY_MS };
  }
}
