import { Cancelled, type Clock } from '../contract/index.ts';
import { NOT_NEEDED } from '../tools/deadline.ts';

/** The keys of the queue. Keys that are due together are handled in this order. */
export const KEYS = [
  'load', // the configuration set
  'config', // validate the loaded configuration
  'pods', // deploy the current plan to pods that lack it
  'contents', // validate changed `http.fetch` contents
  'endpoints', // deploy only the endpoints, while renders wait for HAProxy
  'reconcile', // render the objects and validate the result
  'recheck', // the same for unchanged objects: a validator may give another verdict
  'retry', // validate quarantined objects again
  'check', // let HAProxy check a deployed plan
] as const;
export type Key = (typeof KEYS)[number];

/** Keys to work on next, each with its delay in milliseconds: what `requeueAfter` is in controller-runtime. */
export type RequeueAfter = Partial<Record<Key, number>>;

/** Merges two sets of requeue delays. For a key in both, the shorter delay wins. */
export function sooner(one: RequeueAfter, other: RequeueAfter): RequeueAfter {
  const both = { ...one, ...other };
  for (const key of KEYS) if (key in one && key in other) both[key] = Math.min(one[key]!, other[key]!);
  return both;
}

/** A step of the reconcile loop. Handlers are synchronous and are the only code that changes the loop's state. */
export type Handler = () => RequeueAfter;

/** How often `take` returns within one turn of the event loop. An ordinary change needs far fewer rounds. */
const MOST_ROUNDS = 100;

interface Entry {
  readonly at: number;
  /** When the key was first added. */
  readonly since: number;
}

/** The queue of the loop. It holds each key once, so that a burst of changes is handled together. */
export class WorkQueue {
  readonly #clock: Clock;
  readonly #entries = new Map<Key, Entry>();
  #results: Handler[] = [];
  #wake: () => void = () => {};
  #rounds = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Adds keys. For a key that is queued already, the earlier time counts. */
  add(next: RequeueAfter): void {
    const now = this.#clock.now();
    for (const [key, delay] of Object.entries(next) as [Key, number][]) {
      const known = this.#entries.get(key);
      this.#entries.set(key, {
        at: Math.min(now + delay, known?.at ?? Infinity),
        since: known?.since ?? now,
      });
    }
    this.#wake();
  }

  /** Delays a key, but never beyond `limit` after the key was first added. */
  postpone(key: Key, delay: number, limit: number): void {
    const now = this.#clock.now();
    const since = this.#entries.get(key)?.since ?? now;
    this.#entries.set(key, { at: Math.min(now + delay, since + limit), since });
    this.#wake();
  }

  /** Adds the result of a job, as the handler that processes it. */
  post(result: Handler): void {
    this.#results.push(result);
    this.#wake();
  }

  isDue(key: Key): boolean {
    return (this.#entries.get(key)?.at ?? Infinity) <= this.#clock.now();
  }

  /** Waits until something is due, and takes all of it. @throws Cancelled */
  async take(signal: AbortSignal): Promise<{ results: readonly Handler[]; keys: ReadonlySet<Key> }> {
    // Count the rounds of this turn of the event loop. Yield after many, or a handler that requeues at once would block all I/O.
    if (++this.#rounds === 1) setImmediate(() => (this.#rounds = 0));
    if (this.#rounds > MOST_ROUNDS) await new Promise((resolve) => setImmediate(resolve));
    for (;;) {
      if (signal.aborted) throw new Cancelled();
      const keys = new Set(KEYS.filter((key) => this.isDue(key)));
      for (const key of keys) this.#entries.delete(key);
      const results = this.#results;
      this.#results = [];
      if (keys.size + results.length > 0) return { results, keys };
      await this.#nextChange(signal);
    }
  }

  /** Waits until the earliest key is due or an entry is added. */
  async #nextChange(signal: AbortSignal): Promise<void> {
    const woken = new AbortController();
    this.#wake = () => woken.abort(NOT_NEEDED);
    signal.addEventListener('abort', this.#wake);
    const earliest = Math.min(...[...this.#entries.values()].map(({ at }) => at));
    await this.#clock.sleep(earliest - this.#clock.now(), woken.signal).catch(() => undefined);
    signal.removeEventListener('abort', this.#wake);
  }
}
