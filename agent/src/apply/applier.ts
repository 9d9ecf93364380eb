import { Cancelled } from '@haptic/core/contract';
import { inBackground } from '../background.ts';
import { SpareTrees } from '../files/spare-trees.ts';
import type { ApplyMode } from '../hooks.ts';
import { INVARIANT_VIOLATIONS } from '../metrics/definitions.ts';
import type { ApplyAnswer, ApplyRequest, Conflict, Prelude } from '../protocol/index.ts';
import type { ApplyReply } from '../services.ts';
import { EarlyOperations, type EarlyOptions } from './early-operations.ts';
import { IdleGc } from './idle-gc.ts';
import { keepAsLastKnownGood } from './last-known-good.ts';
import { readIncoming, type CompleteIncoming, type Incoming } from './incoming.ts';
import { ReloadSchedule } from './reload-schedule.ts';
import { supportedOperations } from './supported-operations.ts';
import { FilePatcher } from './file-patcher.ts';
import { wantedSet } from './wanted-set.ts';
import type { Waiters } from './waiters.ts';
import { rejected, Transactions, type ApplyResult } from './transactions.ts';
import type { Observation } from './worker-watch.ts';

export interface ApplierOptions extends EarlyOptions {
  readonly waiters: Waiters;
  /** @throws when a plugin refuses the request. */
  readonly verify: (request: ApplyRequest) => Promise<void>;
  readonly applied: (answer: ApplyAnswer, mode: ApplyMode) => void;
}

/** Carries out applies one after the other. Each is a transaction over the files and the worker. */
export class Applier {
  readonly #options: ApplierOptions;
  readonly #schedule: ReloadSchedule;
  readonly #transactions: Transactions;
  readonly #patcher: FilePatcher;
  readonly #early: EarlyOperations;
  readonly #spares: SpareTrees;
  readonly #idleGc = new IdleGc();
  /** While a scheduled reload runs, the time at which it was due. */
  #runningDueAt: number | undefined;
  #waiting = 0;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(options: ApplierOptions) {
    this.#options = options;
    this.#schedule = new ReloadSchedule(options.clock, options.signal);
    this.#patcher = new FilePatcher(options.trees);
    this.#early = new EarlyOperations(options, () => this.#scheduleLoad(options.loader.waitMs()));
    this.#spares = new SpareTrees({
      trees: options.trees,
      slowly: inBackground(this, options.signal),
      betweenApplies: (work) =>
        this.#serially(async () => {
          work();
          this.#collect();
          this.#idleGc.restart();
        }),
    });
    this.#transactions = new Transactions({
      ...options,
      reloads: { later: (ms) => this.#scheduleLoad(ms), cancel: () => this.#schedule.cancel() },
    });
  }

  /** When the scheduled reload is due, by the monotonic clock. Stays set until the reload has ended: controllers wait for that. */
  get reloadDueAt(): number | undefined {
    return this.#runningDueAt ?? this.#schedule.dueAt;
  }

  get isBusy(): boolean {
    return this.#waiting > 0;
  }

  begin(prelude: Prelude): Promise<void> {
    return this.#serially(() => this.#early.run(prelude));
  }

  apply(request: ApplyRequest): Promise<ApplyReply> {
    return this.#serially(() => this.#apply(request));
  }

  /** Called when the agent starts. Schedules a reload if the previous agent activated new files but ended before HAProxy loaded them. */
  recover(): void {
    const { trees, changes } = this.#options;
    const current = trees.pointer('current');
    this.#collect();
    if (current === undefined) return;
    trees.check(current);
    changes.resume(current);
    if (this.#transactions.awaitsLoad(current)) this.#scheduleLoad(0);
  }

  /** Resolves when all requests are done. */
  async idle(): Promise<void> {
    await this.#queue;
  }

  #serially<T>(work: () => Promise<T>): Promise<T> {
    const run = this.#queue.then(() => {
      if (this.#options.signal.aborted) throw new Cancelled('the agent is stopping');
      return work();
    });
    const ended = (): number => (this.#waiting -= 1);
    this.#waiting += 1;
    this.#queue = run.then(ended, ended);
    return run;
  }

  async #apply(request: ApplyRequest): Promise<ApplyReply> {
    const { trees, fence, clock } = this.#options;
    const startedAt = clock.now();
    const incoming = readIncoming(request);
    if ('problems' in incoming) return broken(incoming.problems);
    const current = trees.pointer('current')?.record;
    const decision = fence.judge(request, current?.planId ?? null);
    if (decision.kind === 'repeat') return { status: 200, body: decision.answer };
    if (decision.kind === 'conflict') return this.#conflict(decision.reason);
    const reading = wantedSet(request, current);
    if (reading.kind === 'broken') return broken(reading.problems);
    if (reading.kind === 'other_base') return this.#conflict('unknown_baseline');
    this.#idleGc.stop();
    const early = incoming.skew.length === 0 ? this.#early.of(request) : undefined;
    const observed = early?.observed ?? (await this.#observe(incoming));
    try {
      const contents = new Map([...incoming.contents, ...this.#patcher.patched(request)]);
      const complete = {
        ...incoming,
        contents,
        set: reading.set,
        operated: early?.result,
        isWorkerAhead: this.#early.isPending,
      };
      const missing = this.#missing(complete);
      if (missing !== undefined) return this.#conflict('missing', missing);
      const skew = [...incoming.skew, ...unsupported(incoming, observed)];
      const result = await this.#execute({ ...complete, skew }, observed);
      const answer = this.#answer(result, skew, clock.now() - startedAt);
      this.#early.ended(answer);
      this.#finish(() => fence.answered(request, answer), answer, modeOf(request));
      return { status: 200, body: answer };
    } finally {
      observed.connection?.end();
      this.#idleGc.restart();
    }
  }

  /** Identifies the running worker. Keeps the socket connection open if the apply has runtime operations to send. */
  #observe({ ops, inPlaceOps }: Incoming): Promise<Observation> {
    const { watch, signal } = this.#options;
    return ops.length + inPlaceOps.length > 0 ? watch.connectWorker(signal) : watch.observeWorker(signal);
  }

  async #execute(incoming: CompleteIncoming, observed: Observation): Promise<ApplyResult> {
    const { request } = incoming;
    try {
      await this.#options.verify(request);
    } catch (error) {
      return rejected('verify', error);
    }
    try {
      this.#options.fence.enter(request);
      this.#options.onStep('entered');
      return request.mode === 'revert_lkg'
        ? await this.#transactions.revert(observed)
        : await this.#transactions.replace(incoming, observed);
    } catch (error) {
      this.#options.signal.throwIfAborted();
      // Writing failed, e.g. on a full disk. The previous files are still active.
      return rejected('stage', error);
    }
  }

  #scheduleLoad(ms: number): void {
    this.#schedule.set(ms, () => {
      this.#serially(() => this.#loadPending()).catch((error: unknown) => {
        if (!this.#options.signal.aborted) this.#unexpected(error, 'the scheduled reload failed');
      });
    });
  }

  async #loadPending(): Promise<void> {
    // Skip the scheduled reload if an apply has cancelled it while it waited for its turn.
    if (this.#schedule.dueAt === undefined) return;
    this.#runningDueAt = this.#schedule.dueAt;
    this.#schedule.cancel();
    try {
      await this.#loadCurrent();
    } finally {
      this.#runningDueAt = undefined;
    }
  }

  async #loadCurrent(): Promise<void> {
    const { trees, watch, fence, clock, log, signal } = this.#options;
    const startedAt = clock.now();
    const tree = trees.pointer('current');
    if (tree === undefined || !this.#transactions.awaitsLoad(tree)) return;
    const observed = await watch.observe(signal);
    if (observed.record?.treeId === tree.id) keepAsLastKnownGood(trees, tree, log);
    const result: ApplyResult =
      observed.record?.treeId === tree.id
        ? { outcome: 'reload', committed: true }
        : await this.#transactions.load(tree);
    const answer = this.#answer(result, [], clock.now() - startedAt, 1);
    this.#finish(() => fence.loadEnded(tree.record.planId, answer), answer, 'scheduled');
  }

  #answer(result: ApplyResult, skew: readonly string[], durationMs: number, bump = 0): ApplyAnswer {
    const { trees, fence } = this.#options;
    const refused = result.outcome === 'rejected';
    const counts = refused ? bump : Number(result.committed);
    return {
      outcome: result.outcome,
      planId: trees.pointer('current')?.record.planId ?? null,
      generation: fence.generation + counts,
      ...(refused && { stage: result.stage }),
      ...(refused && result.unbindable && { unbindable: [...result.unbindable] }),
      ...messageOf(result),
      rolledBack: refused && result.rolledBack,
      fellBack: result.fellBack !== undefined,
      skew: [...skew],
      durationMs: Math.max(0, Math.round(durationMs)),
    };
  }

  #finish(keep: () => void, answer: ApplyAnswer, mode: ApplyMode): void {
    const { waiters, applied, signal, log } = this.#options;
    try {
      keep();
    } catch (error) {
      // Only log the failed write: the caller still gets the answer, and a retry would run again with the same result.
      this.#unexpected(error, 'cannot store the answer of an apply');
    }
    this.#options.onStep('answered');
    this.#collect();
    waiters.wake();
    applied(answer, mode);
    this.#spares.provide().catch((error: unknown) => {
      if (!signal.aborted) log.warn({ err: error }, 'cannot prepare spare file trees');
    });
  }

  #unexpected(error: unknown, message: string): void {
    this.#options.meter.count(INVARIANT_VIOLATIONS);
    this.#options.log.error({ err: error }, message);
  }

  /** The files and plan chunks that the request needs, but that are neither in it nor on disk. Undefined if none is missing. */
  #missing({
    request,
    chunks,
    contents,
    set,
  }: CompleteIncoming): Pick<Conflict, 'paths' | 'chunks'> | undefined {
    if (request.mode === 'revert_lkg') return undefined;
    const { trees } = this.#options;
    const current = trees.pointer('current');
    // A request may list only changed files; the rest are hard-linked from the current ones. Those damaged on disk need a new copy too.
    const damaged = (current ? trees.drift(current) : []).flatMap((path) => set.files.get(path) ?? []);
    const paths = [...new Set(trees.missing([...request.files, ...damaged], contents))];
    const added = request.plan.chunks.filter((part) => typeof part === 'string');
    const parts = this.#options.plans.missing(set.plan, chunks, added);
    return paths.length + parts.length === 0 ? undefined : { paths, chunks: parts };
  }

  #conflict(reason: Conflict['reason'], missing?: Pick<Conflict, 'paths' | 'chunks'>): ApplyReply {
    const { trees, fence } = this.#options;
    const applied = trees.pointer('current')?.record.planId ?? null;
    return {
      status: 409,
      body: { reason, applied, token: fence.token, ...missing },
    };
  }

  #collect(): void {
    const { trees, plans, record, log } = this.#options;
    try {
      const kept = [this.#transactions.verdicts.awaited?.id, ...this.#spares.inUse];
      trees.collect([trees.pointer('current')?.record.restoreTo, record.value?.treeId, ...kept]);
      plans.collect(() => trees.all().flatMap((tree) => tree.record.plan));
    } catch (error) {
      log.warn({ err: error }, 'cannot remove old trees');
    }
  }
}

function broken(problems: readonly string[]): ApplyReply {
  return { status: 422, body: { error: 'the message is broken', problems: problems.slice(0, 100) } };
}

function modeOf({ mode }: ApplyRequest): ApplyMode {
  return mode === 'auto' || mode === 'reload' || mode === 'revert_lkg' ? mode : 'unknown';
}

function messageOf(result: ApplyResult): Pick<ApplyAnswer, 'message'> {
  const message = result.outcome === 'rejected' ? result.message : result.fellBack;
  return message === undefined ? {} : { message };
}

/**
 * The request's runtime operations that the running HAProxy version lacks. Ignores `inPlaceOps`, the endpoint changes made while a reload
 * is delayed: that reload applies them anyway.
 */
function unsupported({ ops }: Incoming, { worker }: Observation): string[] {
  const supported = new Set<string>(supportedOperations(worker?.version));
  return [...new Set(ops.map(({ op }) => op))].filter((op) => !supported.has(op)).map((op) => `op ${op}`);
}
