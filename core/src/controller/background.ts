import type { Clock } from '../contract/index.ts';
import type { JobOptions, Jobs } from './jobs.ts';
import type { LateChecks, WaitingCheck } from './late-checks.ts';
import { after, nextTurn, NO_HISTORY, type Turn, type Waiting } from './pacing.ts';
import { sooner, type RequeueAfter } from './work-queue.ts';

/** When waiting work asks again, in case the running job is cancelled and wakes nothing. */
const POLL_MS = 1_000;

interface State {
  readonly checks: Pick<LateChecks, 'waiting'>;
  readonly isInDoubt: boolean;
}

/** Runs checks of deployed plans and retries of quarantined objects one at a time, when `nextTurn` allows. */
export class Background {
  readonly #jobs: Jobs;
  readonly #state: State;
  readonly #clock: Clock;
  #history = NO_HISTORY;
  #waitingSince: number | undefined;
  #retry: Waiting | undefined;
  /** Whether a check must wait for the running retry. Otherwise it cancels the retry. */
  #isRetryOverdue = false;

  constructor(jobs: Jobs, state: State, clock: Clock) {
    this.#jobs = jobs;
    this.#state = state;
    this.#clock = clock;
  }

  /** Starts the next check, or says when to ask again. */
  check<T>(job: (check: WaitingCheck) => JobOptions<T>): RequeueAfter {
    const turn = this.#turn(this.#state.checks.waiting);
    if (turn === undefined) return {};
    const isRetrying = this.#jobs.isRunning('retry');
    if (this.#jobs.isRunning('check') || (isRetrying && this.#isRetryOverdue)) return { check: POLL_MS };
    if (turn.wait > 0) return { check: turn.wait };
    this.#jobs.cancel('retry');
    this.#waitingSince = undefined;
    this.#start('check', turn.work, job(turn.work));
    return {};
  }

  /** Starts a retry, or says when to ask again. Without a job no retry is due. */
  retry<T>(job: JobOptions<T> | undefined): RequeueAfter {
    if (this.#jobs.isRunning('retry')) return {};
    this.#retry = job && (this.#retry ?? { kind: 'retry', dueAt: this.#clock.now() });
    if (job === undefined || this.#retry === undefined) return {};
    const turn = this.#turn([...this.#state.checks.waiting, this.#retry]);
    if (turn?.work !== this.#retry || this.#jobs.isRunning('check')) return { retry: POLL_MS };
    if (turn.wait > 0) return { retry: turn.wait };
    this.#isRetryOverdue = turn.isOverdue;
    this.#start('retry', turn.work, job);
    return {};
  }

  #turn<T extends Waiting>(waiting: readonly T[]): Turn<T> | undefined {
    const now = this.#clock.now();
    const isAnyDue = waiting.some(({ kind, dueAt }) => kind !== 'retry' && dueAt <= now);
    this.#waitingSince = isAnyDue ? (this.#waitingSince ?? now) : undefined;
    const waitingSince = this.#waitingSince ?? -Infinity;
    return nextTurn(waiting, { ...this.#history, now, waitingSince, isInDoubt: this.#state.isInDoubt });
  }

  #start<T>(name: 'check' | 'retry', work: Waiting, job: JobOptions<T>): void {
    const start = this.#clock.now();
    const ended = (handle: () => RequeueAfter): RequeueAfter => {
      this.#history = after(this.#history, work, start, this.#clock.now());
      if (name === 'retry') this.#retry = undefined;
      return sooner(handle(), { check: 0, ...(this.#retry && { retry: 0 }) });
    };
    this.#jobs.start(name, {
      ...job,
      done: (result) => ended(() => job.done(result)),
      failed: (error) => ended(() => job.failed(error)),
    });
  }
}
