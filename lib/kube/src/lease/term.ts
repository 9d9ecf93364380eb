import { type Clock, Refused } from '@haptic/core/contract';

/** The intervals of leader election, in milliseconds. */
export interface LeaseTiming {
  /** Candidates may take a Lease that was not renewed for this long. */
  readonly leaseDuration: number;
  /** A leader ends its term when it could not renew the Lease for this long. */
  readonly renewDeadline: number;
  /** Interval of a leader's renewals and of a candidate's reads. */
  readonly retryPeriod: number;
}

export const defaultLeaseTiming: LeaseTiming = {
  leaseDuration: 15_000,
  renewDeadline: 10_000,
  retryPeriod: 2_000,
};

/** Cap for the duration read from a Lease, in milliseconds, so that a huge value cannot block a takeover. */
const LONGEST_PROMISE = 300_000;

/**
 * Milliseconds for which a candidate must see the Lease unchanged before it takes over. Normally this is the lease duration minus one
 * retry period, because the candidate sees a renewal up to that much late. It is at least halfway between the holder's own renew
 * deadline and lease duration, so that the holder has stopped even if its settings or its clock speed differ.
 */
export function patience(
  { leaseDuration, retryPeriod }: LeaseTiming,
  holder: { readonly duration: number; readonly deadline: number },
): number {
  const promised = Math.min(holder.duration, LONGEST_PROMISE);
  const deadline = Math.min(holder.deadline, promised);
  return Math.max(Math.max(leaseDuration, promised) - retryPeriod, (deadline + promised) / 2);
}

/** @throws Refused if a leader could still act when a candidate takes the Lease */
export function checkTiming(timing: LeaseTiming): void {
  const { leaseDuration, renewDeadline, retryPeriod } = timing;
  if (retryPeriod > 0 && renewDeadline > 2 * retryPeriod && leaseDuration > renewDeadline + retryPeriod)
    return;
  throw new Refused(
    `lease: expected leaseDuration > renewDeadline + retryPeriod and renewDeadline > 2 * retryPeriod, ` +
      `got ${leaseDuration}, ${renewDeadline} and ${retryPeriod} ms`,
  );
}

/** A leader's term, from winning the Lease to losing it. */
export class LeaseTerm {
  readonly #clock: Clock;
  readonly #ended = new AbortController();
  #deadline: number;
  #timing: LeaseTiming;
  #renewedAt: number;
  #epoch: number;

  constructor(epoch: number, renewedAt: number, timing: LeaseTiming, clock: Clock) {
    this.#epoch = epoch;
    this.#renewedAt = renewedAt;
    this.#timing = timing;
    this.#deadline = timing.renewDeadline;
    this.#clock = clock;
  }

  get timing(): LeaseTiming {
    return this.#timing;
  }

  get epoch(): number {
    return this.#epoch;
  }

  /** Aborts when the term ends, which is before another candidate can take the Lease. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** Milliseconds until the term ends without a renewal. */
  get left(): number {
    return this.#ended.signal.aborted ? 0 : this.#renewedAt + this.#deadline - this.#clock.now();
  }

  /** Whether the term still lasts. Uses the clock rather than a timer, so it is correct right after the process was suspended. */
  get leader(): boolean {
    return this.left > 0;
  }

  /** Called before a renewal with new timing is sent. Until it succeeds, the shorter of the old and new renew deadlines applies. */
  promises({ renewDeadline }: LeaseTiming): void {
    this.#deadline = Math.min(this.#deadline, renewDeadline);
  }

  /** Extends the term after a successful renewal. It counts from `sentAt`, when the request was sent, so latency cannot prolong it. */
  renewed(epoch: number, sentAt: number, timing: LeaseTiming): void {
    this.#epoch = epoch;
    this.#renewedAt = sentAt;
    this.#timing = timing;
    this.#deadline = timing.renewDeadline;
  }

  end(reason: Error): void {
    this.#ended.abort(reason);
  }
}
