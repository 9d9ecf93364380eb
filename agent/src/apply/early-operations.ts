import type { Clock, Operation } from '@haptic/core/contract';
import { hasRoomFor } from '../files/free-space.ts';
import type { ApplyAnswer, ApplyRequest, Prelude } from '../protocol/index.ts';
import type { RunResult } from '../runtime/run-operations.ts';
import type { Fence } from './fence.ts';
import type { TransactionOptions } from './transactions.ts';
import { readOperations } from './incoming.ts';
import { ReloadSchedule } from './reload-schedule.ts';
import { supportedOperations } from './supported-operations.ts';
import type { Observation } from './worker-watch.ts';

/** How long to wait for an apply's files after its operations ran, milliseconds. A controller retries an interrupted apply sooner. */
const FILES_MS = 5_000;

export interface EarlyOptions extends Omit<TransactionOptions, 'reloads'> {
  readonly fence: Fence;
  readonly clock: Clock;
  /** Whether a plugin taps the `verify` hook. It may reject the complete request, so no operation may run before the files arrive. */
  readonly hasVerifiers: () => boolean;
}

/** Runtime operations that ran before the files of their apply request arrived. */
export interface Early {
  /** The worker's identity and state before the operations ran. */
  readonly observed: Observation;
  readonly result: RunResult;
}

/** Runs an apply's runtime operations from its first line (the prelude), before its files arrive. Never runs concurrently with an apply. */
export class EarlyOperations {
  readonly #options: EarlyOptions;
  readonly #reload: () => void;
  readonly #deadline: ReloadSchedule;
  #last: (Early & { readonly key: string }) | undefined;
  /** True if the last apply's files did not arrive or were not put in place. While true, no operations run ahead of their files. */
  #isFailing = false;

  /** @param reload Schedules a reload of the files that are currently on disk. */
  constructor(options: EarlyOptions, reload: () => void) {
    this.#options = options;
    this.#reload = reload;
    this.#deadline = new ReloadSchedule(options.clock, options.signal);
  }

  /** Runs the operations, unless the apply might be rejected: undoing them would need a reload. */
  async run(prelude: Prelude): Promise<void> {
    const { trees, fence, loader, watch, signal, hasVerifiers } = this.#options;
    const current = trees.pointer('current');
    if (this.#isFailing || hasVerifiers() || current?.record.planId !== prelude.expect) return;
    if (fence.judge(prelude, prelude.expect).kind !== 'pass') return;
    if (loader.knownBad.messageOf(prelude.planId) !== undefined || !hasRoomFor(trees.baseDir, prelude.writes))
      return;
    const problems: string[] = [];
    const ops = readOperations('ops', prelude.ops, problems);
    if (problems.length > 0 || ops.length === 0) return;
    const observed = await watch.connectWorker(signal);
    try {
      const supported: readonly string[] = supportedOperations(observed.worker?.version);
      if (observed.record?.treeId === current.id && prelude.ops.every(({ op }) => supported.includes(op)))
        await this.#operate(prelude, ops, observed);
    } finally {
      observed.connection?.end();
    }
  }

  async #operate(prelude: Prelude, ops: readonly Operation[], observed: Observation): Promise<void> {
    const { fence, changes, log, onStep } = this.#options;
    try {
      // Mark the worker's state as unknown first, so that a crash from here on leads to a reload at the next start.
      changes.forget();
    } catch (error) {
      log.warn({ err: error }, 'cannot record operations; they wait for their files');
      return;
    }
    fence.enterInMemory(prelude);
    onStep('announced');
    const result = await changes.run(ops, (path) => textOf(prelude, path), observed);
    this.#last = { key: keyOf(prelude), observed, result };
    this.#deadline.set(FILES_MS, () => this.#takeBack());
  }

  /** Whether runtime operations have run whose files have not arrived yet. */
  get isPending(): boolean {
    return this.#last !== undefined;
  }

  /** The result of this request's runtime operations, if they already ran ahead of its files. */
  of(request: ApplyRequest): Early | undefined {
    return request.mode === 'auto' && this.#last?.key === keyOf(request) ? this.#last : undefined;
  }

  /** Called after each apply. If it was rejected after its runtime operations had run, undoes them by reloading the previous files. */
  ended({ outcome, stage }: ApplyAnswer): void {
    if (outcome !== 'noop') this.#isFailing = stage === 'stage';
    this.#deadline.cancel();
    if (outcome === 'rejected') this.#takeBack();
    this.#last = undefined;
  }

  #takeBack(): void {
    const { record, log } = this.#options;
    if (this.#last === undefined) return;
    this.#isFailing = true;
    if (record.value?.treeId === null) {
      log.warn({}, 'operations ran, but their files are not in place; reloading the former files');
      this.#reload();
    }
    this.#last = undefined;
  }
}

function keyOf({ planId, token, expect, ops }: Prelude | ApplyRequest): string {
  return JSON.stringify([planId, token.epoch, token.seq, expect, ops]);
}

function textOf({ texts }: Prelude, path: string): string {
  if (!Object.hasOwn(texts, path)) throw new Error(`the prelude lacks the text of ${path}`);
  return texts[path]!;
}
