import { setImmediate as turn } from 'node:timers/promises';
import type { Clock, Log, Term } from '@haptic/core/contract';
import { NOT_NEEDED } from '@haptic/core/tools';
import { Backoff, refusalOf } from '@haptic/kube';
import { FailureLog } from './attempts.ts';
import { isUnanswered, ObjectsFailed } from './later.ts';

/** The context of one write pass, which syncs the desired state to the cluster. */
export interface Pass {
  /** Aborts when the leader term or the process ends. Nothing may be written afterwards. */
  readonly signal: AbortSignal;
  /** Identifies the leader term. State cached in another term may be outdated. */
  readonly term: AbortSignal;
  /** Check all objects, also those that were correct at the last pass. */
  readonly thorough: boolean;
  /** True while delayed requests, of this or a previous leader, may still take effect. Deleted objects must stay tracked. */
  readonly mayBeLate: boolean;
  /** Schedules another write pass for this time, even if nothing changes. */
  readonly requeueAt: (time: number) => void;
}

export interface WriterOptions<T> {
  /** Name of the output, for logs. */
  readonly what: string;
  readonly term: () => Term;
  readonly clock: Clock;
  readonly log: Log;
  /** Writes the desired state. After an error it is called again with growing pauses. */
  readonly write: (desired: T, pass: Pass) => Promise<void>;
  /** Shortest time between two passes. Milliseconds. */
  readonly pace?: (desired: T) => number;
  /** Longest pause after failed passes. Milliseconds. */
  readonly longestRetry?: number;
  /** Whether the desired state is dropped at the end of a leader term. */
  readonly ofTerm: boolean;
}

/** Interval of full resyncs, since other clients may change the objects. Milliseconds. */
const RESYNC_MS = 600_000;
/** How long a request that got no response may still take effect: twice the API server's request timeout. Milliseconds. */
const LATE_MS = 120_000;
const FIRST_RETRY_MS = 500;
const LONGEST_RETRY_MS = 60_000;
const FOREVER_MS = 2 ** 31 - 1;

/**
 * Applies the newest desired state of one kind of output, only while this process leads, and never in two passes at once. Callers do not
 * wait.
 */
export class Writer<T> {
  readonly #options: WriterOptions<T>;
  readonly #failureLog: FailureLog;
  readonly #backoff: Backoff;
  #desired: { readonly value: T } | undefined;
  /** The authentication or RBAC error of the last pass, if any. */
  #refusal: string | undefined;
  #dirty = false;
  #thorough = true;
  /** Times of the next full resync, and of the next check of unfinished objects. */
  #resyncAt = Infinity;
  #requeueAt = Infinity;
  /** Until this time, the API server may still apply a request that got no response. */
  #lateUntil: number;
  #wake = new AbortController();

  constructor(parts: WriterOptions<T>) {
    this.#options = parts;
    this.#backoff = new Backoff({
      first: FIRST_RETRY_MS,
      most: parts.longestRetry ?? LONGEST_RETRY_MS,
      random: Math.random,
    });
    this.#failureLog = new FailureLog(parts.log);
    this.#lateUntil = parts.clock.now() + LATE_MS;
  }

  get refusal(): string | undefined {
    return this.#refusal;
  }

  want(value: T): void {
    this.#desired = { value };
    this.touch();
  }

  /** Starts a pass because something other than the desired state changed. */
  touch(): void {
    this.#dirty = true;
    this.#wake.abort(NOT_NEEDED);
  }

  termChanged(): void {
    if (this.#options.ofTerm) this.#desired = undefined;
    this.#thorough = true;
    this.#refusal = undefined;
    this.#lateUntil = this.#options.clock.now() + LATE_MS;
    this.touch();
  }

  /** Resolves when the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    signal.addEventListener('abort', () => this.#wake.abort(NOT_NEEDED), { once: true });
    while (!signal.aborted) {
      const term = this.#options.term();
      if (this.#desired === undefined || !term.leader) await this.#wait(FOREVER_MS, signal);
      else if (this.#dirty) await this.#pass(this.#desired.value, term.signal, signal);
      else await this.#waitForTime(signal);
    }
  }

  async #pass(desired: T, term: AbortSignal, stop: AbortSignal): Promise<void> {
    const { what, clock, write, pace } = this.#options;
    const signal = AbortSignal.any([term, stop]);
    const thorough = this.#thorough || clock.now() >= this.#resyncAt;
    this.#dirty = false;
    this.#thorough = false;
    const mayBeLate = clock.now() < this.#lateUntil;
    if (thorough) this.#resyncAt = mayBeLate ? this.#lateUntil : clock.now() + RESYNC_MS;
    this.#requeueAt = Infinity;
    const requeueAt = (time: number): void => {
      this.#requeueAt = Math.min(this.#requeueAt, time);
    };
    let pause = pace?.(desired) ?? 0;
    try {
      await write(desired, { signal, term, thorough, mayBeLate, requeueAt });
      this.#backoff.reset();
      this.#refusal = undefined;
      this.#failureLog.clear(what);
    } catch (error) {
      this.#dirty = true;
      // Repeat a full resync only if it ended early. Objects that failed are not cached as correct, so any pass retries them.
      if (!(error instanceof ObjectsFailed)) this.#thorough ||= thorough;
      if (signal.aborted) return;
      if (isUnanswered(error)) this.#expectLate();
      this.#refusal = refusalOf(error)?.message;
      this.#failureLog.report(what, error, 'could not be published, it is tried again');
      pause = Math.max(pause, this.#backoff.next(error));
    }
    if (pause > 0) await clock.sleep(pause, signal).catch(() => undefined);
  }

  #expectLate(): void {
    this.#lateUntil = this.#options.clock.now() + LATE_MS;
    this.#resyncAt = Math.min(this.#resyncAt, this.#lateUntil);
  }

  async #waitForTime(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const next = Math.min(this.#resyncAt, this.#requeueAt);
    if (!(await this.#wait(Math.max(0, next - clock.now()), signal))) return;
    this.#dirty = true;
  }

  /** Returns true when the time is over, and false if there is something to write. */
  async #wait(ms: number, signal: AbortSignal): Promise<boolean> {
    const wake = new AbortController();
    this.#wake = wake;
    await this.#options.clock.sleep(ms, wake.signal).catch(() => undefined);
    // Yield to the event loop, so that the deployment that woke this writer is sent to the pods first.
    if (wake.signal.aborted) await turn();
    return !wake.signal.aborted && !signal.aborted;
  }
}
