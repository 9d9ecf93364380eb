import { perObject } from '@haptic/collections';
import {
  Cancelled,
  Retry,
  type MetricDefinition,
  type PlannedEvent,
  type QuarantinedObject,
  type Term,
  type Clock,
} from '@haptic/core/contract';
import {
  Backoff,
  countDropped,
  EventRecorder,
  type EventRecorderOptions,
  type Occurrence,
} from '@haptic/kube';
import { backoff } from '@haptic/core/tools';
import {
  quarantinedOccurrence,
  plannedOccurrence,
  digestOf,
  latest,
  type EventMemory,
} from './occurrences.ts';

export interface TermEventsOptions extends EventRecorderOptions {
  readonly memory?: EventMemory;
}

/** Events beyond the rate limit are recorded again after this time. Milliseconds. */
const AGAIN_MS = 30_000;
/** Maximum number of queued one-off Events. Events for ongoing problems are tracked separately. */
const MOST_WAITING = 10_000;
const FIRST_RETRY_MS = 500;
const LONGEST_RETRY_MS = 30_000;

const WAITING: MetricDefinition = {
  name: 'haptic_events_waiting',
  help: 'Events that are too many or refused now; they are written later.',
};

type Standing = ReadonlyMap<string, Occurrence>;

/** Records Events for the leader. Events that were not written when a term ends are dropped. */
export class TermEvents {
  readonly #options: TermEventsOptions;
  readonly #stop: AbortSignal;
  #recorder: EventRecorder | undefined;
  #running: Promise<unknown> = Promise.resolve();
  /** Events for ongoing problems, by digest: render warnings, failures of declared resources, and quarantined objects. */
  #planned: Standing | undefined;
  #problems: Standing | undefined;
  #quarantined: Standing = new Map();
  /** Digests of Events already emitted for ongoing problems; undefined until they are loaded from the state store. */
  #written: Set<string> | undefined;
  /** Digests of Events that are queued in the recorder or were refused by the API server. */
  #queued = new Set<string>();
  #refusals: Refusals;
  #unwritten = 0;
  /** One-off Events that the rate limit delays. A newer one about the same object replaces an older one. */
  readonly #waiting = new Map<string, Occurrence>();

  constructor(parts: TermEventsOptions, stop: AbortSignal) {
    this.#options = parts;
    this.#stop = stop;
    this.#refusals = new Refusals(parts.clock);
  }

  /** Handles the begin or end of a leader term. */
  termChanged({ leader, signal: term }: Term): void {
    this.#recorder = undefined;
    this.#planned = undefined;
    this.#problems = undefined;
    this.#quarantined = new Map();
    this.#written = this.#options.memory === undefined ? new Set() : undefined;
    this.#queued = new Set();
    this.#refusals = new Refusals(this.#options.clock);
    this.#waiting.clear();
    this.#unwritten = 0;
    this.#measure();
    if (!leader || this.#stop.aborted) return;
    const recorder = new EventRecorder(this.#options);
    const signal = AbortSignal.any([term, this.#stop]);
    this.#recorder = recorder;
    const all = [this.#running, recorder.run(signal), this.#recall(term, signal), this.#recordAgain(signal)];
    this.#running = Promise.all(all);
  }

  /** Records a one-off Event. Ignored unless this process is the leader. */
  record(occurrence: Occurrence | undefined): void {
    if (occurrence === undefined || this.#recorder === undefined) return;
    const key = JSON.stringify([occurrence.regarding, occurrence.action]);
    if (this.#waiting.delete(key)) countDropped(this.#options.meter, 'limit');
    if (!this.#recorder.record(occurrence)) {
      if (this.#waiting.size < MOST_WAITING) this.#waiting.set(key, occurrence);
      else countDropped(this.#options.meter, 'limit');
    }
    this.#measure();
  }

  /**
   * Updates the quarantined objects. A changed object that is refused again gets a new Event, also with the same message; a mere retry does
   * not.
   */
  held(all: readonly QuarantinedObject[]): void {
    if (this.#recorder === undefined) return;
    const reported = all.map((one) => [one.revision, quarantinedOccurrence(one)] as const);
    this.#quarantined = new Map(reported.map(([revision, one]) => [digestOf(one, revision), one]));
    this.#forget();
    this.#recordAll(this.#recorder);
  }

  released(events: readonly PlannedEvent[]): void {
    if (this.#recorder === undefined) return;
    this.#planned = new Map(events.map(described));
    this.#forget();
    this.#recordAll(this.#recorder);
  }

  problems(all: readonly Occurrence[]): void {
    if (this.#recorder === undefined) return;
    if (all.length === 0 && this.#problems?.size === 0) return;
    this.#problems = byDigest(all);
    this.#forget();
    this.#recordAll(this.#recorder);
  }

  async idle(): Promise<void> {
    await this.#running;
  }

  /** Reads which Events previous leaders wrote, so that they are not repeated. */
  async #recall(term: AbortSignal, signal: AbortSignal): Promise<void> {
    const { memory, clock, log } = this.#options;
    if (memory === undefined) return;
    const backoff = new Backoff({ first: FIRST_RETRY_MS, most: LONGEST_RETRY_MS, random: Math.random });
    while (!signal.aborted) {
      try {
        const reported = await memory.recall(term);
        if (!signal.aborted) this.#written = new Set(reported);
        this.#forget();
        break;
      } catch (error) {
        if (error instanceof Retry) await clock.sleep(backoff.next(error), signal).catch(() => undefined);
        else {
          log.warn(
            { err: error },
            'the state does not say which Events were written, so some may be repeated',
          );
          this.#written = new Set();
          break;
        }
      }
    }
    if (!signal.aborted && this.#recorder !== undefined) this.#recordAll(this.#recorder);
  }

  async #recordAgain(signal: AbortSignal): Promise<void> {
    try {
      for (;;) {
        await this.#options.clock.sleep(AGAIN_MS, signal);
        if (this.#recorder !== undefined) this.#recordAll(this.#recorder);
      }
    } catch (error) {
      if (!(error instanceof Cancelled)) throw error;
    }
  }

  #recordAll(recorder: EventRecorder): void {
    for (const [key, occurrence] of this.#waiting) {
      if (recorder.record(occurrence)) this.#waiting.delete(key);
    }
    if (this.#written !== undefined) this.#recordStanding(recorder, this.#written);
    this.#measure();
  }

  #recordStanding(recorder: EventRecorder, reported: Set<string>): void {
    this.#unwritten = 0;
    this.#refusals.keepOnly((digest) => this.#isStanding(digest));
    const standing = [...this.#quarantined, ...(this.#problems ?? []), ...(this.#planned ?? [])];
    for (const [digest, occurrence] of standing) {
      if (reported.has(digest) || this.#queued.has(digest)) continue;
      const settled = (isWritten: boolean): void => this.#settled(recorder, digest, isWritten);
      if (!this.#refusals.isPaused(digest) && recorder.record(occurrence, settled)) this.#queued.add(digest);
      else this.#unwritten += 1;
    }
    this.#options.memory?.keep(latest(reported));
  }

  /** Marks an Event as emitted if it was written. One that was refused or interrupted stays due. */
  #settled(recorder: EventRecorder, digest: string, isWritten: boolean): void {
    if (recorder !== this.#recorder || this.#written === undefined) return;
    this.#queued.delete(digest);
    if (!this.#isStanding(digest)) return;
    if (isWritten) {
      this.#written.add(digest);
      this.#options.memory?.keep(latest(this.#written));
    } else {
      this.#refusals.add(digest);
      this.#unwritten += 1;
      this.#measure();
    }
  }

  #isStanding(digest: string): boolean {
    return [this.#quarantined, this.#problems, this.#planned].some((standing) => standing?.has(digest));
  }

  /** Forgets resolved problems, so that they get a new Event if they recur. Does nothing before the first render is published. */
  #forget(): void {
    if (this.#planned === undefined || this.#problems === undefined) return;
    for (const digest of this.#written ?? []) if (!this.#isStanding(digest)) this.#written?.delete(digest);
  }

  #measure(): void {
    this.#options.meter.gauge(WAITING, this.#waiting.size + this.#unwritten);
  }
}

/** Caches each warning's digest and Event, since most warnings carry over from one render to the next. */
const described = perObject((event: PlannedEvent): readonly [digest: string, Occurrence] => {
  const occurrence = plannedOccurrence(event);
  return [digestOf(occurrence), occurrence];
});

function byDigest(occurrences: readonly Occurrence[]): Standing {
  return new Map(occurrences.map((occurrence) => [digestOf(occurrence), occurrence]));
}

/** Back-off for refused Events, capped because a missing permission may be granted later. Milliseconds. */
const PAUSES = { first: 30_000, most: 600_000 };

interface Refusal {
  readonly count: number;
  readonly until: number;
}

/** Back-off for Events that the server refused. */
class Refusals {
  readonly #clock: Clock;
  readonly #all = new Map<string, Refusal>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(key: string): void {
    const count = (this.#all.get(key)?.count ?? 0) + 1;
    this.#all.set(key, { count, until: this.#clock.now() + backoff(count, PAUSES) });
  }

  isPaused(key: string): boolean {
    return this.#clock.now() < (this.#all.get(key)?.until ?? 0);
  }

  keepOnly(isWanted: (key: string) => boolean): void {
    for (const key of this.#all.keys()) if (!isWanted(key)) this.#all.delete(key);
  }
}
