import { isDeepStrictEqual } from 'node:util';
import { Cancelled, type ControllerStatus, type RenderInput } from '../contract/index.ts';
import { withDeadline } from '../tools/deadline.ts';
import { Background } from './background.ts';
import { Configurations } from './configurations.ts';
import { Jobs } from './jobs.ts';
import { Reconciler } from './reconcile.ts';
import { Rollout } from './rollout.ts';
import { RECHECK_MS, State, type LoopContext, type LoopOptions } from './state.ts';
import { KEYS, WorkQueue, type Handler, type Key, type RequeueAfter } from './work-queue.ts';

/** How long a new leader waits for the state of the previous one, milliseconds. */
const RESTORE_MS = 5_000;

/** Debounce time, so that a config and its libraries that are updated together are loaded together. */
const CONFIG_QUIET_MS = 500;
const CONFIG_LIMIT_MS = 5_000;

/**
 * The reconcile loop: one consumer of one queue. Handlers are synchronous and own all state; work that takes time is a
 * job, whose result comes back through the queue. So no validator, store or pod ever delays a handler.
 */
export class Loop {
  readonly #context: LoopContext;
  readonly #rollout: Rollout;
  readonly #configurations: Configurations;
  readonly #reconciler: Reconciler;
  readonly #handlers: Readonly<Record<Key, Handler>>;
  /** Work queue keys that are due. A key stays here while other work blocks it: see `#waits`. */
  readonly #due = new Set<Key>();

  constructor(options: LoopOptions, signal: AbortSignal) {
    const queue = new WorkQueue(options.clock);
    const [jobs, state] = [new Jobs(queue), new State(options, signal)];
    this.#context = {
      ...options,
      queue,
      jobs,
      state,
      background: new Background(jobs, state, options.clock),
    };
    this.#rollout = new Rollout(this.#context);
    this.#configurations = new Configurations(this.#context, this.#rollout);
    this.#reconciler = new Reconciler(this.#context, this.#configurations, this.#rollout);
    this.#handlers = {
      load: () => this.#configurations.load(),
      config: () => this.#configurations.validate(),
      contents: () => this.#reconciler.validateContents(),
      endpoints: () => this.#reconciler.sendEndpoints(),
      reconcile: () => this.#reconciler.reconcile(),
      recheck: () => this.#reconciler.recheck(),
      retry: () => this.#reconciler.retryQuarantined(),
      pods: () => this.#rollout.refreshPods(),
      check: () => this.#rollout.check(),
    };
  }

  get status(): ControllerStatus {
    const { quarantine, renderer, withheld, state } = this.#context;
    const { releases, checks, problem: ofRender } = state;
    const { serving, problem: ofConfig } = this.#configurations;
    const { accepted, deployed } = releases;
    // Report an unreachable state store only until a configuration serves. After that it no longer blocks renders.
    const ofStore =
      serving === undefined ? (quarantine.unread ?? renderer.profiles.unread ?? withheld.unread) : undefined;
    const problem = ofConfig ?? ofRender ?? ofStore;
    return {
      phase: serving === undefined ? 'waiting' : 'serving',
      gate: checks.status,
      quarantine: quarantine.held,
      ...(serving && { config: serving.config }),
      ...(accepted && { plan: accepted.rendered.plan, rendered: accepted.rendered, input: accepted.input }),
      ...(deployed && { dispatched: deployed.rendered.plan.id }),
      ...(problem && { problem }),
    };
  }

  /**
   * The configuration and live objects against which admission requests are validated, with quarantined objects replaced by their
   * fallbacks. If the configuration was refused at start-up, the one accepted before the restart is used.
   */
  get served(): RenderInput | undefined {
    const rendering = this.#configurations.serving ?? this.#context.former.current;
    if (rendering === undefined) return undefined;
    const input = this.#context.state.renderInput(rendering);
    return { ...input, view: this.#context.quarantine.effective(input) };
  }

  /** The configuration set may have changed. */
  configChanged(): void {
    this.#context.queue.postpone('load', CONFIG_QUIET_MS, CONFIG_LIMIT_MS);
  }

  /** A leader term began or ended. */
  leadershipChanged(): void {
    this.#context.queue.add({ reconcile: 0, contents: 0 });
  }

  /** Runs until the loop is stopped, then resolves when no job runs any more. */
  async run(): Promise<void> {
    const { fleet, contents, quarantine, renderer, term, queue, jobs, state } = this.#context;
    const stopFleet = fleet.onChange(() => queue.add({ pods: 0 }));
    // A newly fetched URL body needs validation, and a new configuration may be waiting for it.
    const stopContents = contents?.onPending(() => queue.add({ contents: 0, config: 0 }));
    try {
      const { leader, signal: restored } = term();
      await Promise.all([quarantine.restore(state.stopping), renderer.profiles.restore(state.stopping)]);
      if (leader) state.restoredTerm = restored;
      queue.add({ load: 0 });
      for (;;) await this.#work();
    } catch (error) {
      if (!(error instanceof Cancelled)) throw error;
    } finally {
      stopFleet();
      stopContents?.();
      this.#configurations.stop();
      await jobs.idle();
      await this.#rollout.idle();
      await Promise.all([quarantine.close(), renderer.profiles.close()]);
    }
  }

  /** @throws Cancelled when the process stops. */
  async #work(): Promise<void> {
    const { results, keys } = await this.#context.queue.take(this.#context.state.stopping);
    for (const key of keys) this.#due.add(key);
    for (const result of results) this.#handle(result);
    for (const key of KEYS) if (this.#due.has(key)) this.#handle(() => this.#handleKey(key));
  }

  /** A bug in one handler does not end the loop. */
  #handle(handler: Handler): void {
    try {
      this.#observe();
      const next = Object.entries(handler()).filter(([key]) => !this.#due.has(key as Key));
      this.#context.queue.add(Object.fromEntries(next));
    } catch (error) {
      this.#context.log.error({ err: error }, 'the reconcile loop caught an unexpected error');
      // Schedule a resync to finish the work of the failed handler.
      this.#context.queue.add({ recheck: RECHECK_MS });
    }
  }

  #handleKey(key: Key): RequeueAfter {
    if (this.#waits(key)) return {};
    this.#due.delete(key);
    return this.#handlers[key]();
  }

  /** Picks up changes of leadership and of the pods' HAProxy version or paths. Runs before each handler. */
  #observe(): void {
    const state = this.#context.state;
    if (state.observeTerm() && state.isRestoring) this.#restorePreviousLeader();
    if (state.observeFleet()) this.#context.queue.add({ reconcile: 0 });
  }

  /** Whether other work blocks this work queue key for now. */
  #waits(key: Key): boolean {
    const { isRestoring, releases, fleet } = this.#context.state;
    if (key === 'load' || key === 'check' || key === 'endpoints') return false;
    if (key === 'pods') {
      const { deployed } = releases;
      const isOutdated = deployed !== undefined && !isDeepStrictEqual(deployed.input.fleet, fleet);
      const isRenderDue = this.#due.has('reconcile') || this.#context.queue.isDue('reconcile');
      return (isOutdated || this.#context.state.isInDoubt) && (isRenderDue || this.#reconciler.isRendering);
    }
    return isRestoring || (key !== 'config' && this.#configurations.blocksRenders);
  }

  /**
   * Restores the previous leader's quarantine before anything is deployed in the term. If the state store does not answer in
   * time, the leader continues with its own quarantine.
   */
  #restorePreviousLeader(): void {
    const { quarantine, clock, log, jobs, state } = this.#context;
    const { signal } = state.term;
    const { holds } = quarantine;
    const restored = (): RequeueAfter => {
      state.restoredTerm = signal;
      if (quarantine.holds !== holds) state.invalidate();
      return {};
    };
    jobs.start('previous leader', {
      signal: state.signal,
      run: (signal) =>
        withDeadline((limit) => quarantine.restorePrevious(limit), { ms: RESTORE_MS, signal, clock }),
      done: restored,
      failed: (error) => {
        log.warn({ err: error }, 'cannot read the state of the previous leader');
        return restored();
      },
    });
  }
}
