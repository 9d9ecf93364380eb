import { Cancelled, type Terms } from '@haptic/core/contract';
import { LIMITS, type Token } from '@haptic/agent/protocol';

/** Whether a leader could still choose a higher epoch than this one. Agents accept none above `LIMITS.epoch`. */
export function isPlausible(epoch: number): boolean {
  return epoch < LIMITS.epoch;
}

/**
 * The epoch in this controller's fencing tokens, normally that of its leader term. Without leader election it is higher
 * than every epoch that an agent has seen before the first write of this process.
 */
export class Epoch {
  readonly #terms: () => Terms | undefined;
  #own = 1;
  #last: Token = { epoch: 0, seq: 0 };

  /** @param terms Looks up the leader election service, if any. Called on each use, since the `leader` plugin may start later. */
  constructor(terms: () => Terms | undefined) {
    this.#terms = terms;
  }

  get hasTerms(): boolean {
    return this.#terms() !== undefined;
  }

  /** A fencing token higher than all earlier ones. @throws Cancelled when this process does not lead. */
  next(): Token {
    this.#last = { epoch: this.#value(), seq: this.#last.seq + 1 };
    return this.#last;
  }

  /** Without leader election: raises our epoch above one that an agent has seen. */
  rise(seen: number): void {
    if (isPlausible(seen)) this.#own = Math.max(this.#own, seen + 1);
  }

  /** With leader election: raises our epoch above the fencing token that an agent reported. False if this process is not the leader. */
  async outbid(seen: Token, signal: AbortSignal): Promise<boolean> {
    const terms = this.#terms();
    if (terms === undefined || !isPlausible(seen.epoch)) return false;
    const isOurs = seen.epoch === this.#last.epoch && seen.seq <= this.#last.seq;
    try {
      if (seen.epoch >= this.#value() && !isOurs) await terms.raise(seen.epoch, signal);
      return true;
    } catch (error) {
      if (error instanceof Cancelled) return false;
      throw error;
    }
  }

  #value(): number {
    const terms = this.#terms();
    if (terms === undefined) return this.#own;
    const { leader, epoch } = terms.current();
    if (!leader) throw new Cancelled('this process does not lead');
    return epoch;
  }
}

/** Creates the fencing tokens of all writes to one pod. */
export class Tokens {
  readonly #epoch: Epoch;
  /** The epoch of the last fencing token created for this pod; `#acceptedIn` is that of the last one that the pod accepted. */
  #lastEpoch = 0;
  #acceptedIn = 0;

  constructor(epoch: Epoch) {
    this.#epoch = epoch;
  }

  /** The next fencing token. Without leader election, the first one also exceeds the epoch that the pod has seen. @throws Cancelled */
  next(seen: Token | null): Token {
    if (this.#acceptedIn === 0 && seen !== null) this.#epoch.rise(seen.epoch);
    const token = this.#epoch.next();
    this.#lastEpoch = token.epoch;
    return token;
  }

  accepted(): void {
    this.#acceptedIn = this.#lastEpoch;
  }

  /** Raises our epoch after the pod refused our fencing token as stale. Returns false if another controller owns the pod. */
  async outbid(seen: Token | null, signal: AbortSignal): Promise<boolean> {
    const token = seen ?? { epoch: 0, seq: 0 };
    if (this.#epoch.hasTerms) return await this.#epoch.outbid(token, signal);
    if (this.#acceptedIn > 0 && token.epoch > this.#acceptedIn) return false;
    this.#epoch.rise(token.epoch);
    return true;
  }
}
