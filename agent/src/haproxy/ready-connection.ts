import { SocketFailure } from './exchange.ts';
import { hasInteractiveMode, WorkerConnection } from './worker-connection.ts';
import { workerIdentity, type WorkerIdentity } from './worker-socket.ts';

/**
 * The idle connection to HAProxy's worker is reopened at this interval, in ms: it would keep an old worker alive after a reload, and
 * HAProxy closes idle connections after 10 s.
 */
const RENEW_MS = 500;

/**
 * A connection to the worker, opened in advance because connecting takes longer than the runtime commands. A reload may replace the worker
 * meanwhile, so call `renew` after each use to check which worker runs.
 */
export class ReadyConnection {
  readonly #path: string;
  readonly #signal: AbortSignal;
  #ready: { readonly connection: WorkerConnection; readonly since: number } | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(path: string, signal: AbortSignal) {
    this.#path = path;
    this.#signal = signal;
  }

  /** Hands over the connection, which the caller must close. Undefined if there is none, or it is closed or too old. */
  take(): WorkerConnection | undefined {
    const ready = this.#ready;
    this.#ready = undefined;
    clearTimeout(this.#timer);
    if (ready?.connection.isOpen && performance.now() - ready.since < 2 * RENEW_MS) return ready.connection;
    ready?.connection.end();
    return undefined;
  }

  /** Connects anew, and returns the worker that answers. */
  async renew(version: string): Promise<WorkerIdentity | undefined> {
    this.take()?.end();
    try {
      if (!hasInteractiveMode(version)) return await workerIdentity(this.#path, this.#signal);
      const connection = await WorkerConnection.open(this.#path, this.#signal);
      this.take()?.end();
      this.#ready = { connection, since: performance.now() };
      this.#timer = setTimeout(() => void this.renew(version), RENEW_MS).unref();
      return connection.identity;
    } catch (error) {
      if (error instanceof SocketFailure) return undefined;
      throw error;
    }
  }
}
