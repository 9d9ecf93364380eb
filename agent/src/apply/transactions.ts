import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { IN_PLACE_OPS, type Log, type Meter, type Operation } from '@haptic/core/contract';
import type { PlanStore } from '../files/plan-store.ts';
import { UNKNOWN_RECORD, type Tree, type TreeRecord } from '../files/tree.ts';
import type { TreeStore } from '../files/tree-store.ts';
import { probeBinds } from '../haproxy/bind-probe.ts';
import { KNOWN_BAD_HITS } from '../metrics/definitions.ts';
import type { ApplyAnswer, ApplyRequest, Stage } from '../protocol/index.ts';
import type { Texts } from '../runtime/run-operations.ts';
import type { Step } from '../steps.ts';
import type { CompleteIncoming } from './incoming.ts';
import { keepAsLastKnownGood, Verdicts } from './last-known-good.ts';
import type { Loader } from './loader.ts';
import type { WantedSet } from './wanted-set.ts';
import type { WorkerChanges } from './worker-changes.ts';
import type { WorkerRecordFile } from './worker-record.ts';
import type { Observation, WorkerWatch } from './worker-watch.ts';

export interface TransactionOptions {
  readonly trees: TreeStore;
  readonly plans: PlanStore;
  readonly record: WorkerRecordFile;
  readonly watch: WorkerWatch;
  readonly loader: Loader;
  readonly changes: WorkerChanges;
  readonly reloads: { later(ms: number): void; cancel(): void };
  readonly log: Log;
  readonly meter: Meter;
  readonly signal: AbortSignal;
  readonly onStep: (step: Step) => void;
}

/** The result of an apply, before it becomes an answer. */
export type ApplyResult =
  | {
      readonly outcome: Exclude<ApplyAnswer['outcome'], 'rejected'>;
      readonly committed: boolean;
      /** Why the agent fell back from runtime operations to a reload. */
      readonly fellBack?: string;
    }
  | {
      readonly outcome: 'rejected';
      readonly stage: Stage;
      readonly message: string;
      readonly rolledBack: boolean;
      /** With stage `bind`: the addresses that could not be bound. */
      readonly unbindable?: readonly string[];
      readonly fellBack?: string;
    };

/** An apply, with the state that decides whether and when HAProxy reloads. */
interface Situation {
  readonly incoming: CompleteIncoming;
  readonly current: Tree | undefined;
  readonly observed: Observation;
  /** The request asks for a reload. */
  readonly loads: boolean;
  /** True if the files on disk still await a reload. */
  readonly awaited: boolean;
  /** True if the reload rate limit delays the next reload. */
  readonly paced: boolean;
}

/** Brings files and worker from one plan to the next. Never called concurrently. */
export class Transactions {
  readonly verdicts: Verdicts;
  readonly #options: TransactionOptions;

  constructor(options: TransactionOptions) {
    this.#options = options;
    this.verdicts = new Verdicts(options.trees, options.log);
  }

  /** @throws when an error prevented the new files from being put in place. */
  async replace(incoming: CompleteIncoming, observed: Observation): Promise<ApplyResult> {
    const { trees, loader } = this.#options;
    const { request } = incoming;
    const loads = request.mode === 'reload' || incoming.skew.length > 0;
    const current = trees.pointer('current');
    const awaited = incoming.operated === undefined && current !== undefined && this.awaitsLoad(current);
    this.verdicts.note(request, awaited ? undefined : current);
    if (!loads && current !== undefined && this.#isApplied(current, incoming)) {
      // Unlike `verdicts.note` above, this throws if the last known good cannot be marked: marking it is all that this request asks for.
      if (request.validated === request.planId) trees.point('lkg', current);
      return { outcome: 'noop', committed: false };
    }
    const unbindable = loads ? await this.#probeBinds(request, observed) : undefined;
    if (unbindable !== undefined) return unbindable;
    // A plan that HAProxy refused is rejected even if it needs no reload now: HAProxy would read its files at the next start or
    // reload.
    const refusal = loader.knownBad.messageOf(request.planId);
    if (refusal !== undefined) return this.#knownBad(refusal);
    const situation = { incoming, current, observed, loads, awaited, paced: loader.waitMs() > 0 };
    const tree = this.#commit(situation);
    if (loads && situation.paced) return await this.#schedule(tree, incoming.inPlaceOps, observed);
    if (loads) return await this.load(tree);
    if (awaited) return await this.#schedule(tree, incoming.ops, observed);
    const result = await this.#change(tree, situation);
    if (result.outcome === 'runtime' || result.outcome === 'file_only') this.verdicts.note(request, tree);
    return result;
  }

  async #probeBinds(request: ApplyRequest, observed: Observation): Promise<ApplyResult | undefined> {
    const held = this.#heldBinds(observed);
    const problems = held === undefined ? [] : await probeBinds(addresses(request), held);
    if (problems.length === 0) return undefined;
    return {
      ...rejected('bind', problems.map(({ message }) => message).join('; ')),
      unbindable: problems.map(({ address }) => address),
    };
  }

  #knownBad(message: string): ApplyResult {
    this.#options.meter.count(KNOWN_BAD_HITS);
    return rejected('reload', message);
  }

  /** Puts the files in place. After a crash from here on, the next start completes the apply with a reload. */
  #commit({ incoming, current, loads, awaited, paced }: Situation): Tree {
    const { trees } = this.#options;
    const { request, ops, inPlaceOps, contents, set, operated, isWorkerAhead } = incoming;
    const unproven = awaited && !isWorkerAhead && current?.record.needsLoad === true;
    const restoreTo = unproven ? current.record.restoreTo : (current?.id ?? null);
    const changesNow = loads ? paced && inPlaceOps.length > 0 : ops.length > 0;
    const record = recordOf(request, set, {
      needsLoad: loads || awaited || changesNow,
      touchesWorker: changesNow || isWorkerAhead || (awaited && current?.record.touchesWorker === true),
      restoreTo,
    });
    if (record.needsLoad && operated?.kind !== 'done') this.#prepareRollback(trees.tree(restoreTo ?? ''));
    this.#options.plans.write(incoming.chunks);
    this.#options.onStep('stored-plan');
    const tree = trees.stage({ record, contents });
    trees.point('current', tree);
    this.#options.onStep('committed');
    return tree;
  }

  /** Creates the symlink that a rollback needs before the new files are written, since they may fill the disk. */
  #prepareRollback(former: Tree | undefined): void {
    const { trees } = this.#options;
    const tree = former ?? trees.pointer('lkg');
    if (tree !== undefined) trees.prepareRollback(tree);
  }

  /** Runs the operations of an apply without a reload, and reloads when that fails. */
  async #change(
    tree: Tree,
    { incoming: { ops, operated }, current, observed }: Situation,
  ): Promise<ApplyResult> {
    const { changes, watch, signal, trees } = this.#options;
    const inStep = observed.record !== undefined && observed.record.treeId === current?.id;
    if (ops.length === 0) {
      if (inStep) changes.follow(observed.record, tree);
      return { outcome: 'file_only', committed: true };
    }
    if (!inStep) return await this.#fallBack(tree, 'HAProxy does not run what was applied before');
    const ran = operated ?? (await changes.run(ops, textsOf(tree), observed));
    const result = await changes.finish(ran, tree, observed);
    this.#options.onStep('changed');
    if (result.kind === 'done') return { outcome: 'runtime', committed: true };
    if (result.kind === 'refused') return await this.#fallBack(tree, result.message);
    signal.throwIfAborted();
    // The operations' result is unknown, so reload, unless HAProxy died and the supervisor has restarted it on the new files.
    if ((await watch.observe(signal)).record?.treeId !== tree.id)
      return await this.#fallBack(tree, result.message);
    keepAsLastKnownGood(trees, tree, this.#options.log);
    return { outcome: 'reload', committed: true, fellBack: result.message };
  }

  async #fallBack(tree: Tree, reason: string): Promise<ApplyResult> {
    this.#options.log.warn({ plan: tree.record.planId, reason }, 'operations failed, reloading instead');
    const result = this.#options.loader.waitMs() > 0 ? this.#scheduled() : await this.load(tree);
    return { ...result, fellBack: reason };
  }

  /** Schedules a reload for when the rate limit allows it. Endpoint changes do not wait: they go through the runtime API now. */
  async #schedule(tree: Tree, operations: readonly Operation[], observed: Observation): Promise<ApplyResult> {
    const result = this.#scheduled();
    const inPlace = operations.filter(({ op }) => IN_PLACE_OPS.has(op));
    if (inPlace.length > 0) await this.#options.changes.runInPlace(inPlace, textsOf(tree), observed);
    return result;
  }

  #scheduled(): ApplyResult {
    this.#options.reloads.later(this.#options.loader.waitMs());
    return { outcome: 'scheduled', committed: true };
  }

  /** Reloads now. When HAProxy does not load the file tree, the previous files are put back. */
  async load(tree: Tree): Promise<ApplyResult> {
    const { trees } = this.#options;
    this.#options.reloads.cancel();
    return await this.#load(tree, trees.tree(tree.record.restoreTo ?? ''));
  }

  async #load(tree: Tree, restoreTo: Tree | undefined): Promise<ApplyResult> {
    const result = await this.#options.loader.load(tree, restoreTo);
    this.#options.onStep('loaded');
    if (result.kind === 'loaded') return { outcome: 'reload', committed: true };
    return { ...rejected(result.stage, result.message), rolledBack: result.isRestored };
  }

  /** Goes back to the last known good files. */
  async revert(observed: Observation): Promise<ApplyResult> {
    const { trees, loader } = this.#options;
    const current = trees.pointer('current');
    const lkg = trees.pointer('lkg');
    if (lkg === undefined) return rejected('lkg', 'there is no last known good: HAProxy never loaded a plan');
    const drift = trees.check(lkg);
    if (drift.length > 0)
      return rejected('lkg', `files of the last known good changed on the disk: ${drift.join(', ')}`);
    const isTouched = current !== undefined && current.record.touchesWorker && this.awaitsLoad(current);
    const refusal = loader.knownBad.messageOf(lkg.record.planId);
    const runsIt = observed.record?.treeId === lkg.id && !isTouched;
    if (current?.id === lkg.id && runsIt) return { outcome: 'noop', committed: false };
    if (!runsIt && refusal !== undefined) return this.#knownBad(refusal);
    this.#options.reloads.cancel();
    this.#prepareRollback(current);
    if (!runsIt) this.#options.changes.forget();
    trees.point('current', lkg);
    this.#options.onStep('committed');
    return runsIt ? { outcome: 'file_only', committed: true } : await this.#load(lkg, current);
  }

  /** Whether a reload of this file tree may still be outstanding. */
  awaitsLoad(tree: Tree): boolean {
    const running = this.#options.record.value?.treeId;
    return running === null || (tree.record.needsLoad && running !== tree.id);
  }

  #isApplied(tree: Tree, { request, set }: CompleteIncoming): boolean {
    return (
      tree.record.planId === request.planId &&
      !this.awaitsLoad(tree) &&
      set.files.differences(tree.record.files).length === 0 &&
      this.#options.trees.drift(tree).length === 0
    );
  }

  /**
   * The addresses that the running HAProxy has bound. If its configuration is unknown, those of every file tree that it
   * may have loaded. Undefined when the record of such a tree cannot be read.
   */
  #heldBinds(observed: Observation): string[] | undefined {
    const { trees } = this.#options;
    const known = trees.tree(observed.record?.treeId ?? '');
    const candidates = known === undefined ? [trees.pointer('current'), trees.pointer('lkg')] : [known];
    if (candidates.some((tree) => tree?.record === UNKNOWN_RECORD)) return undefined;
    return candidates.flatMap((tree) => tree?.record.binds ?? []);
  }
}

function textsOf({ folder }: Tree): Texts {
  return (path) => readFileSync(join(folder, path), 'utf8');
}

export function rejected(stage: Stage, cause: unknown): Extract<ApplyResult, { outcome: 'rejected' }> {
  const message = cause instanceof Error ? cause.message : String(cause);
  return { outcome: 'rejected', stage, message, rolledBack: false };
}

function addresses(request: ApplyRequest): string[] {
  return request.binds.map(({ address }) => address);
}

function recordOf(
  request: ApplyRequest,
  set: WantedSet,
  loading: Pick<TreeRecord, 'needsLoad' | 'touchesWorker' | 'restoreTo'>,
): TreeRecord {
  return {
    planId: request.planId,
    textId: request.textId,
    binds: addresses(request),
    ...set,
    ...loading,
  };
}
