import { describeRef, type PodTraffic, type RouteCounts, type TrafficReading } from '@haptic/core/contract';
import { Series, SLOT_MS, slotAt, SLOTS } from './series.ts';
import type { Tally } from './tally.ts';

/** Routes beyond this number count in the total only. */
export const MOST_ROUTES = 5_000;
/** Bounds the rings of one route, since agents may report any number of reasons. */
const MOST_REASONS = 64;

/** Selects the sum of all routes. */
export const ALL = 'all';
/** Selects the requests without a route. */
const UNROUTED = 'unrouted';

/** Selects one route. `path` is the value as its author wrote it, and empty for connections. */
export function trafficKey(object: string, host: string, path: string): string {
  return `${object} ${host} ${path}`;
}

interface LastReading {
  readonly instance: string;
  readonly cursor: string;
  readonly at: number;
  readonly lost: number;
  readonly routes: Map<string, RouteCounts>;
}

/** The traffic of the last minutes by route and Service, summed over all pods. All times are of the monotonic clock. */
export class TrafficHistory {
  /** The pods of the last round. Those with a problem are missing in the sums. */
  pods: readonly { readonly pod: string; readonly problem?: string }[] = [];
  readonly #readings = new Map<string, LastReading>();
  /** By key, then by Service. */
  readonly #routes = new Map<string, Map<string, Series>>();
  readonly #total = new Series();
  readonly #reasons = new Set<string>();
  #bounds: readonly number[] = [];
  /** The time that the counts cover. */
  #since: number | undefined;
  #now = 0;

  get cursors(): ReadonlyMap<string, string> {
    return new Map(Array.from(this.#readings, ([pod, { cursor }]) => [pod, cursor]));
  }

  /** False until a pod has reported counts. */
  get hasCounts(): boolean {
    return this.#since !== undefined;
  }

  /** @param isWhole Whether the pods were asked without cursors. Routes that they omit are then forgotten. */
  add(round: readonly PodTraffic[], now: number, isWhole = false): void {
    this.#now = now;
    this.pods = round.map((one) => ({ pod: one.pod, ...('problem' in one && { problem: one.problem }) }));
    const counted = round.filter((one) => 'routes' in one);
    if (this.#since === undefined && counted.length > 0) {
      // The counts of an older agent do not tell when the requests came, so the history begins now.
      const longest = Math.max(...counted.map(({ countingMs }) => countingMs));
      this.#since = longest <= 3 * SLOT_MS ? now - longest : now;
      this.#bounds = counted[0]!.boundsMs;
    }
    for (const reading of counted) this.#addPod(reading.pod, reading, isWhole);
    this.#forget(new Set(round.map(({ pod }) => pod)));
  }

  #addPod(pod: string, reading: TrafficReading, isWhole: boolean): void {
    const { instance, cursor, lost, boundsMs, countingMs } = reading;
    const known = this.#readings.get(pod);
    const last = known?.instance === instance ? known : undefined;
    const from = last?.at ?? this.#now - countingMs;
    // An agent reports its age a moment before the answer arrives.
    const isNew = last !== undefined || from >= this.#since! - 1;
    const buckets = [...boundsMs, Infinity].map(
      (bound) => `≤${this.#bounds.find((own) => own >= bound) ?? Infinity}`,
    );
    const routes = last && !isWhole ? last.routes : new Map<string, RouteCounts>();
    const total = new Map<string, number>();
    if (lost > (last?.lost ?? 0)) total.set('lost', lost - (last?.lost ?? 0));
    for (const route of reading.routes) {
      const counts = this.#increase(route, last?.routes.get(route.id), buckets);
      routes.set(route.id, route);
      if (!isNew || counts.size === 0) continue;
      this.#seriesOf(route)?.add(counts, from, this.#now);
      for (const [name, count] of counts) total.set(name, (total.get(name) ?? 0) + count);
    }
    if (isNew) this.#total.add(total, from, this.#now);
    this.#readings.set(pod, { instance, cursor, at: this.#now, lost, routes });
  }

  /** A count below its last value shows that the route was removed and has come back. */
  #increase(
    route: RouteCounts,
    before: RouteCounts | undefined,
    buckets: readonly string[],
  ): Map<string, number> {
    const [now, last] = [this.#named(route, buckets), before && this.#named(before, buckets)];
    if (last === undefined || last.entries().some(([name, count]) => count > (now.get(name) ?? 0)))
      return now;
    for (const [name, count] of last) {
      if (now.get(name) === count) now.delete(name);
      else now.set(name, now.get(name)! - count);
    }
    return now;
  }

  #named({ statuses, reasons, durations, sentBytes, connections }: RouteCounts, buckets: readonly string[]) {
    const counts = new Map<string, number>();
    const add = (name: string, count = 0): void =>
      void (count > 0 && counts.set(name, (counts.get(name) ?? 0) + count));
    const answers = statuses.reduce((sum, count) => sum + count, 0);
    add('requests', answers + connections);
    add('redirects', statuses[2]);
    add('clientErrors', statuses[3]);
    add('errors', statuses[4]);
    add('sentBytes', sentBytes);
    for (const [index, name] of buckets.entries()) add(name, durations[index]);
    for (const [reason, count] of Object.entries(reasons)) {
      if (this.#reasons.size < MOST_REASONS) this.#reasons.add(reason);
      add(`!${this.#reasons.has(reason) ? reason : 'other'}`, count);
      if (answers === 0 && reason !== 'client-closed') add('errors', count);
    }
    return counts;
  }

  #seriesOf(route: RouteCounts): Series | undefined {
    const key = route.kind === '' ? UNROUTED : trafficKey(describeRef(route), route.host, route.path);
    if (!this.#routes.has(key) && this.#routes.size < MOST_ROUTES) this.#routes.set(key, new Map());
    const services = this.#routes.get(key);
    if (services?.has(route.service) === false) services.set(route.service, new Series());
    return services?.get(route.service);
  }

  #forget(pods: ReadonlySet<string>): void {
    const oldest = slotAt(this.#now) - SLOTS + 1;
    // A pod that is missing for a moment keeps its last counts, or they would be added again.
    for (const [pod, { at }] of this.#readings)
      if (!pods.has(pod) && slotAt(at) < oldest) this.#readings.delete(pod);
    for (const [key, services] of this.#routes) {
      for (const [service, { last }] of services) if (last < oldest) services.delete(service);
      if (services.size === 0) this.#routes.delete(key);
    }
  }

  /** Whether a route had a request in the kept minutes. */
  has(key: string): boolean {
    return this.#routes.has(key);
  }

  /** The Services that answered for a route. `''` stands for HAProxy. */
  servicesOf(key: string): readonly string[] {
    return [...(this.#routes.get(key)?.keys() ?? [])];
  }

  tally(key: string, minutes: number, service?: string): Tally {
    const tally = this.#between(key, service, ...this.#slots(minutes));
    // Counts were spread over slots, so a part of them may lie before the first.
    const whole = (count: number): number => Math.round(count);
    return {
      ...tally,
      requests: whole(tally.requests),
      errors: whole(tally.errors),
      clientErrors: whole(tally.clientErrors),
      redirects: whole(tally.redirects),
      reasons: tally.reasons
        .map(([reason, count]) => [reason, whole(count)] as const)
        .filter(([, count]) => count > 0),
    };
  }

  /** The same time in equal steps, the oldest first. A step before the history began has 0 seconds. */
  steps(key: string, minutes: number, most = 30): readonly Tally[] {
    const [first, last] = this.#slots(minutes);
    const size = Math.ceil((last - first + 1) / most);
    return Array.from({ length: Math.floor((last - first + 1) / size) }, (_, back) =>
      this.#between(key, undefined, last - (back + 1) * size + 1, last - back * size),
    ).reverse();
  }

  /** Requests that matched no rule. Others without a route, such as redirects to https, do not count. */
  unrouted(minutes: number): number {
    return this.tally(UNROUTED, minutes).reasons.find(([reason]) => reason === 'no-route')?.[1] ?? 0;
  }

  /** Requests that the agents could not count. */
  lost(minutes: number): number {
    const sums = new Map<string, number>();
    this.#total.sumInto(sums, ...this.#slots(minutes));
    return Math.round(sums.get('lost') ?? 0);
  }

  #slots(minutes: number): [first: number, last: number] {
    const last = slotAt(this.#now);
    return [last - Math.min(SLOTS, (minutes * 60_000) / SLOT_MS) + 1, last];
  }

  #between(key: string, service: string | undefined, first: number, last: number): Tally {
    const sums = new Map<string, number>();
    if (key === ALL) this.#total.sumInto(sums, first, last);
    for (const [name, series] of this.#routes.get(key) ?? [])
      if (service === undefined || service === name) series.sumInto(sums, first, last);
    const count = (name: string): number => sums.get(name) ?? 0;
    const ms = Math.min(this.#now, (last + 1) * SLOT_MS) - Math.max(this.#since ?? Infinity, first * SLOT_MS);
    return {
      seconds: Math.max(0, ms / 1000),
      requests: count('requests'),
      errors: count('errors'),
      clientErrors: count('clientErrors'),
      redirects: count('redirects'),
      sentBytes: count('sentBytes'),
      reasons: [...sums]
        .flatMap(([name, sum]) => (name.startsWith('!') ? [[name.slice(1), sum] as const] : []))
        .sort((a, b) => b[1] - a[1]),
      durations: [...this.#bounds, null].map((upToMs) => ({
        upToMs,
        count: count(`≤${upToMs ?? Infinity}`),
      })),
    };
  }
}
