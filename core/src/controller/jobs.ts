import type { Clock } from '../contract/index.ts';
import { asError } from '../tools/as-error.ts';
import type { Handler, Key, RequeueAfter, WorkQueue } from './work-queue.ts';

export type JobName = Key | 'render' | 'roll back' | 'previous leader';

/** How often a background job checks whether it may start. */
const POLL_MS = 1_000;

export interface JobOptions<T> {
  readonly signal: AbortSignal;
  /** The asynchronous work. It may read the loop's state but must not change it. */
  readonly run: (signal: AbortSignal) => Promise<T>;
  /** Handles the result synchronously in the reconcile loop. */
  readonly done: (result: T) => RequeueAfter;
  readonly failed: (error: Error) => RequeueAfter;
}

interface Job {
  readonly name: JobName;
  readonly signal: AbortSignal;
  readonly cancel: () => void;
  readonly ended: Promise<void>;
}

/** Runs work that takes time beside the loop. Each job posts one result to the queue; a cancelled job posts none. */
export class Jobs {
  readonly #queue: WorkQueue;
  readonly #clock: Clock;
  readonly #jobs = new Set<Job>();
  #restsUntil = -Infinity;
  lastInBackground: JobName | undefined;

  constructor(queue: WorkQueue, clock: Clock) {
    this.#queue = queue;
    this.#clock = clock;
  }

  start<T>(name: JobName, options: JobOptions<T>): void {
    const off = new AbortController();
    const signal = AbortSignal.any([off.signal, options.signal]);
    const run = async (): Promise<void> => {
      const result = await resultOf(options, signal);
      this.#jobs.delete(job);
      // The job may be cancelled while its result waits in the queue.
      if (!signal.aborted) this.#queue.post(() => (signal.aborted ? {} : result()));
    };
    const job = { name, signal, cancel: () => off.abort(), ended: run() };
    this.#jobs.add(job);
  }

  /**
   * Runs one background job at a time. A pause after each job limits background work to a fifth of one core, or
   * to half of it for long jobs. Call it only while `backgroundWait` is 0.
   */
  startInBackground<T>(name: JobName, options: JobOptions<T>): void {
    this.lastInBackground = name;
    const start = this.#clock.now();
    const run = async (signal: AbortSignal): Promise<T> => {
      try {
        return await options.run(signal);
      } finally {
        const end = this.#clock.now();
        this.#restsUntil = end + Math.min(4 * (end - start), end - start + 1_500);
      }
    };
    this.start(name, { ...options, run });
  }

  /** Milliseconds until the next background job may start, or must check again. */
  get backgroundWait(): number {
    if (this.isRunning('check') || this.isRunning('retry')) return POLL_MS;
    return Math.max(0, this.#restsUntil - this.#clock.now());
  }

  isRunning(name: JobName): boolean {
    return [...this.#jobs].some((job) => job.name === name && !job.signal.aborted);
  }

  cancel(name: JobName): void {
    for (const job of this.#jobs) if (job.name === name) job.cancel();
  }

  /** Resolves when no job runs any more, not even a cancelled one. */
  async idle(): Promise<void> {
    while (this.#jobs.size > 0) await Promise.all([...this.#jobs].map(({ ended }) => ended));
  }
}

async function resultOf<T>({ run, done, failed }: JobOptions<T>, signal: AbortSignal): Promise<Handler> {
  try {
    const value = await run(signal);
    return () => done(value);
  } catch (error) {
    return () => failed(asError(error));
  }
}
