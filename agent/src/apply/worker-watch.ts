import type { Clock } from '@haptic/core/contract';
import type { TreeStore } from '../files/tree-store.ts';
import { unlessSilent } from '../haproxy/exchange.ts';
import { showProcesses, type Processes } from '../haproxy/master-socket.ts';
import { Readiness } from '../haproxy/readiness.ts';
import type { ReadyConnection } from '../haproxy/ready-connection.ts';
import { hasInteractiveMode, WorkerConnection } from '../haproxy/worker-connection.ts';
import { workerIdentity, type WorkerIdentity } from '../haproxy/worker-socket.ts';
import type { Layout } from '../protocol/index.ts';
import { readStartRecord } from '../supervisor/start-record.ts';
import type { WorkerRecord, WorkerRecordFile } from './worker-record.ts';

/** A snapshot of which HAProxy worker is running. */
export interface Observation {
  readonly worker: WorkerIdentity | undefined;
  readonly master: number | undefined;
  /** The agent's stored record of which files this worker matches. Undefined if there is none for this worker process. */
  readonly record: WorkerRecord | undefined;
  /** An open connection to the worker; set only by `connectWorker`. */
  readonly connection?: WorkerConnection;
}

export interface WatchOptions {
  readonly layout: Layout;
  readonly trees: TreeStore;
  readonly record: WorkerRecordFile;
  readonly ready: ReadyConnection;
  readonly clock: Clock;
  /** Called with the new pid when the worker changes, or with 0 when no worker responds. */
  readonly changed: (pid: number) => void;
}

/** Tracks which HAProxy worker process is running, and which set of configuration files it matches. */
export class WorkerWatch {
  readonly readiness: Readiness;
  readonly #options: WatchOptions;
  #last: WorkerIdentity | undefined;
  #master: number | undefined;

  constructor(options: WatchOptions) {
    this.#options = options;
    this.readiness = new Readiness(options.layout.workerSocket, () => options.clock.now());
  }

  /** Pid of the worker that answered last; 0 when none did. */
  get pid(): number {
    return this.#last?.pid ?? 0;
  }

  /** The worker as last seen, without asking HAProxy. Undefined if the agent's stored record is for another worker, as after a reload. */
  get last(): Observation | undefined {
    const [worker, master, record] = [this.#last, this.#master, this.#options.record.value];
    const isKnown = worker !== undefined && master !== undefined && isWorker(record, worker);
    return isKnown ? { worker, master, record } : undefined;
  }

  /** Identifies the running worker. Queries the master socket only if the worker is not the recorded one. */
  async observeWorker(signal?: AbortSignal): Promise<Observation> {
    const worker = await unlessSilent(workerIdentity(this.#options.layout.workerSocket, signal));
    const known = this.#options.record.value;
    if (worker === undefined || !isWorker(known, worker)) return await this.observe(signal);
    this.#note(worker);
    return { worker, master: undefined, record: known };
  }

  /** Like `observeWorker`, with an open connection to the worker where its version allows that. The caller closes the connection. */
  async connectWorker(signal?: AbortSignal): Promise<Observation> {
    const { layout, record } = this.#options;
    if (this.#last === undefined || !hasInteractiveMode(this.#last.version))
      return await this.observeWorker(signal);
    const connection =
      this.#options.ready.take() ?? (await unlessSilent(WorkerConnection.open(layout.workerSocket, signal)));
    const worker = connection?.identity;
    const known = record.value;
    if (worker === undefined || !isWorker(known, worker)) {
      connection?.end();
      return await this.observe(signal);
    }
    this.#note(worker);
    return { worker, master: undefined, record: known, ...(connection && { connection }) };
  }

  async observe(signal?: AbortSignal): Promise<Observation> {
    const { layout, record } = this.#options;
    const [worker, processes] = await Promise.all([
      unlessSilent(workerIdentity(layout.workerSocket, signal)),
      unlessSilent(showProcesses(layout.masterSocket, signal)),
    ]);
    this.#master = processes?.master;
    this.#note(worker);
    if (worker === undefined) return { worker, master: processes?.master, record: undefined };
    this.#learnColdStart(worker, processes);
    const known = record.value;
    return { worker, master: processes?.master, record: isWorker(known, worker) ? known : undefined };
  }

  #note(worker: WorkerIdentity | undefined): void {
    const before = this.pid;
    this.#last = worker;
    if (this.pid !== before) this.#options.changed(this.pid);
  }

  /** Records which files a freshly started HAProxy loaded, as noted by the supervisor. Does nothing once HAProxy has reloaded. */
  #learnColdStart(worker: WorkerIdentity, processes: Processes | undefined): void {
    const { layout, record, trees } = this.#options;
    if (processes === undefined || processes.reloads > 0 || isWorker(record.value, worker)) return;
    const started = readStartRecord(layout.startRecord);
    if (started?.master !== processes.master || started.treeId === null) return;
    const tree = trees.tree(started.treeId);
    if (tree === undefined) return;
    const { pid, startedAt } = worker;
    record.learn({ pid, startedAt, planId: tree.record.planId, treeId: tree.id, deferred: [] });
  }
}

/** Compares more than the pid, because a restarted HAProxy container may reuse it. */
export function isWorker(
  record: WorkerRecord | undefined,
  { pid, startedAt }: WorkerIdentity,
): record is WorkerRecord {
  return record?.pid === pid && record.startedAt === startedAt;
}
