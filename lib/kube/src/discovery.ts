import { isDeepStrictEqual } from 'node:util';
import { Cancelled, Outage, Retry, type Clock, type Log } from '@haptic/core/contract';
import { z } from 'zod';
import type { KubeApi } from './api.ts';
import { ApiError } from './api-error.ts';
import { Backoff } from './backoff.ts';
import type { Resource } from './resource.ts';

const ServedResource = z.object({
  resource: z.string(),
  responseKind: z.object({ kind: z.string() }).optional(),
  scope: z.enum(['Namespaced', 'Cluster']),
  verbs: z.array(z.string()),
});

const DiscoveryList = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ name: z.string().optional() }).optional(),
      versions: z.array(
        z.object({
          version: z.string(),
          resources: z.array(ServedResource).nullish(),
          freshness: z.string().optional(),
        }),
      ),
    }),
  ),
});
type DiscoveryList = z.output<typeof DiscoveryList>;

/** Media type of aggregated discovery: one answer for all groups. Every API server since 1.30 supports it. */
const ACCEPT = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';

/** Resources by `apiVersion` and plural name. */
type Served = ReadonlyMap<string, ReadonlyMap<string, Resource>>;

export interface DiscoveryOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly log: Log;
  /** Interval of `follow` in milliseconds. An unchanged answer is a 304 without a body. */
  readonly interval?: number;
  /** Returns a random number in [0, 1), for jitter. */
  readonly random?: () => number;
}

const FIRST_RETRY_MS = 500;

/** The kinds that the server serves, which change with CustomResourceDefinitions. */
export class Discovery {
  readonly #options: DiscoveryOptions;
  readonly #answers = new Map<string, { readonly etag: string | undefined; readonly served: Served }>();
  /** Whether the kinds changed since the last successful refresh. A refresh that fails halfway may have changed them. */
  #isChanged = false;
  readonly #known = Promise.withResolvers<void>();
  #isKnown = false;
  #problem: string | undefined;
  readonly #outage: Outage;

  constructor(options: DiscoveryOptions) {
    this.#options = options;
    this.#outage = new Outage(options.clock);
  }

  /** Resolves after the first complete discovery. Until then, an unlisted kind must not be treated as absent. */
  get known(): Promise<void> {
    return this.#known.promise;
  }

  /** Why the last refresh failed; undefined if it succeeded. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** All kinds that the server serves and that can be watched. */
  get resources(): readonly Resource[] {
    return this.resourcesOf([...this.#answers.values()].flatMap(({ served }) => [...served.keys()]));
  }

  /** The first of these versions that the server serves and that can be watched. */
  find(apiVersions: readonly string[], resource: string): Resource | undefined {
    for (const apiVersion of apiVersions) {
      const found = this.#versionOf(apiVersion)?.get(resource);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** All kinds of these versions that the server serves and that can be watched. */
  resourcesOf(apiVersions: readonly string[]): readonly Resource[] {
    return apiVersions.flatMap((apiVersion) => [...(this.#versionOf(apiVersion)?.values() ?? [])]);
  }

  findKind(apiVersion: string, kind: string): Resource | undefined {
    return this.#versionOf(apiVersion)
      ?.values()
      .find((resource) => resource.kind === kind);
  }

  /**
   * Reads the served kinds. Returns whether they changed since the last successful refresh.
   * @throws ApiError if the server refuses, Retry without a readable answer
   */
  async refresh(signal?: AbortSignal): Promise<boolean> {
    try {
      await Promise.all(['/api', '/apis'].map((path) => this.#ask(path, signal)));
    } catch (error) {
      if (!(error instanceof Cancelled)) this.#problem = (error as Error).message;
      throw error;
    }
    this.#problem = undefined;
    this.#isKnown = true;
    this.#known.resolve();
    const changed = this.#isChanged;
    this.#isChanged = false;
    return changed;
  }

  /** Refreshes at intervals until the signal aborts, and calls `changed` when the kinds changed. */
  async follow(changed: () => void, signal: AbortSignal): Promise<void> {
    const { clock, log, interval = 10_000, random = Math.random } = this.#options;
    const backoff = new Backoff({ first: Math.min(FIRST_RETRY_MS, interval), most: interval, random });
    let pause = this.#isKnown ? interval : 0;
    while (!signal.aborted) {
      try {
        await clock.sleep(pause, signal);
        const isChanged = await this.refresh(signal);
        this.#outage.logEnd(log, {}, 'discovery works again');
        if (isChanged) changed();
        backoff.reset();
        pause = interval;
      } catch (error) {
        if (signal.aborted || error instanceof Cancelled) return;
        pause = backoff.next(error);
        this.#report(error, backoff.failures, pause);
      }
    }
  }

  /** Logs a failed refresh. Isolated failures go to the debug log, except at start-up, which waits for discovery. */
  #report(error: unknown, failures: number, wait: number): void {
    const { log } = this.#options;
    const figures = { failures, waitMs: Math.round(wait) };
    if (!(error instanceof Retry || error instanceof ApiError)) {
      log.error({ error, ...figures }, 'discovery failed because of a bug');
      return;
    }
    const fields = { error: error.message, ...figures };
    const isEveryday = this.#isKnown && failures < 2;
    const reason = error instanceof ApiError ? String(error.code) : error.name;
    if (isEveryday || !this.#outage.isNews(reason)) log.debug(fields, 'discovery failed and is tried again');
    else if (!this.#isKnown)
      log.warn(fields, 'the controller waits until the API server lists the kinds that it serves');
    else log.warn(fields, 'discovery fails repeatedly, so changes of the served kinds are missed');
  }

  #versionOf(apiVersion: string): ReadonlyMap<string, Resource> | undefined {
    for (const { served } of this.#answers.values()) {
      const found = served.get(apiVersion);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  async #ask(path: string, signal: AbortSignal | undefined): Promise<void> {
    const known = this.#answers.get(path);
    const etag = known?.etag;
    const headers = { accept: ACCEPT, ...(etag === undefined ? {} : { 'if-none-match': etag }) };
    const {
      code,
      headers: responseHeaders,
      body,
    } = await this.#options.api.answer({ path, headers, signal });
    if (code === 304) return;
    const list = DiscoveryList.safeParse(body);
    if (!list.success) {
      const why = z.prettifyError(list.error);
      throw new Retry(
        `GET ${path}: expected an APIGroupDiscoveryList, as Kubernetes 1.30 and later give it:\n${why}`,
      );
    }
    const served = servedOf(list.data, known?.served);
    const tag = responseHeaders['etag'];
    this.#answers.set(path, { etag: typeof tag === 'string' ? tag : undefined, served });
    if (known === undefined || !isDeepStrictEqual(known.served, served)) this.#isChanged = true;
  }
}

/** A group whose own API server does not answer is marked stale. Its known kinds are kept: unavailable does not mean gone. */
function servedOf(list: DiscoveryList, before: Served | undefined): Served {
  const served = new Map<string, ReadonlyMap<string, Resource>>();
  for (const { metadata, versions } of list.items) {
    const group = metadata?.name ?? '';
    for (const { version, resources, freshness } of versions) {
      const apiVersion = group === '' ? version : `${group}/${version}`;
      const known = freshness === 'Stale' ? before?.get(apiVersion) : undefined;
      served.set(apiVersion, known ?? resourcesOf(apiVersion, resources ?? []));
    }
  }
  return served;
}

function resourcesOf(
  apiVersion: string,
  listed: readonly z.output<typeof ServedResource>[],
): ReadonlyMap<string, Resource> {
  const resources = new Map<string, Resource>();
  for (const { resource, responseKind, scope, verbs } of listed) {
    if (responseKind === undefined || !verbs.includes('list') || !verbs.includes('watch')) continue;
    const { kind } = responseKind;
    resources.set(resource, { apiVersion, resource, kind, namespaced: scope === 'Namespaced' });
  }
  return resources;
}
