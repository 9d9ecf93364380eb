import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { Clock, Labels, Meter, MetricDefinition } from '@haptic/core/contract';

/**
 * The same buckets for all histograms, so that dashboards can compare them. They range from a change of one server, about 1 ms,
 * to the longest reload.
 */
const SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

interface Kept {
  readonly metric: Counter | Gauge | Histogram;
  /** The labels of each time series of the metric, keyed by the label values. */
  readonly series: Map<string, Labels>;
}

/** Keeps measurements for Prometheus in a registry of its own. */
export class PrometheusMeter implements Meter {
  readonly contentType: string;
  readonly #registry = new Registry();
  readonly #kept = new Map<string, Kept>();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.contentType = this.#registry.contentType;
  }

  count(definition: MetricDefinition, labels: Labels = {}, by = 1): void {
    this.#of(Counter, definition, labels).inc(labels, by);
  }

  gauge(definition: MetricDefinition, value: number, labels: Labels = {}): void {
    this.#of(Gauge, definition, labels).set(labels, value);
  }

  observe(definition: MetricDefinition, value: number, labels: Labels = {}): void {
    this.#of(Histogram, definition, labels).observe(labels, value);
  }

  time(definition: MetricDefinition, labels?: Labels): () => void {
    const start = this.#clock.now();
    return () => this.observe(definition, (this.#clock.now() - start) / 1_000, labels);
  }

  remove({ name }: MetricDefinition, part: Labels): void {
    const kept = this.#kept.get(name);
    for (const [key, labels] of kept?.series ?? []) {
      if (!Object.entries(part).every(([label, value]) => labels[label] === value)) continue;
      kept?.series.delete(key);
      kept?.metric.remove(labels);
    }
  }

  scrape(): Promise<string> {
    return this.#registry.metrics();
  }

  /** @throws TypeError if a name is used for two types of metrics, or the labels are not the declared ones */
  #of<M extends typeof Counter | typeof Gauge | typeof Histogram>(
    Kind: M,
    { name, help, labels: declared = [] }: MetricDefinition,
    labels: Labels,
  ): InstanceType<M> {
    const given = Object.keys(labels).toSorted().join();
    const expected = [...declared].toSorted().join();
    if (given !== expected) throw new TypeError(`${name} has the labels [${expected}], got [${given}]`);
    let kept = this.#kept.get(name);
    if (kept === undefined) {
      const metric = new Kind({
        name,
        help,
        labelNames: [...declared],
        registers: [this.#registry],
        buckets: SECONDS,
      });
      kept = { metric, series: new Map() };
      this.#kept.set(name, kept);
    }
    if (!(kept.metric instanceof Kind)) throw new TypeError(`${name} is measured in two ways`);
    kept.series.set(JSON.stringify(declared.map((label) => labels[label])), labels);
    return kept.metric as InstanceType<M>;
  }
}
