import { backoff } from '@haptic/core/tools';
import {
  Cancelled,
  Retry,
  type Clock,
  type Log,
  type Meter,
  type ObjectRef,
  type MetricDefinition,
} from '@haptic/core/contract';
import type { KubeApi } from '../api.ts';
import { ApiError, isApiError } from '../api-error.ts';
import { endsItsNamespace } from '../refusal.ts';
import { Backoff } from '../backoff.ts';
import { microTime } from '../micro-time.ts';
import { applyObject } from '../objects.ts';
import {
  eventFields,
  eventName,
  eventNamespace,
  eventResource,
  seriesKey,
  type Occurrence,
  type Reporter,
  type Series,
} from './event-object.ts';

export interface EventRecorderOptions {
  readonly api: KubeApi;
  readonly reporter: Reporter;
  readonly fieldManager: string;
  readonly clock: Clock;
  readonly log: Log;
  readonly meter: Meter;
  readonly random?: () => number;
  /** Limit of different Events for one object. */
  readonly rate?: Rate;
}

/** Repetitions within this time become one Event with a count. Milliseconds. */
const SERIES_LENGTH = 600_000;
/** Minimum interval between two updates of a repeated Event. Milliseconds. */
const SERIES_PAUSE = 60_000;
/** Bound for the Events in memory. */
const MAX_SERIES = 1_000;
const IDLE_PAUSE = 1_000;
/** A forbidden Event is dropped after this many retries, which take half a minute. */
const MAX_REFUSALS = 4;
const REFUSAL_PAUSES = { first: 2_000, most: 16_000 };

/** Whether the same request may succeed later. */
function isPassing(error: unknown): boolean {
  return error instanceof Retry || (error instanceof ApiError && (error.code === 429 || error.code >= 500));
}

/** Called once with whether the Event was written or dropped. Not called if the recorder stops before. */
export type Settled = (isWritten: boolean) => void;

interface Entry {
  series: Series;
  /** Called when the Event is written or dropped. */
  readonly settled: Settled[];
  readonly begun: number;
  /** When the Event may be written next; undefined if all its repetitions are written. */
  due: number | undefined;
  writtenAt: number;
  refusals: number;
}

/** Writes Events in the background. Recording neither waits nor fails, and the rate of requests is bounded. */
export class EventRecorder {
  readonly #options: EventRecorderOptions;
  readonly #rate: Rate;
  readonly #entries = new Map<string, Entry>();
  readonly #buckets = new Map<string, TokenBucket>();
  readonly #backoff: Backoff;
  /** Namespaces in which the server forbids Events. Logged once, until an Event is written there. */
  readonly #forbidden = new Set<string>();
  #serial = 0;
  #wake = new AbortController();

  constructor(options: EventRecorderOptions) {
    this.#options = options;
    this.#rate = options.rate ?? { burst: 10, every: 60_000 };
    this.#backoff = new Backoff({ first: 500, most: 30_000, random: options.random ?? Math.random });
  }

  /** Returns whether the Event was accepted. False beyond the limits: the caller may record it again later. */
  record(occurrence: Occurrence, settled?: Settled): boolean {
    const { clock } = this.#options;
    const key = seriesKey(occurrence);
    const time = microTime(clock.wall(), (this.#serial += 1));
    const known = this.#entries.get(key);
    if (known !== undefined && clock.now() - known.begun < SERIES_LENGTH) {
      known.series = { ...known.series, lastTime: time, count: known.series.count + 1 };
      known.due ??= known.writtenAt + SERIES_PAUSE;
      if (settled !== undefined) known.settled.push(settled);
    } else if (this.#mayBegin(occurrence.regarding)) {
      const series = { occurrence, eventTime: time, lastTime: time, count: 1 };
      const now = clock.now();
      // Carry over the callbacks of an earlier, still unwritten series of the same Event.
      const all = known?.settled ?? [];
      if (settled !== undefined) all.push(settled);
      this.#entries.delete(key);
      this.#entries.set(key, { series, settled: all, begun: now, due: now, writtenAt: 0, refusals: 0 });
    } else {
      return false;
    }
    this.#wake.abort();
    return true;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    while (!signal.aborted) {
      this.#wake = new AbortController();
      const wait = await this.#writeDue(signal);
      // A new Event ends an idle pause, but not the back-off after a server failure.
      const ends = wait === undefined ? AbortSignal.any([signal, this.#wake.signal]) : signal;
      await clock.sleep(wait ?? IDLE_PAUSE, ends).catch(() => undefined);
    }
  }

  #mayBegin(regarding: ObjectRef): boolean {
    this.#forget();
    if (this.#entries.size >= MAX_SERIES) return false;
    const key = `${regarding.kind}/${regarding.namespace}/${regarding.name}`;
    const bucket = this.#buckets.get(key) ?? new TokenBucket(this.#rate, this.#options.clock);
    this.#buckets.set(key, bucket);
    return bucket.take();
  }

  #forget(): void {
    const now = this.#options.clock.now();
    for (const [key, { begun, due }] of this.#entries) {
      if (due === undefined && now - begun >= SERIES_LENGTH) this.#entries.delete(key);
    }
    if (this.#buckets.size < MAX_SERIES) return;
    for (const [key, bucket] of this.#buckets) if (bucket.full) this.#buckets.delete(key);
  }

  /** Returns the back-off after a failure, in milliseconds. */
  async #writeDue(signal: AbortSignal): Promise<number | undefined> {
    const { clock } = this.#options;
    for (const [key, entry] of this.#entries) {
      if (entry.due === undefined || entry.due > clock.now()) continue;
      try {
        await this.#write(entry, signal);
        this.#backoff.reset();
      } catch (error) {
        if (error instanceof Cancelled) return undefined;
        if (isPassing(error)) return this.#backoff.next(error);
        this.#refused(key, entry, error);
      }
    }
    return undefined;
  }

  async #write(entry: Entry, signal: AbortSignal): Promise<void> {
    const { api, clock, fieldManager, reporter } = this.#options;
    const { series, settled } = entry;
    const count = settled.length;
    const key = {
      resource: eventResource,
      namespace: eventNamespace(series.occurrence),
      name: eventName(series, reporter),
    };
    await applyObject(api, key, eventFields(series, reporter), { fieldManager, force: true, signal });
    entry.writtenAt = clock.now();
    // The event may have been repeated during the request.
    entry.due = entry.series.count > series.count ? entry.writtenAt + SERIES_PAUSE : undefined;
    this.#forbidden.delete(key.namespace);
    for (const tell of settled.splice(0, count)) tell(true);
  }

  /** Drops an Event that the server refuses, because the namespace is being deleted or a right is missing. */
  #refused(key: string, entry: Entry, error: unknown): void {
    // An API server that has just started forbids all requests until it has loaded the roles.
    if (isApiError(error, 403) && entry.refusals < MAX_REFUSALS) {
      entry.refusals += 1;
      entry.due = this.#options.clock.now() + backoff(entry.refusals, REFUSAL_PAUSES);
      return;
    }
    this.#entries.delete(key);
    // An Event with a callback is not counted as dropped: the callback tells the caller, which can record the Event again.
    if (entry.settled.length === 0) countDropped(this.#options.meter, 'refused');
    this.#logRefusal(eventNamespace(entry.series.occurrence), error);
    for (const tell of entry.settled.splice(0)) tell(false);
  }

  #logRefusal(namespace: string, error: unknown): void {
    const isForbidden = isApiError(error, 403) && !endsItsNamespace(error);
    const isKnown = isForbidden && this.#forbidden.has(namespace);
    if (isForbidden) this.#forbidden.add(namespace);
    const isExpected = isKnown || isApiError(error, 404) || endsItsNamespace(error);
    this.#options.log[isExpected ? 'debug' : 'warn']({ err: error, namespace }, 'an Event was refused');
  }
}

interface Rate {
  readonly burst: number;
  /** Milliseconds per token. */
  readonly every: number;
}

class TokenBucket {
  readonly #rate: Rate;
  readonly #clock: Clock;
  #tokens: number;
  #filledAt: number;

  constructor(rate: Rate, clock: Clock) {
    this.#rate = rate;
    this.#clock = clock;
    this.#tokens = rate.burst;
    this.#filledAt = clock.now();
  }

  take(): boolean {
    this.#fill();
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }

  /** Whether the token bucket is full. It then equals a new one and can be evicted. */
  get full(): boolean {
    this.#fill();
    return this.#tokens >= this.#rate.burst;
  }

  #fill(): void {
    const now = this.#clock.now();
    this.#tokens = Math.min(this.#rate.burst, this.#tokens + (now - this.#filledAt) / this.#rate.every);
    this.#filledAt = now;
  }
}

const DROPPED: MetricDefinition = {
  name: 'haptic_events_dropped_total',
  help: 'Events that are never written: the API server refuses them, or too many wait.',
  labels: ['cause'],
};

export function countDropped(meter: Meter, cause: 'refused' | 'limit'): void {
  meter.count(DROPPED, { cause });
}
