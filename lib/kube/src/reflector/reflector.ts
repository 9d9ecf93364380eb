import {
  Bug,
  Cancelled,
  parseFieldPath,
  Refused,
  Retry,
  type Clock,
  type KubeObject,
  type Log,
  type Meter,
  type MetricDefinition,
} from '@haptic/core/contract';
import type { KubeApi } from '../api.ts';
import { ApiError, isApiError } from '../api-error.ts';
import { Backoff } from '../backoff.ts';
import { collectionPath, type Resource } from '../resource.ts';
import { arrive, KnownObjects, nameOf, type Changes, type ObjectName, type Update } from './known-objects.ts';
import { listAll } from './list.ts';
import { watchOnce, type WatchEvent } from './watch.ts';
import { STABLE, WatchTrouble } from './watch-trouble.ts';

/** Receives the objects of one reflector. If a method throws, the reflector pauses and then delivers all objects again by `replace`. */
export interface ReflectorHandler {
  /** All objects. Called at the start, and again only after a failure of the handler or when the kind is served again. */
  replace(objects: readonly KubeObject[]): void;
  /** Changes since the last call; never empty. */
  apply(changes: Changes): void;
  /** The server does not serve the kind: there are no objects until the next `replace`. */
  notServed(): void;
}

export type ReflectorEvent =
  | { readonly type: 'listed'; readonly objects: number }
  /** The watch ended and is restarted. Without `error` it only reached its timeout. */
  | { readonly type: 'restarted'; readonly error?: unknown };

export interface ReflectorTiming {
  readonly pageSize: number;
  /** Range of the random time after which the server ends a watch. */
  readonly watchSeconds: readonly [least: number, most: number];
  /** A watch that is silent for this long is restarted. Milliseconds, as are the fields below. */
  readonly inactivity: number;
  readonly requestTimeout: number;
  readonly backoff: { readonly first: number; readonly most: number };
}

const defaultTiming: ReflectorTiming = {
  pageSize: 500,
  watchSeconds: [300, 600],
  inactivity: 120_000,
  requestTimeout: 60_000,
  backoff: { first: 500, most: 30_000 },
};

/** Objects that are read by name at the same time. */
const PARALLEL_READS = 16;

export interface ReflectorOptions {
  readonly api: KubeApi;
  readonly resource: Resource;
  /** All namespaces if absent. */
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** Dotted paths of fields whose changes are ignored. */
  readonly ignoreFields?: readonly string[];
  /** Returns false for objects that are not to be kept. */
  readonly accept?: (object: KubeObject) => boolean;
  readonly handler: ReflectorHandler;
  readonly observe?: (event: ReflectorEvent) => void;
  readonly clock: Clock;
  readonly log: Log;
  /** Returns a random number in [0, 1), for jitter. */
  readonly random?: () => number;
  readonly timing?: Partial<ReflectorTiming>;
}

/** Parses the path of a field to ignore. @throws Refused for a field that identifies the object, such as its name */
function parseIgnored(path: string): readonly string[] {
  const names = parseFieldPath(path);
  if (['metadata', 'metadata.name', 'metadata.namespace'].includes(names.join('.'))) {
    throw new Refused(`ignoreFields: "${path}" names the object and cannot be ignored`);
  }
  return names;
}

function versionOf({ metadata }: WatchEvent['object']): string | undefined {
  if (typeof metadata !== 'object' || metadata === null || !('resourceVersion' in metadata)) return undefined;
  return typeof metadata.resourceVersion === 'string' ? metadata.resourceVersion : undefined;
}

/** Lists and watches the objects of one kind, and recovers from every failure. */
export class Reflector {
  readonly #options: ReflectorOptions;
  readonly #timing: ReflectorTiming;
  readonly #path: string;
  readonly #ignore: readonly (readonly string[])[];
  readonly #random: () => number;
  readonly #backoff: Backoff;
  readonly #outage: WatchTrouble;
  readonly #known = new KnownObjects();
  readonly #synced = Promise.withResolvers<void>();
  /** `resourceVersion` at which the watch continues; undefined if a list is needed. */
  #position: string | undefined;
  /** What the handler was last given. `nothing` at the start and after it threw: it then needs the full list of objects. */
  #handlerHas: 'nothing' | 'objects' | 'not served' = 'nothing';
  #wake = new AbortController();
  /** Calls of `reconsider` that are not answered yet. */
  readonly #wanted: { readonly names: readonly ObjectName[]; readonly resolve: () => void }[] = [];
  #interrupt = new AbortController();

  constructor(options: ReflectorOptions) {
    this.#options = options;
    this.#timing = { ...defaultTiming, ...options.timing };
    this.#path = collectionPath(options.resource, options.namespace);
    this.#ignore = (options.ignoreFields ?? []).map((path) => parseIgnored(path));
    this.#random = options.random ?? Math.random;
    this.#backoff = new Backoff({ ...this.#timing.backoff, random: this.#random });
    this.#outage = new WatchTrouble({ path: this.#path, clock: options.clock, log: options.log });
  }

  /** Resolves when the handler has every object of the first list; never while the kind is not served. */
  get synced(): Promise<void> {
    return this.#synced.promise;
  }

  /** The current authentication or RBAC error, if any. */
  get refusal(): ApiError | undefined {
    return this.#outage.refusal;
  }

  /** Ends the pause after a failure, for example when discovery finds the kind. */
  kick(): void {
    this.#wake.abort();
  }

  /**
   * Reads objects that `accept` has refused so far, without a new list. Resolves when the handler has them, and those of earlier calls.
   * The watch pauses meanwhile and resumes at its position, so that no answer overtakes a newer event.
   */
  reconsider(names: readonly ObjectName[]): Promise<void> {
    if (names.length === 0 && this.#wanted.length === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#wanted.push({ names, resolve });
      this.#interrupt.abort();
    });
  }

  /** Resolves when the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#wake = new AbortController();
      try {
        this.#position ??= await this.#list(signal);
        while (this.#wanted.length > 0) await this.#readWanted(signal);
        this.#interrupt = new AbortController();
        await this.#watch(this.#position, AbortSignal.any([signal, this.#interrupt.signal]));
        this.#options.observe?.({ type: 'restarted' });
      } catch (error) {
        if (signal.aborted) return;
        if (error instanceof Cancelled && this.#interrupt.signal.aborted) {
          this.#interrupt = new AbortController();
          continue;
        }
        await this.#recover(error, signal);
      }
    }
  }

  async #list(signal: AbortSignal): Promise<string> {
    const { pageSize, requestTimeout } = this.#timing;
    const { api, labelSelector, fieldSelector } = this.#options;
    const request = { path: this.#path, labelSelector, fieldSelector, pageSize, timeout: requestTimeout };
    const { items, resourceVersion } = await listAll(api, request, (raw) => this.#accept(raw), signal);
    if (signal.aborted) throw new Cancelled();
    const changes = this.#known.replace(items);
    if (this.#handlerHas === 'objects') this.#apply(changes);
    else this.#replaceAll();
    this.#options.observe?.({ type: 'listed', objects: this.#known.size });
    return resourceVersion;
  }

  async #readWanted(signal: AbortSignal): Promise<void> {
    const calls = this.#wanted.length;
    const names = this.#wanted.flatMap((call) => call.names);
    const refused = this.#known.list().filter((object) => this.#options.accept?.(object) === false);
    const updates = refused.map((object): Update => [nameOf(object), undefined]);
    for (let at = 0; at < names.length; at += PARALLEL_READS) {
      const some = names.slice(at, at + PARALLEL_READS);
      updates.push(...(await Promise.all(some.map((name) => this.#readOne(name, signal)))));
    }
    this.#apply(this.#known.update(updates));
    for (const { resolve } of this.#wanted.splice(0, calls)) resolve();
  }

  /** By a list, which applies the selectors and needs no further right. */
  async #readOne(name: ObjectName, signal: AbortSignal): Promise<Update> {
    const { api, resource, labelSelector, fieldSelector } = this.#options;
    const request = {
      path: collectionPath(resource, name.namespace),
      labelSelector,
      fieldSelector: [`metadata.name=${name.name}`, fieldSelector].filter(Boolean).join(),
      pageSize: 0,
      timeout: this.#timing.requestTimeout,
    };
    return [name, (await listAll(api.patient(), request, (raw) => this.#accept(raw), signal)).items[0]];
  }

  async #watch(position: string, signal: AbortSignal): Promise<void> {
    const { api, labelSelector, fieldSelector, clock } = this.#options;
    const { inactivity, requestTimeout } = this.#timing;
    const ended = new AbortController();
    const request = {
      path: this.#path,
      labelSelector,
      fieldSelector,
      opened: () => this.#outage.opened(ended.signal),
      resourceVersion: position,
      seconds: this.#watchSeconds(),
      inactivity,
      timeout: requestTimeout,
    };
    const begun = clock.now();
    try {
      for await (const events of watchOnce(api, request, clock, signal)) {
        if (signal.aborted) throw new Cancelled();
        this.#take(events);
        this.#backoff.reset();
        this.#outage.works();
      }
    } finally {
      ended.abort();
      if (clock.now() - begun >= STABLE) this.#backoff.reset();
    }
    // Back-off for a server that ends every watch at once.
    if (clock.now() - begun < STABLE) await this.#pause(this.#backoff.next(), signal);
  }

  #watchSeconds(): number {
    const [least, most] = this.#timing.watchSeconds;
    return Math.round(least + this.#random() * (most - least));
  }

  #accept(raw: Record<string, unknown>): KubeObject | undefined {
    const object = arrive(raw, this.#options.resource, this.#ignore);
    return this.#options.accept?.(object) === false ? undefined : object;
  }

  #take(events: readonly WatchEvent[]): void {
    const updates: Update[] = [];
    let position = this.#position;
    for (const { type, object: raw } of events) {
      position = versionOf(raw) ?? position;
      if (type === 'BOOKMARK') continue;
      const object = arrive(raw, this.#options.resource, this.#ignore);
      const gone = type === 'DELETED' || this.#options.accept?.(object) === false;
      updates.push([nameOf(object), gone ? undefined : object]);
    }
    this.#apply(this.#known.update(updates));
    this.#position = position;
  }

  #apply(changes: Changes): void {
    if (changes.upserts.length === 0 && changes.deletes.length === 0) return;
    this.#call(() => this.#options.handler.apply(changes));
  }

  #replaceAll(): void {
    this.#call(() => this.#options.handler.replace(this.#known.list()));
    this.#handlerHas = 'objects';
    this.#synced.resolve();
  }

  /** Calls the handler. If it throws, it may have applied half of the changes, so it later gets all objects again. */
  #call(work: () => void): void {
    try {
      work();
    } catch (cause) {
      this.#handlerHas = 'nothing';
      throw new Bug(`the handler of ${this.#path} failed`, { cause });
    }
  }

  async #recover(error: unknown, signal: AbortSignal): Promise<void> {
    if (this.#mustList(error)) this.#position = undefined;
    if (isApiError(error, 404)) this.#notServed();
    // An expired resourceVersion (410) is not a failure: it is normal for a kind without changes or bookmarks.
    this.#options.observe?.({ type: 'restarted', ...(!isApiError(error, 410) && { error }) });
    const wait = this.#backoff.next(error);
    this.#outage.failed(error, { failures: this.#backoff.failures, waitMs: Math.round(wait) });
    await this.#pause(wait, signal);
  }

  /**
   * Whether to list again after a failure. After a broken connection, 429 or 503 the watch resumes at its `resourceVersion`. Unreadable
   * data and all other API errors need a list, e.g. 410, or a version that the server has not reached after a restore from backup.
   */
  #mustList(error: unknown): boolean {
    if (error instanceof ApiError) return error.code !== 429 && error.code !== 503;
    return !(error instanceof Retry);
  }

  #notServed(): void {
    if (this.#handlerHas === 'not served') return;
    this.#known.replace([]);
    this.#handlerHas = 'not served';
    try {
      this.#options.handler.notServed();
    } catch (cause) {
      this.#options.log.error({ path: this.#path, error: cause }, 'the handler of a watch failed');
    }
  }

  async #pause(ms: number, signal: AbortSignal): Promise<void> {
    const ends = AbortSignal.any([signal, this.#wake.signal]);
    await this.#options.clock.sleep(ms, ends).catch(() => undefined);
  }
}

const RESTARTS: MetricDefinition = {
  name: 'haptic_watch_restarts_total',
  help: 'Watches of the Kubernetes API that ended and were begun again.',
  labels: ['watch', 'cause'],
};

/** Returns a callback for a reflector's `observe` option that counts watch restarts. `watch` is the label, such as `ingresses`. */
export function countRestarts(meter: Meter, watch: string): (event: ReflectorEvent) => void {
  return (event) => {
    if (event.type !== 'restarted') return;
    meter.count(RESTARTS, { watch, cause: event.error === undefined ? 'time' : 'error' });
  };
}

/** Keeps the objects of a watch in a map by name, which is unique in one namespace. */
export function keepByName(
  known: Map<string, KubeObject>,
  changed: () => void,
): Pick<ReflectorHandler, 'replace' | 'apply'> {
  const apply = ({ upserts, deletes }: Changes): void => {
    for (const { name } of deletes) known.delete(name);
    for (const object of upserts) known.set(object.metadata.name, object);
    changed();
  };
  return {
    apply,
    replace(upserts) {
      known.clear();
      apply({ upserts, deletes: [] });
    },
  };
}
