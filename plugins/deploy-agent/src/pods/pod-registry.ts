import type { Log } from '@haptic/core/contract';
import type { PodEndpoint } from './endpoints.ts';
import type { PodSession } from './pod-session.ts';

export interface RegistryOptions {
  /** @param signal Aborts when the pod is removed. */
  readonly open: (endpoint: PodEndpoint, signal: AbortSignal) => PodSession;
  readonly log: Log;
  /** Called when pods are added, removed or begin to terminate. */
  readonly changed: () => void;
}

interface Entry {
  readonly session: PodSession;
  readonly left: AbortController;
  readonly following: Promise<void>;
}

/** All HAProxy pods, with one session each. */
export class PodRegistry {
  readonly #options: RegistryOptions;
  readonly #entries = new Map<string, Entry>();
  readonly #leaving = new Set<Promise<void>>();
  readonly #known = Promise.withResolvers<void>();
  #sessions: readonly PodSession[] = [];
  #isKnown = false;

  constructor(options: RegistryOptions) {
    this.#options = options;
  }

  get sessions(): readonly PodSession[] {
    return this.#sessions;
  }

  get isKnown(): boolean {
    return this.#isKnown;
  }

  /** Resolves when the pods are known. */
  get known(): Promise<void> {
    return this.#known.promise;
  }

  byName(name: string): PodSession | undefined {
    return this.#sessions.find((session) => session.name === name);
  }

  set(endpoints: readonly PodEndpoint[]): void {
    const ids = new Set(endpoints.map(({ id }) => id));
    for (const id of this.#entries.keys()) if (!ids.has(id)) this.#remove(id);
    for (const endpoint of endpoints) {
      const entry = this.#entries.get(endpoint.id) ?? this.#add(endpoint);
      entry.session.stops = endpoint.stops ?? false;
    }
    this.#sessions = [...this.#entries.values()].map(({ session }) => session);
    this.#isKnown = true;
    this.#known.resolve();
    this.#options.changed();
  }

  async close(): Promise<void> {
    for (const id of this.#entries.keys()) this.#remove(id);
    await Promise.all(this.#leaving);
  }

  #add(endpoint: PodEndpoint): Entry {
    const left = new AbortController();
    const session = this.#options.open(endpoint, left.signal);
    const following = session.follow().catch((error: unknown) => {
      if (!left.signal.aborted)
        this.#options.log.error({ err: error, pod: session.name }, 'cannot poll a pod any more');
    });
    const entry = { session, left, following };
    this.#entries.set(endpoint.id, entry);
    return entry;
  }

  #remove(id: string): void {
    const { session, left, following } = this.#entries.get(id)!;
    this.#entries.delete(id);
    left.abort();
    const leaving = following
      .then(() => session.close())
      .catch((error: unknown) =>
        this.#options.log.error({ err: error, pod: session.name }, 'cannot close the connections to a pod'),
      )
      .finally(() => this.#leaving.delete(leaving));
    this.#leaving.add(leaving);
  }
}
