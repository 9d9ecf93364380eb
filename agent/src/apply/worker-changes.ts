import type { Clock, Meter, Operation } from '@haptic/core/contract';
import { messageOf } from '@haptic/core/tools';
import type { Tree } from '../files/tree.ts';
import type { ReadyConnection } from '../haproxy/ready-connection.ts';
import type { WorkerConnection } from '../haproxy/worker-connection.ts';
import type { Layout } from '../protocol/index.ts';
import type { DeferredDelete } from '../runtime/deferred-delete.ts';
import type { DeferredDeletes } from '../runtime/deferred-deletes.ts';
import { commandLimits } from '../runtime/run-commands.ts';
import { runOperations, type RunResult, type Texts } from '../runtime/run-operations.ts';
import type { Step } from '../steps.ts';
import type { WorkerRecord, WorkerRecordFile } from './worker-record.ts';
import { isWorker, type Observation } from './worker-watch.ts';

export interface WorkerChangesOptions {
  readonly layout: Layout;
  readonly record: WorkerRecordFile;
  readonly ready: ReadyConnection;
  readonly deferred: DeferredDeletes;
  readonly clock: Clock;
  readonly meter: Meter;
  /** How long the deletion of an unused map entry waits for running requests, milliseconds. */
  readonly longestResponse: number;
  readonly signal: AbortSignal;
  readonly onStep: (step: Step) => void;
}

/** A responding HAProxy worker for which the agent knows which files it runs. */
interface KnownWorker {
  readonly version: string;
  readonly record: WorkerRecord;
  readonly connection: WorkerConnection | undefined;
}

/** Updates the running HAProxy worker through the runtime API to match the applied files. */
export class WorkerChanges {
  readonly #options: WorkerChangesOptions;

  constructor(options: WorkerChangesOptions) {
    this.#options = options;
  }

  /** Runs all operations. After a failure the state of the worker is unknown. */
  async run(operations: readonly Operation[], texts: Texts, observed: Observation): Promise<RunResult> {
    const worker = known(observed);
    if (worker === undefined)
      return { kind: 'unknown', message: 'another HAProxy worker runs than expected' };
    return await this.#run(operations, texts, worker).catch(unknownResult);
  }

  /**
   * After successful runtime operations, records that the worker matches the files of `tree`. Returns `unknown` if the worker was replaced
   * meanwhile, since the new one may have missed operations.
   */
  async finish(result: RunResult, tree: Tree, { worker, record }: Observation): Promise<RunResult> {
    if (result.kind !== 'done') return result;
    const answering = await this.#options.ready.renew(worker?.version ?? '');
    if (answering === undefined || !isWorker(record, answering))
      return { kind: 'unknown', message: 'another HAProxy worker took over meanwhile' };
    this.follow(record, tree, result.deletes);
    return result;
  }

  /** Runs endpoint operations while a reload is still scheduled. Failures are ignored, because the reload applies the same changes. */
  async runInPlace(operations: readonly Operation[], texts: Texts, observed: Observation): Promise<void> {
    const worker = known(observed);
    if (worker === undefined) return;
    const deletes: DeferredDelete[] = [];
    for (const operation of operations) {
      const result = await this.#run([operation], texts, worker);
      if (result.kind === 'unknown') break;
      if (result.kind === 'done') deletes.push(...result.deletes);
    }
    this.#remember({ ...worker.record }, deletes);
  }

  /** Records that the worker's runtime state matches this file tree. */
  follow(record: WorkerRecord, tree: Tree, deletes: readonly DeferredDelete[] = []): void {
    this.#remember({ ...record, treeId: tree.id }, deletes);
  }

  /**
   * After an agent restart, resumes the pending deletes of servers, backends and map entries. Skips them if runtime operations may have run
   * since the list was stored: those may have put a listed object back into service.
   */
  resume(tree: Tree): void {
    const { record, deferred } = this.#options;
    const { value } = record;
    if (value === undefined || value.treeId === null) return;
    const { needsLoad, touchesWorker, restoreTo } = tree.record;
    const isUntouched = value.treeId === restoreTo && !touchesWorker;
    if (value.treeId !== tree.id && !isUntouched) return;
    // The last apply needed neither runtime operations nor a reload, so record that the worker already matches its files.
    if (isUntouched && !needsLoad) record.learn({ ...value, treeId: tree.id });
    deferred.add(value, value.deferred);
  }

  /** Marks the worker's runtime state as unknown until `follow` or the next reload. */
  forget(): void {
    const { value } = this.#options.record;
    if (value !== undefined) this.#options.record.set({ ...value, treeId: null, deferred: [] });
  }

  /** Stores pending deletes before they start, so that a restart continues them. */
  #remember(record: WorkerRecord, deletes: readonly DeferredDelete[]): void {
    const { deferred } = this.#options;
    this.#options.record.learn({ ...record, deferred: [...deferred.items, ...deletes] });
    if (deletes.length > 0) deferred.add(record, deletes);
  }

  #run(operations: readonly Operation[], texts: Texts, worker: KnownWorker): Promise<RunResult> {
    const { layout, deferred, clock, meter, longestResponse, signal, onStep } = this.#options;
    return runOperations(operations, {
      worker: {
        socket: layout.workerSocket,
        limits: commandLimits(worker.version),
        signal,
        connection: worker.connection,
      },
      deferred,
      texts,
      mapKeysDue: clock.wall() + longestResponse,
      onStep,
      meter,
    });
  }
}

/** Turns an error in the middle of the operations, such as an unreadable file, into the result `unknown`. */
function unknownResult(error: unknown): RunResult {
  return { kind: 'unknown', message: messageOf(error) };
}

function known({ worker, record, connection }: Observation): KnownWorker | undefined {
  return worker === undefined || record === undefined
    ? undefined
    : { version: worker.version, record, connection };
}
