import { BOOTSTRAP_TEXT } from '../protocol/index.ts';
import { unlessSilent } from './exchange.ts';
import { workerIdentity } from './worker-socket.ts';

/** A busy or reloading HAProxy may leave its socket unanswered for this long without losing its readiness, milliseconds. */
const SILENCE_MS = 3_000;

/** Asks HAProxy whether it serves a plan. */
export class Readiness {
  readonly #socket: string;
  readonly #now: () => number;
  /** When a readiness check last found HAProxy serving a plan rather than the bootstrap configuration, by the monotonic clock. */
  #servedAt = Number.NEGATIVE_INFINITY;

  constructor(workerSocket: string, now: () => number) {
    this.#socket = workerSocket;
    this.#now = now;
  }

  /** Why the pod serves no plan; undefined when it serves one, whether or not a later one was refused or is still to be loaded. */
  async unreadyReason(): Promise<string | undefined> {
    const worker = await unlessSilent(workerIdentity(this.#socket));
    if (worker === undefined)
      return this.#now() - this.#servedAt < SILENCE_MS ? undefined : 'HAProxy does not answer';
    if (worker.textId === BOOTSTRAP_TEXT) return 'HAProxy has not loaded a plan yet';
    this.#servedAt = this.#now();
    return undefined;
  }
}
