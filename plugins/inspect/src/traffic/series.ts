export const SLOT_MS = 10_000;
export const KEPT_MINUTES = 15;
export const SLOTS = (KEPT_MINUTES * 60_000) / SLOT_MS;

export const slotAt = (ms: number): number => Math.floor(ms / SLOT_MS);
const positionOf = (slot: number): number => ((slot % SLOTS) + SLOTS) % SLOTS;

/** Named counts for each slot of the last minutes, in rings. A count that was never above 0 takes no memory. */
export class Series {
  readonly #rings = new Map<string, Float32Array>();
  /** The newest slot with counts. */
  last = -Infinity;

  /** Spreads counts evenly over the time in which they arose. The part before the kept minutes is dropped. */
  add(counts: ReadonlyMap<string, number>, fromMs: number, toMs: number): void {
    const newest = slotAt(toMs);
    for (let slot = Math.max(this.last + 1, newest - SLOTS + 1); slot <= newest; slot += 1)
      for (const ring of this.#rings.values()) ring[positionOf(slot)] = 0;
    this.last = Math.max(this.last, newest);
    for (let slot = Math.max(slotAt(fromMs), this.last - SLOTS + 1); slot <= newest; slot += 1) {
      const overlap = Math.min(toMs, (slot + 1) * SLOT_MS) - Math.max(fromMs, slot * SLOT_MS);
      const share = toMs > fromMs ? overlap / (toMs - fromMs) : 1;
      for (const [name, count] of counts) {
        if (!this.#rings.has(name)) this.#rings.set(name, new Float32Array(SLOTS));
        this.#rings.get(name)![positionOf(slot)]! += share * count;
      }
    }
  }

  /** Adds the counts of the slots `first` to `last` to `sums`. */
  sumInto(sums: Map<string, number>, first: number, last: number): void {
    const [from, to] = [Math.max(first, this.last - SLOTS + 1), Math.min(last, this.last)];
    for (const [name, ring] of from <= to ? this.#rings : []) {
      let sum = 0;
      for (let slot = from; slot <= to; slot += 1) sum += ring[positionOf(slot)]!;
      if (sum > 0) sums.set(name, (sums.get(name) ?? 0) + sum);
    }
  }
}
