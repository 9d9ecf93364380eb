import type { Clock, Log } from './observability.ts';

/** A lasting failure is logged again at this interval, so that it shows in recent logs. Milliseconds. */
const AGAIN_MS = 600_000;

/** Decides which failures of a repeated attempt are logged. */
export class Outage {
  readonly #clock: Pick<Clock, 'now'>;
  /** When each failure reason was last logged. */
  readonly #loggedAt = new Map<string, number>();
  #begun = 0;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** True if a failure was logged and no success since. */
  get isTold(): boolean {
    return this.#loggedAt.size > 0;
  }

  /**
   * Whether to log a failure: the first of each reason, then one every ten minutes.
   * @param reason Each distinct reason is kept in memory until the next success, so pass one of few values, such as an error's class.
   */
  isNews(reason: string): boolean {
    const [now, last] = [this.#clock.now(), this.#loggedAt.get(reason)];
    if (last !== undefined && now - last < AGAIN_MS) return false;
    if (!this.isTold) this.#begun = now;
    this.#loggedAt.set(reason, now);
    return true;
  }

  /** Call it after a success. Returns the milliseconds since the first logged failure, or undefined without one. */
  end(): number | undefined {
    if (!this.isTold) return undefined;
    this.#loggedAt.clear();
    return this.#clock.now() - this.#begun;
  }

  /** Like `end`, and logs how long the outage lasted. */
  logEnd(log: Pick<Log, 'info'>, fields: Readonly<Record<string, unknown>>, message: string): void {
    const forMs = this.end();
    if (forMs !== undefined) log.info({ ...fields, forMs: Math.round(forMs) }, message);
  }
}
