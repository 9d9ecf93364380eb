import { compareText } from '@haptic/collections';
import type { TrafficHistory } from '../traffic/history.ts';
import { errorShare, percentile, type Tally } from '../traffic/tally.ts';
import { byPlace, keyOf } from './entries.ts';
import { STATES, type RouteStatus, type State, type Survey } from './survey.ts';

export interface Row extends RouteStatus {
  /** Undefined for a route without requests in the kept minutes. */
  readonly tally: Tally | undefined;
}

/** The orders of routes. Each puts first what a user looks for: the broken, the busy, the slow. */
export const ORDERS = {
  state: ({ state }) => STATES.indexOf(state),
  route: () => 0,
  tls: ({ entry: { tls } }) => (typeof tls === 'object' ? Date.parse(tls.expires) : Number.MAX_SAFE_INTEGER),
  target: ({ entry }) => entry.targets[0]?.to ?? '',
  requests: ({ tally }) => -(tally?.requests ?? 0),
  errors: ({ tally }) => (tally?.requests ? -errorShare(tally) : 1),
  latency: ({ tally }) => -((tally && percentile(tally, 0.95)) ?? 0),
} satisfies Record<string, (row: Row) => number | string>;
export type Order = keyof typeof ORDERS;

export interface Selection {
  /** Words that must all occur in host and path, the object, a target or the reason of a problem. */
  readonly search: string;
  readonly state?: State | undefined;
  readonly sort: Order;
  readonly isReversed?: boolean;
  readonly minutes: number;
}

export function selectRows({ routes, traffic }: Survey, selection: Selection): readonly Row[] {
  const { search, state, sort, isReversed, minutes } = selection;
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  const keyed = routes
    .filter((route) => (state === undefined || route.state === state) && hasWords(route, words))
    .map((route) => {
      const row = { ...route, tally: tallyOf(route, traffic, minutes) };
      return { row, key: ORDERS[sort](row) };
    })
    .sort(
      ({ key: a, row: left }, { key: b, row: right }) =>
        (typeof a === 'number' ? a - Number(b) : compareText(a, String(b))) ||
        byPlace(left.entry, right.entry),
    );
  return (isReversed ? keyed.reverse() : keyed).map(({ row }) => row);
}

function tallyOf(
  { entry }: RouteStatus,
  traffic: TrafficHistory | undefined,
  minutes: number,
): Tally | undefined {
  const key = keyOf(entry);
  return traffic?.has(key) ? traffic.tally(key, minutes) : undefined;
}

function hasWords({ entry, problems }: RouteStatus, words: readonly string[]): boolean {
  if (words.length === 0) return true;
  const text = [entry.id, ...entry.targets.map(({ to }) => to), ...problems.map(({ reason }) => reason)]
    .join(' ')
    .toLowerCase();
  return words.every((word) => text.includes(word));
}

export function countStates({ routes }: Survey): Readonly<Record<State, number>> {
  const counts = { broken: 0, warned: 0, good: 0 };
  for (const { state } of routes) counts[state] += 1;
  return counts;
}
