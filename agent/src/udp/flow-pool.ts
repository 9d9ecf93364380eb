export interface FlowUser {
  /** Ends the session that was idle longest, and releases it. */
  endIdlest(): void;
}

export interface FlowLimits {
  /** A client's UDP session (flow) ends after this time without traffic. */
  readonly idleMs: number;
  /** The most sessions of all ports together: each takes one of the agent's file descriptors. */
  readonly flows: number;
}

/** The sessions of all ports. At the limit, the port that has the most gives one up, so idle ports cost nothing and busy ones share. */
export class FlowPool {
  readonly idleMs: number;
  readonly #counts = new Map<FlowUser, number>();
  #free: number;

  constructor({ idleMs, flows }: FlowLimits) {
    this.idleMs = idleMs;
    this.#free = flows;
  }

  take(user: FlowUser): void {
    if (this.#free === 0) this.#largest(user).endIdlest();
    this.#free -= 1;
    this.#counts.set(user, this.#countOf(user) + 1);
  }

  release(user: FlowUser): void {
    this.#free += 1;
    if (this.#countOf(user) > 1) this.#counts.set(user, this.#countOf(user) - 1);
    else this.#counts.delete(user);
  }

  #countOf(user: FlowUser): number {
    return this.#counts.get(user) ?? 0;
  }

  /** Of several, `taker` itself. */
  #largest(taker: FlowUser): FlowUser {
    let [largest, most] = [taker, this.#countOf(taker)];
    for (const [user, count] of this.#counts) if (count > most) [largest, most] = [user, count];
    return largest;
  }
}
