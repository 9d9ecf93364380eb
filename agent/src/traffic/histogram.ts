/** A request that stands for a bucket. */
export interface Exemplar {
  readonly traceId: string;
  readonly value: number;
  readonly atMs: number;
}

/** The upper bounds of a histogram's buckets, in the unit of the records. */
export interface Buckets {
  readonly bounds: readonly number[];
  /** How many of these units make one of the metric: 1000 for milliseconds in a metric of seconds. */
  readonly scale: number;
}

export class Histogram {
  /** One for each bound, and one for the values above them. */
  readonly counts: number[];
  sum = 0;
  exemplars: (Exemplar | undefined)[] | undefined;
  readonly #bounds: readonly number[];

  constructor({ bounds }: Buckets) {
    this.#bounds = bounds;
    this.counts = [...bounds, 0].fill(0);
  }

  /** Ignores a negative value, which stands for a phase that was not reached. */
  observe(value: number, traceId?: string): void {
    if (!(value >= 0)) return;
    const bounds = this.#bounds;
    let bucket = 0;
    while (bucket < bounds.length && value > bounds[bucket]!) bucket++;
    this.counts[bucket]!++;
    this.sum += value;
    if (traceId !== undefined) (this.exemplars ??= [])[bucket] = { traceId, value, atMs: Date.now() };
  }
}
