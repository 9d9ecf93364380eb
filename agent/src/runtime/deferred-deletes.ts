import { backoff } from '@haptic/core/tools';
import type { Clock, Log } from '@haptic/core/contract';
import { SocketFailure } from '../haproxy/exchange.ts';
import { workerIdentity, type WorkerIdentity } from '../haproxy/worker-socket.ts';
import { idOf, type DeferredDelete } from './deferred-delete.ts';
import { commandLimits, runCommands, type WorkerAccess } from './run-commands.ts';
import { ReadWriteLock } from './read-write-lock.ts';
import { orGone, type Command } from '../haproxy/command.ts';
import { awaitBackend, deleteBackend, awaitServer, deleteServer } from './server-commands.ts';
import { mapDel } from './map-commands.ts';

export interface DeferredOptions {
  /** The worker socket. */
  readonly socket: string;
  readonly clock: Clock;
  readonly log: Log;
  readonly signal: AbortSignal;
  /** Called after each deletion. */
  readonly changed: () => void;
}

/** Identifies a worker. The start time is needed because a restarted HAProxy container may reuse the pid. */
export type DeferredOwner = Pick<WorkerIdentity, 'pid' | 'startedAt'>;

interface Entry {
  readonly item: DeferredDelete;
  attempts: number;
  /** Earliest time of the next attempt, by the monotonic clock. */
  notBefore: number;
  running: { readonly stopWaiting: AbortController; readonly ended: Promise<void> } | undefined;
}

/** Maximum of concurrent deletes. HAProxy's socket accepts ten connections, and applies and operators need some. */
const AT_ONCE = 3;
const FIRST_PAUSE_MS = 50;
const LONGEST_PAUSE_MS = 10_000;
/** How long a reload waits for running background deletes to end, in case the HAProxy worker hangs. */
const LONGEST_END_MS = 2_000;

/**
 * Deletes objects from the running worker in the background, each after its last connection has ended. There is no time limit: a
 * reload ends all pending deletes, since the new worker never had the objects.
 */
export class DeferredDeletes {
  readonly #options: DeferredOptions;
  readonly #entries = new Map<string, Entry>();
  #worker: DeferredOwner = { pid: 0, startedAt: 0 };
  #lock = new ReadWriteLock();
  #timer: NodeJS.Timeout | undefined;
  #isPaused = false;

  constructor(options: DeferredOptions) {
    this.#options = options;
    options.signal.addEventListener('abort', () => clearTimeout(this.#timer), { once: true });
  }

  /**
   * The lock that keeps background deletes, the runtime operations of applies and the listings of drift checks from overlapping. Each
   * HAProxy worker gets a new lock, so that no command waits for one that was sent to a previous worker.
   */
  get lock(): ReadWriteLock {
    return this.#lock;
  }

  get names(): string[] {
    return [...this.#entries.keys()];
  }

  get items(): DeferredDelete[] {
    return [...this.#entries.values()].map(({ item }) => item);
  }

  /** Adds deletes for a worker. Those of another worker are dropped. */
  add({ pid, startedAt }: DeferredOwner, items: readonly DeferredDelete[]): void {
    const worker = { pid, startedAt };
    if (!isSame(worker, this.#worker)) this.drop();
    this.#worker = worker;
    const { clock } = this.#options;
    for (const item of items) {
      const wait = item.kind === 'map' ? item.due - clock.wall() : 0;
      this.#entries.set(idOf(item), {
        item,
        attempts: 0,
        notBefore: clock.now() + wait,
        running: undefined,
      });
    }
    // Deferred, so that the response to the apply is sent before the deletes start.
    setImmediate(() => this.#pump());
  }

  /** Cancels a delete because the object is needed again. Undefined when it was deleted already, or never pending. */
  async take(id: string): Promise<DeferredDelete | undefined> {
    const entry = this.#entries.get(id);
    entry?.running?.stopWaiting.abort();
    await entry?.running?.ended;
    if (entry === undefined || this.#entries.get(id) !== entry) return undefined;
    this.#entries.delete(id);
    return entry.item;
  }

  /** Stops deletes until `resume`; resolves when the running ones have ended. During a reload a delete could reach the new worker. */
  async pause(): Promise<void> {
    this.#isPaused = true;
    clearTimeout(this.#timer);
    const running = [...this.#entries.values()].flatMap((entry) => entry.running ?? []);
    if (running.length === 0) return;
    for (const { stopWaiting } of running) stopWaiting.abort();
    const { clock, signal } = this.#options;
    const late = clock.sleep(LONGEST_END_MS, signal).catch(() => {});
    await Promise.race([Promise.all(running.map(({ ended }) => ended)), late]);
  }

  resume(): void {
    this.#isPaused = false;
    this.#pump();
  }

  /** Drops all deletes: a new worker has loaded files without the objects. */
  drop(): void {
    for (const { running } of this.#entries.values()) running?.stopWaiting.abort();
    this.#entries.clear();
    this.#lock = new ReadWriteLock();
    clearTimeout(this.#timer);
  }

  /** Starts the deletes that are due and sets a timer for the next one. */
  #pump(): void {
    clearTimeout(this.#timer);
    if (this.#isPaused || this.#options.signal.aborted) return;
    const now = this.#options.clock.now();
    const entries = [...this.#entries.values()];
    let free = AT_ONCE - entries.filter(({ running }) => running !== undefined).length;
    let next = Number.POSITIVE_INFINITY;
    for (const entry of entries) {
      if (entry.running !== undefined) continue;
      if (entry.notBefore > now) next = Math.min(next, entry.notBefore);
      else if (free > 0) {
        this.#start(entry);
        free -= 1;
      }
    }
    if (next < Number.POSITIVE_INFINITY) this.#timer = setTimeout(() => this.#pump(), next - now);
  }

  #start(entry: Entry): void {
    const stopWaiting = new AbortController();
    const ended = this.#attempt(entry, stopWaiting.signal)
      .catch((error: unknown) => {
        this.#options.log.error({ err: error, what: idOf(entry.item) }, 'a deferred delete failed');
        return false;
      })
      .then((gone) => this.#ended(entry, gone));
    entry.running = { stopWaiting, ended };
  }

  #ended(entry: Entry, gone: boolean): void {
    entry.running = undefined;
    const id = idOf(entry.item);
    if (this.#entries.get(id) !== entry) return;
    if (gone) {
      this.#entries.delete(id);
      this.#options.changed();
    } else {
      entry.attempts += 1;
      const limits = { first: FIRST_PAUSE_MS, most: LONGEST_PAUSE_MS };
      entry.notBefore = this.#options.clock.now() + backoff(entry.attempts, limits);
    }
    this.#pump();
  }

  /** Tries once to delete a server, backend or map entry. Returns false if it is still there. */
  async #attempt({ item }: Entry, stopWaiting: AbortSignal): Promise<boolean> {
    const { socket, signal } = this.#options;
    try {
      const worker = await workerIdentity(socket, signal);
      if (!isSame(worker, this.#worker)) {
        this.drop();
        return false;
      }
      const access = { socket, limits: commandLimits(worker.version), signal };
      await deleteObject(item, { worker: access, stopWaiting, lock: this.#lock });
      return true;
    } catch (error) {
      if (error instanceof SocketFailure) return false;
      throw error;
    }
  }
}

function isSame(a: DeferredOwner, b: DeferredOwner): boolean {
  return a.pid === b.pid && a.startedAt === b.startedAt;
}

/** How long HAProxy waits for the last connection. A `wait` occupies one of the few connections to the worker socket. */
const WAIT = '500ms';

interface DeleteOptions {
  readonly worker: WorkerAccess;
  /** Aborts HAProxy's `wait` for an object's last connection. A running delete command is never aborted, so that its result is known. */
  readonly stopWaiting: AbortSignal;
  readonly lock: ReadWriteLock;
}

/**
 * Makes one attempt to delete an object. Resolves when the object does not exist any more.
 *
 * @throws CommandRefused while a connection uses the object.
 * @throws SocketFailure when HAProxy does not answer, or the wait was interrupted.
 */
async function deleteObject(
  item: DeferredDelete,
  { worker, stopWaiting, lock }: DeleteOptions,
): Promise<void> {
  const interruptible = { ...worker, signal: AbortSignal.any([worker.signal, stopWaiting]) };
  for (const { command, waits } of steps(item)) {
    if (waits) await runCommands([orGone(command)], interruptible);
    else
      await lock.write(() => {
        // Check again after waiting for the lock: a new worker, which needs the object, may have taken over.
        if (stopWaiting.aborted) throw new SocketFailure('the delete was cancelled');
        return runCommands([orGone(command)], worker);
      });
  }
}

interface DeleteStep {
  readonly command: Command;
  readonly waits: boolean;
}

function steps(item: DeferredDelete): DeleteStep[] {
  if (item.kind === 'map') return [{ command: mapDel(item.map, item.key), waits: false }];
  if (item.kind === 'server') return serverSteps(item.backend, item.name);
  return [
    ...item.servers.flatMap((server) => serverSteps(item.name, server)),
    { command: awaitBackend(item.name, WAIT), waits: true },
    { command: deleteBackend(item.name), waits: false },
  ];
}

function serverSteps(backend: string, name: string): DeleteStep[] {
  return [
    { command: awaitServer(backend, name, WAIT), waits: true },
    { command: deleteServer(backend, name), waits: false },
  ];
}
