import { Histogram, type Buckets } from './histogram.ts';
import type { TrafficRecord } from './record.ts';
import { methodIndex, METHODS } from './methods.ts';

/** The default buckets of ingress-nginx. */
const TIMES: Buckets = { bounds: [5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000], scale: 1000 };
const SIZES: Buckets = { bounds: [10, 20, 30, 40, 50, 60, 70, 80, 90, 100], scale: 1 };

/** Its histograms, by their names after `nginx_ingress_controller_`. */
export const NGINX_HISTOGRAMS: readonly {
  readonly name: string;
  readonly buckets: Buckets;
  readonly value: (record: TrafficRecord) => number;
}[] = [
  { name: 'connect_duration_seconds', buckets: TIMES, value: ({ connect }) => connect },
  { name: 'request_duration_seconds', buckets: TIMES, value: ({ total }) => total },
  // HAProxy does not measure when the pod has sent its last byte.
  {
    name: 'response_duration_seconds',
    buckets: TIMES,
    value: ({ total, connect }) => (connect < 0 ? -1 : total),
  },
  {
    name: 'header_duration_seconds',
    buckets: TIMES,
    value: ({ connect, firstByte }) => (firstByte < 0 ? -1 : connect + firstByte),
  },
  { name: 'request_size', buckets: SIZES, value: ({ received }) => received },
  { name: 'response_size', buckets: SIZES, value: ({ sent }) => sent },
];

/** Further pairs of a route count under the class of their status, such as `4xx`, and the method `other`. */
const MOST_PAIRS = 24;
/** Clients choose methods and statuses, and a pair takes 85 series. So many routes share this number, but each may have two. */
const [PAIRS_OF_ALL, FEWEST_PAIRS] = [5000, 2];

/** The requests with one status and method. */
export interface NginxPair {
  readonly status: string;
  readonly method: string;
  count: number;
  readonly histograms: readonly Histogram[];
}

/** The counts of one route as ingress-nginx keeps them. */
export class NginxCounts {
  readonly pairs = new Map<number, NginxPair>();

  /** @param routes How many routes have counts. */
  add(record: TrafficRecord, routes: number): void {
    const most = Math.min(MOST_PAIRS, Math.max(FEWEST_PAIRS, PAIRS_OF_ALL / routes));
    const pair = this.#pair(record.status, methodIndex(record.method), most);
    pair.count++;
    for (let at = 0; at < NGINX_HISTOGRAMS.length; at++)
      pair.histograms[at]!.observe(NGINX_HISTOGRAMS[at]!.value(record));
  }

  /** @param status A status, or its first digit. */
  #pair(status: number, method: number, most: number): NginxPair {
    const key = status * METHODS.length + method;
    const known = this.pairs.get(key);
    if (known !== undefined) return known;
    if (status >= 100 && this.pairs.size >= most)
      return this.#pair(Math.floor(status / 100), METHODS.length - 1, most);
    const histograms = NGINX_HISTOGRAMS.map(({ buckets }) => new Histogram(buckets));
    const pair = { status: `${status}`.padEnd(3, 'x'), method: METHODS[method]!, count: 0, histograms };
    this.pairs.set(key, pair);
    return pair;
  }
}
