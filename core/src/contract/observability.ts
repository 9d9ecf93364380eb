/** A structured log. Variables belong into `fields`, and the message is a constant sentence. */
export interface Log {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
  child(bindings: object): Log;
}

export type Labels = Readonly<Record<string, string>>;

/** A metric. The method of the meter decides whether it is a counter, a gauge or a histogram. */
export interface MetricDefinition {
  /** With the prefix `haptic_` and the unit as suffix: `haptic_render_duration_seconds`. */
  readonly name: string;
  readonly help: string;
  readonly labels?: readonly string[];
}

/** Records metrics. Without the metrics plugin, calls do nothing. */
export interface Meter {
  count(metric: MetricDefinition, labels?: Labels, by?: number): void;
  gauge(metric: MetricDefinition, value: number, labels?: Labels): void;
  /** Adds a value to a histogram. Durations are in seconds. */
  observe(metric: MetricDefinition, value: number, labels?: Labels): void;
  /** Removes all series with these labels, such as those of a deleted pod. */
  remove(metric: MetricDefinition, labels: Labels): void;
  /** Starts a timer. The returned function observes the elapsed seconds. */
  time(metric: MetricDefinition, labels?: Labels): () => void;
}

/** Time in milliseconds. Tests replace it, so that they need not wait. */
export interface Clock {
  /** Monotonic. */
  now(): number;
  /** Wall clock, since the Unix epoch. */
  wall(): number;
  /** @throws Cancelled when the signal aborts first. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}
