import type { Clock, Log, Meter } from '@haptic/core/contract';
import type { Tree } from '../files/tree.ts';
import type { TreeStore } from '../files/tree-store.ts';
import type { ReadyConnection } from '../haproxy/ready-connection.ts';
import { reload, type ReloadResult } from '../haproxy/reload.ts';
import { RELOAD_DURATION, RELOADS } from '../metrics/definitions.ts';
import type { Layout } from '../protocol/index.ts';
import type { DeferredDeletes } from '../runtime/deferred-deletes.ts';
import type { Step } from '../steps.ts';
import { keepAsLastKnownGood } from './last-known-good.ts';
import type { WorkerRecordFile } from './worker-record.ts';

export interface LoaderOptions {
  readonly layout: Layout;
  readonly trees: TreeStore;
  readonly record: WorkerRecordFile;
  readonly ready: ReadyConnection;
  readonly deferred: DeferredDeletes;
  readonly clock: Clock;
  readonly meter: Meter;
  readonly log: Log;
  /** How long to wait for HAProxy to finish a reload, milliseconds. */
  readonly reloadTimeout: number;
  /** Shortest time between two reloads, milliseconds. */
  readonly reloadIntervalMin: number;
  readonly signal: AbortSignal;
  readonly onStep: (step: Step) => void;
}

export type LoadResult =
  | { readonly kind: 'loaded' }
  | {
      readonly kind: 'failed';
      readonly stage: 'reload' | 'no_verdict';
      readonly message: string;
      /** True if the previous files were restored. */
      readonly isRestored: boolean;
    };

/** Reloads HAProxy on the file tree at `current`, and rolls back when HAProxy does not load it. */
export class Loader {
  readonly knownBad: KnownBad;
  readonly #options: LoaderOptions;
  #lastReload = Number.NEGATIVE_INFINITY;

  constructor(options: LoaderOptions) {
    this.#options = options;
    this.knownBad = new KnownBad(options.clock);
  }

  /** Milliseconds until the next reload is allowed. */
  waitMs(): number {
    const { clock, reloadIntervalMin } = this.#options;
    return Math.max(0, this.#lastReload + reloadIntervalMin - clock.now());
  }

  /** Reloads HAProxy on a file tree and marks it last known good. On failure, restores `restoreTo`; the old worker serves on. */
  async load(tree: Tree, restoreTo: Tree | undefined): Promise<LoadResult> {
    const { log } = this.#options;
    const result = await this.#reload(tree);
    if (result.kind === 'loaded') return { kind: 'loaded' };
    const isRefused = result.kind === 'refused';
    const message = isRefused ? result.message : `no verdict from HAProxy: ${result.message}`;
    const { planId } = tree.record;
    if (isRefused && planId !== null) this.knownBad.note(planId, message);
    log.warn({ plan: planId, message }, 'HAProxy did not load the files; rolling back');
    const isRestored = await this.#restore(tree, restoreTo, result.kind === 'other');
    return { kind: 'failed', stage: isRefused ? 'reload' : 'no_verdict', message, isRestored };
  }

  async #reload(tree: Tree): Promise<ReloadResult> {
    const { layout, trees, record, deferred, clock, meter, signal } = this.#options;
    const measured = meter.time(RELOAD_DURATION);
    this.#options.ready.take()?.end();
    await deferred.pause();
    const result = await reload({
      sockets: { master: layout.masterSocket, worker: layout.workerSocket },
      textId: tree.record.textId,
      timeoutMs: this.#options.reloadTimeout,
      clock,
      signal,
    }).finally(() => deferred.resume());
    this.#lastReload = clock.now();
    measured();
    meter.count(RELOADS, { result: result.kind === 'other' ? 'unknown' : result.kind });
    this.#options.onStep(result.kind === 'loaded' ? 'reloaded' : 'refused');
    if (result.kind !== 'loaded') return result;
    const { pid, startedAt } = result.worker;
    record.learn({ pid, startedAt, planId: tree.record.planId, treeId: tree.id, deferred: [] });
    deferred.drop();
    this.knownBad.forget(tree.record.planId ?? '');
    keepAsLastKnownGood(trees, tree, this.#options.log);
    return result;
  }

  /**
   * Restores the previous file tree after a failed reload. Also reloads it if runtime operations had changed the
   * worker, or if the worker was replaced. Returns false if the files could not be restored.
   */
  async #restore(tree: Tree, restoreTo: Tree | undefined, isOtherWorker: boolean): Promise<boolean> {
    const { trees, record, log } = this.#options;
    const mustLoad = tree.record.touchesWorker || isOtherWorker;
    if (mustLoad && record.value !== undefined) record.learn({ ...record.value, treeId: null });
    const former = restoreTo ?? trees.pointer('lkg');
    try {
      if (former === undefined) trees.unpoint('current');
      else trees.point('current', former);
    } catch (error) {
      log.error({ err: error, plan: former?.record.planId }, 'cannot put the former files back');
      return false;
    }
    if (mustLoad && former !== undefined) await this.#reloadFormer(former);
    return true;
  }

  async #reloadFormer(former: Tree): Promise<void> {
    const { log } = this.#options;
    const plan = former.record.planId;
    const known = this.knownBad.messageOf(plan);
    if (known !== undefined) {
      log.error({ plan, known }, 'HAProxy refused the former files, too');
      return;
    }
    const result = await this.#reload(former);
    if (result.kind !== 'loaded') log.error({ plan, result }, 'HAProxy did not load the former files either');
  }
}

/** How long a plan that HAProxy refused is not tried again, milliseconds. */
const MEMORY_MS = 60_000;
/** Maximum number of refused plans to remember; the oldest is evicted first. */
const MOST = 16;

/** Plans whose files HAProxy refused recently. Only errors from HAProxy itself count. */
class KnownBad {
  readonly #clock: Clock;
  readonly #plans = new Map<string, { readonly message: string; readonly until: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(planId: string, message: string): void {
    this.#plans.delete(planId);
    this.#plans.set(planId, { message, until: this.#clock.now() + MEMORY_MS });
    for (const oldest of [...this.#plans.keys()].slice(0, -MOST)) this.#plans.delete(oldest);
  }

  /** Forgets the refusal of a plan that HAProxy has since loaded. */
  forget(planId: string): void {
    this.#plans.delete(planId);
  }

  /** The error of HAProxy about a plan; undefined when the plan may be tried. */
  messageOf(planId: string | null): string | undefined {
    const known = this.#plans.get(planId ?? '');
    return known !== undefined && this.#clock.now() < known.until ? known.message : undefined;
  }
}
