import { asError, unlessAborted, TimeLimit } from '@haptic/core/tools';
import { Cancelled, Outage, Retry, type Log, type Term } from '@haptic/core/contract';
import { ApiError, isApiError } from '../api-error.ts';
import { LeaseAccess, type LeasePlace } from './lease-access.ts';
import { isUnused, type LeaseRecord } from './lease-record.ts';
import { LeaseTerm, checkTiming, defaultLeaseTiming, patience, type LeaseTiming } from './term.ts';

export interface ElectorOptions extends LeasePlace {
  /** Runs while this process leads. The Lease is released only after it returns, so it must end soon after the signal aborts. */
  readonly lead: (term: LeaseTerm) => void | Promise<void>;
  /** Returns the highest leader epoch (fencing number) that any reachable agent has seen. Called before taking the Lease. */
  readonly floor?: (signal: AbortSignal) => Promise<number>;
  readonly log: Log;
  readonly random?: () => number;
  readonly timing?: LeaseTiming;
}

interface Leadership {
  readonly term: LeaseTerm;
  readonly work: Promise<void>;
}

/** Attempts for one Lease renewal on write conflicts. The next renewal follows after a retry period. */
const RENEWAL_ATTEMPTS = 5;

const nobody: Term = Object.freeze({ leader: false, epoch: 0, signal: AbortSignal.abort() });

/**
 * Leader election: takes a Lease and renews it. Timestamps of other machines are not trusted. Whether a Lease has expired is judged by the
 * local monotonic clock since the record last changed, and a term ends by the same clock before another candidate may take the Lease.
 */
export class Elector {
  readonly #options: ElectorOptions;
  #timing: LeaseTiming;
  readonly #lease: LeaseAccess;
  #leadership: Leadership | undefined;
  /** The highest leader epoch (fencing number) that an agent reported. This leader's epoch must exceed it. */
  #outdated = 0;
  /** The `lead` callback of an ended term, if it is still running. */
  #leftover: Promise<void> | undefined;
  #wake = new AbortController();
  /** Signals waiters: resolved, and then replaced, whenever the Lease is renewed or leadership ends. */
  #termChanged = Promise.withResolvers<void>();
  readonly #outage: Outage;
  #problem: string | undefined;

  constructor(options: ElectorOptions) {
    this.#options = options;
    this.#outage = new Outage(options.clock);
    this.#timing = options.timing ?? defaultLeaseTiming;
    checkTiming(this.#timing);
    this.#lease = new LeaseAccess(options);
  }

  current(): Term {
    const term = this.#leadership?.term;
    return term?.leader === true ? { leader: true, epoch: term.epoch, signal: term.signal } : nobody;
  }

  /** Why the last attempt to read or write the Lease failed; undefined if it succeeded. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /**
   * Changes the timing. A running term continues and announces the new timing with an immediate renewal.
   * @throws Refused if a leader could still act when a candidate takes the Lease
   */
  retime(timing: LeaseTiming): void {
    checkTiming(timing);
    this.#timing = timing;
    this.#wake.abort();
  }

  /** Reads the Lease at once, because it may have become free. */
  kick(): void {
    this.#wake.abort();
  }

  /**
   * Raises the term's epoch above one that an agent has seen. Resolves when the Lease has the new epoch.
   * @throws Cancelled if the term ends first or the signal aborts
   */
  async raise(seen: number, signal: AbortSignal): Promise<number> {
    this.#outdated = Math.max(this.#outdated, seen);
    this.#wake.abort();
    for (;;) {
      const { leader, epoch } = this.current();
      if (!leader) throw new Cancelled('the term has ended');
      if (epoch > seen) return epoch;
      await unlessAborted(this.#termChanged.promise, signal);
    }
  }

  /**
   * Takes part in the election until the signal aborts. Then hands the Lease over, if this process holds it and the work of its term ended
   * in time.
   */
  async run(signal: AbortSignal): Promise<void> {
    const watchdog = this.#watch(signal);
    while (!signal.aborted) {
      this.#wake = new AbortController();
      const pause = await this.#step(signal);
      const ends = AbortSignal.any([signal, this.#wake.signal]);
      await this.#options.clock.sleep(pause, ends).catch(() => undefined);
    }
    await this.#handOver();
    await watchdog;
  }

  /** Renews the Lease as leader, or else tries to acquire it. Returns the milliseconds until the next attempt. */
  async #step(signal: AbortSignal): Promise<number> {
    const { log, name } = this.#options;
    const { retryPeriod } = this.#timing;
    let pause = retryPeriod;
    try {
      if (this.#leadership !== undefined) await this.#renew(this.#leadership.term);
      else pause = await this.#apply(signal);
      this.#problem = undefined;
      this.#outage.logEnd(log, { lease: name }, 'the lease can be read and written again');
    } catch (error) {
      this.#report(error, signal);
    }
    return pause;
  }

  #report(error: unknown, signal: AbortSignal): void {
    const { log, name } = this.#options;
    if (signal.aborted) return;
    if (isApiError(error, 409))
      return log.debug({ lease: name, error }, 'another candidate wrote the lease first');
    const { message, name: kind } = asError(error);
    this.#problem = message;
    const reason = error instanceof ApiError ? `${kind} ${error.code}` : kind;
    if (!this.#outage.isNews(reason)) return;
    if (error instanceof Retry || error instanceof ApiError || error instanceof Cancelled)
      log.warn({ lease: name, reason: message }, 'the lease could not be read or written');
    else log.error({ lease: name, err: error }, 'the lease could not be handled');
  }

  /** A candidate's step: reads the Lease, and takes it if it is free. */
  async #apply(signal: AbortSignal): Promise<number> {
    const { random = Math.random } = this.#options;
    const { retryPeriod } = this.#timing;
    const seen = await this.#lease.read(this.#timing.renewDeadline, signal);
    if (this.#leftover !== undefined) return retryPeriod;
    const record = seen === undefined || isUnused(seen) ? await this.#found(seen, signal) : seen;
    if (record === undefined) return retryPeriod;
    const wait = this.#waitFor(record);
    // Jitter, so that candidates do not write at the same moment.
    if (wait > 0) return Math.min(wait, retryPeriod * (0.8 + 0.2 * random()));
    await this.#take(await this.#nextEpoch(signal), record, signal);
    return retryPeriod;
  }

  /**
   * Handles a Lease that is missing or was never held. In a new installation the first process leads at once. Otherwise
   * the Lease was deleted and its holder may still be active. It is then recreated without a holder, so that the old
   * leader can reclaim it while the others wait for it to expire. Just waiting would be unsafe: a Lease that is created
   * and deleted between two reads leaves no trace.
   */
  async #found(unused: LeaseRecord | undefined, signal: AbortSignal): Promise<LeaseRecord | undefined> {
    const epoch = await this.#nextEpoch(signal);
    // Use the longest lease duration and renew deadline seen so far: the previous holder's may exceed those of this process.
    const { duration, deadline } = this.#lease.longest;
    if (duration === 0 && epoch === 1) {
      await this.#take(epoch, unused, signal);
      return undefined;
    }
    const promise = {
      ...this.#timing,
      leaseDuration: Math.max(this.#timing.leaseDuration, duration),
      renewDeadline: Math.max(this.#timing.renewDeadline, deadline),
    };
    return this.#write('', epoch - 1, unused, promise, this.#timing.renewDeadline);
  }

  async #nextEpoch(signal: AbortSignal): Promise<number> {
    using limit = new TimeLimit(this.#timing.renewDeadline, signal);
    const above = (await this.#options.floor?.(limit.signal)) ?? 0;
    return Math.max(this.#lease.highestEpoch ?? 0, above) + 1;
  }

  /** Milliseconds until the Lease may be taken; 0 if it may be taken now. */
  #waitFor(record: LeaseRecord): number {
    if (record.released || this.#lease.isOurs(record)) return 0;
    const now = this.#options.clock.now();
    return Math.max(0, (this.#lease.seenAt ?? now) + patience(this.#timing, record) - now);
  }

  async #take(epoch: number, before: LeaseRecord | undefined, signal: AbortSignal): Promise<void> {
    const { clock, identity, log, name } = this.#options;
    if (signal.aborted) return;
    const timing = this.#timing;
    const sentAt = clock.now();
    await this.#write(identity, epoch, before, timing, timing.renewDeadline);
    const term = new LeaseTerm(epoch, sentAt, timing, clock);
    if (!term.leader) return;
    this.#outdated = 0;
    // If the process was stopped while acquiring the Lease, skip `lead` but record the term, so that the Lease is released.
    this.#leadership = { term, work: signal.aborted ? Promise.resolve() : this.#lead(term) };
    log.info({ lease: name, epoch }, 'this process leads');
  }

  async #lead(term: LeaseTerm): Promise<void> {
    await Promise.resolve(); // yield, so that the caller has set `#leadership` before the `lead` callback runs
    try {
      await this.#options.lead(term);
    } catch (error) {
      if (term.signal.aborted) return;
      this.#options.log.error({ lease: this.#options.name, error }, 'the work of a term failed');
      // Give up leadership if `lead` fails, so that another replica can take over.
      if (this.#leadership?.term === term) this.#endTerm('its work failed');
    }
  }

  async #renew(term: LeaseTerm): Promise<void> {
    await this.#renewWith(term.timing, term);
    const timing = this.#timing;
    if (timing === term.timing || !term.leader) return;
    // Switch to the new timing only now, right after a renewal, so that a much shorter renew deadline does not end the term at once.
    term.promises(timing);
    await this.#renewWith(timing, term);
  }

  async #renewWith(timing: LeaseTiming, term: LeaseTerm): Promise<void> {
    const { clock, identity } = this.#options;
    for (let attempt = 1; term.leader; attempt++) {
      const sentAt = clock.now();
      const epoch = Math.max(term.epoch, this.#outdated >= term.epoch ? this.#outdated + 1 : 0);
      try {
        await this.#write(identity, epoch, this.#lease.record, timing, term.left);
        term.renewed(epoch, sentAt, timing);
        this.#notifyWaiters();
        return;
      } catch (error) {
        const meddled = isApiError(error, 409) || isApiError(error, 404);
        if (!meddled || attempt === RENEWAL_ATTEMPTS) throw error;
      }
      // On a conflict, read the Lease again: another client wrote or deleted it.
      const record = await this.#lease.read(term.left);
      if (record !== undefined && !this.#stillOurs(record, epoch)) {
        return this.#endTerm(`the lease is held by "${record.holder}" with epoch ${record.epoch}`);
      }
    }
    this.#endTerm('the lease was not renewed in time');
  }

  /**
   * Whether this process still leads. Also true for a Lease that has no holder and was not released: a candidate recreates a deleted
   * Lease in that form, so that the leader can reclaim it.
   */
  #stillOurs({ holder, epoch, released }: LeaseRecord, ours: number): boolean {
    return epoch <= ours && (holder === this.#options.identity || (holder === '' && !released));
  }

  #endTerm(why: string): void {
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    this.#leadership = undefined;
    this.#options.log.info(
      { lease: this.#options.name, epoch: leadership.term.epoch, why },
      'the term has ended',
    );
    leadership.term.end(new Cancelled(why));
    this.#leftover = this.#windUp(leadership.work);
    this.#notifyWaiters();
  }

  /** Waits for the `lead` callback of an ended term. This process does not acquire the Lease again before that. */
  async #windUp(work: Promise<void>): Promise<void> {
    await work;
    this.#leftover = undefined;
  }

  #notifyWaiters(): void {
    this.#termChanged.resolve();
    this.#termChanged = Promise.withResolvers<void>();
  }

  #write(
    holder: string,
    epoch: number,
    before: LeaseRecord | undefined,
    { leaseDuration, renewDeadline }: LeaseTiming,
    timeout: number,
  ): Promise<LeaseRecord> {
    const claim = { holder, epoch, duration: leaseDuration, deadline: renewDeadline };
    return this.#lease.write(claim, before, timeout);
  }

  /** A watchdog that ends leadership at the renew deadline, even while a renewal request hangs. */
  async #watch(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const { retryPeriod } = this.#timing;
    while (!signal.aborted) {
      const term = this.#leadership?.term;
      if (term !== undefined && !term.leader) this.#endTerm('the lease was not renewed in time');
      const wait = term === undefined ? retryPeriod : Math.max(1, Math.min(term.left, retryPeriod));
      await clock.sleep(wait, signal).catch(() => undefined);
    }
  }

  async #handOver(): Promise<void> {
    const { clock, log, name } = this.#options;
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    const until = clock.now() + leadership.term.left;
    this.#endTerm('the process hands over');
    const settled = new AbortController();
    const late = clock.sleep(Math.max(0, until - clock.now()), settled.signal).catch(() => undefined);
    const inTime = await Promise.race([leadership.work.then(() => true), late.then(() => false)]);
    settled.abort();
    // If the `lead` callback is still running, let the Lease expire instead of releasing it: a new leader must not work beside it.
    if (!inTime) return;
    try {
      const claim = {
        holder: '',
        epoch: leadership.term.epoch,
        released: true,
        duration: this.#timing.leaseDuration,
        deadline: this.#timing.renewDeadline,
      };
      await this.#lease.write(claim, this.#lease.record, until - clock.now());
    } catch (error) {
      log.warn({ lease: name, error }, 'the lease was not handed over and will expire');
    }
  }
}
