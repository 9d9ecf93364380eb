import { asError } from '../tools/as-error.ts';
import type { Handler, Key, RequeueAfter, WorkQueue } from './work-queue.ts';

export type JobName = Key | 'render' | 'roll back' | 'previous leader' | 'outrun';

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
  readonly #jobs = new Set<Job>();

  constructor(queue: WorkQueue) {
    this.#queue = queue;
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
