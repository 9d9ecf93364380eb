import type { Clock, Fleet, Outcome, Pod } from '@haptic/core/contract';
import { atMost } from './at-most.ts';
import { isPlausible } from './client/epoch.ts';
import type { PodSession } from './pods/pod-session.ts';
import type { PodRegistry } from './pods/pod-registry.ts';
import type { Rollout } from './waves/rollout.ts';

type Facts = ReturnType<Fleet['facts']>;

export interface FleetOptions {
  readonly registry: PodRegistry;
  readonly rollout: Rollout;
  readonly listeners: Set<() => void>;
  readonly clock: Clock;
  /** Paths of a local pod, known before it answers. */
  readonly paths?: Facts['paths'] | undefined;
  /** Whether to deploy to a pod although its agent does not answer. False for a discovered pod that is starting or terminating. */
  readonly counts: (session: PodSession) => boolean;
}

/** Implements the core's `Fleet` interface, the set of HAProxy pods, on top of their agents. */
export class AgentFleet implements Fleet {
  readonly #options: FleetOptions;
  /** The HAProxy version and paths that pods last reported. */
  #last: { readonly paths: Facts['paths']; readonly haproxyVersion: string | undefined } = {
    paths: UNKNOWN_PATHS,
    haproxyVersion: undefined,
  };

  constructor(options: FleetOptions) {
    this.#options = options;
  }

  pods(): readonly Pod[] {
    const { registry, rollout, counts } = this.#options;
    return registry.sessions
      .filter((session) => session.state !== undefined || counts(session))
      .map((session) => {
        const held = rollout.heldPlan(session);
        return { ...session.pod(), ...(held !== undefined && { held }) };
      });
  }

  /** The pods' HAProxy version and paths. Unreachable or removed pods count with their last values, since they may return. */
  facts(): Facts {
    const { registry, paths } = this.#options;
    const { sessions } = registry;
    const answering = sessions.find(({ state }) => state !== undefined);
    const lowest = sessions.flatMap(({ version }) => version ?? []).toSorted(byVersion)[0];
    const known = paths ?? answering?.paths ?? sessions.find((session) => session.paths !== undefined)?.paths;
    this.#last = {
      paths: known ?? this.#last.paths,
      haproxyVersion: lowest ?? this.#last.haproxyVersion,
    };
    const { haproxyVersion } = this.#last;
    return { paths: this.#last.paths, ...(haproxyVersion !== undefined && { haproxyVersion }) };
  }

  async highestEpoch(signal: AbortSignal): Promise<number> {
    const { registry, clock } = this.#options;
    await atMost(LISTED_MS, registry.known, clock, signal);
    const asked = registry.sessions.map((session) => session.asked);
    await atMost(REACHABLE_MS, Promise.all(asked), clock, signal);
    const seen = registry.sessions.map(({ state }) => state?.token?.epoch ?? 0);
    return Math.max(0, ...seen.filter((epoch) => isPlausible(epoch)));
  }

  onChange(listener: () => void): () => void {
    const { listeners } = this.#options;
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }

  async revert(plan: string, signal: AbortSignal, accepted?: string): Promise<readonly Outcome[]> {
    return await this.#options.rollout.revert(plan, signal, accepted);
  }
}

/** How long a new leader waits for the list of pods, milliseconds. A running standby knows them already. */
const LISTED_MS = 2_000;

/**
 * How long a new leader waits for the pods to report the highest epoch that they have seen, milliseconds. If a slower pod reports a higher
 * epoch afterwards, the leader raises its own above it.
 */
const REACHABLE_MS = 300;

/** Placeholder paths until a pod reports its own. Nothing is deployed before then. */
const UNKNOWN_PATHS = { base: '/etc/haproxy', workerSocket: '/var/run/haproxy/worker.sock' };

/** Orders versions (3.2 before 3.10) without parsing them: an agent may report any string. `a === b` avoids loading the collator. */
function byVersion(a: string, b: string): number {
  return a === b ? 0 : a.localeCompare(b, 'en', { numeric: true });
}
