import { NONE, type List } from '@haptic/collections';
import type { PreparedRoute } from '../../../match/prepared-route.ts';
import { encodeText } from '../../../model/condition.ts';
import type { MapEntry } from '../../../model/map-entry.ts';
import { usesOf } from '../../fetched-sources.ts';
import { listId } from './index.ts';

const DIGITS = Array.from({ length: 16 }, (_, digit) => digit.toString(16));
/** So many fit into a line of a map. Of 10,000 real digests, about 625 begin with one digit. */
const MOST_LISTED = 1000;

const entry = (key: string, value: string): MapEntry => Object.freeze({ key, value, objects: NONE });

/**
 * A map loses an entry only when running requests have had time to end, but takes a new value at once. So a withdrawn key is also missing
 * in `<list>|<first digit>` -> `=<the next eight digits of each digest>`, which always exists.
 */
function listsOfPresentKeys(id: string, digests: readonly string[]): readonly MapEntry[] {
  const byDigit = Map.groupBy(digests.toSorted(), (digest) => digest[0]);
  return DIGITS.map((digit) => {
    const starts = (byDigit.get(digit) ?? []).map((digest) => digest.slice(1, 9));
    return entry(`${id}|${digit}`, starts.length > MOST_LISTED ? '*' : `=${starts.join('')}`);
  });
}

/** The entries of `features-users.map`: `<list>|<digest of a key>` -> `=<consumer>`. Routes with one Secret share them. */
export function apiKeyEntries(routes: List<PreparedRoute>): List<MapEntry> {
  return routes
    .flatMap((route) => usesOf(route, ({ apiKey }) => apiKey, listId))
    .unique(({ id }) => id)
    .flatMap(({ id, value }) => {
      const consumers = new Map(value.keys.map((one) => [one.sha256, one.consumer ?? '']));
      return [
        ...Array.from(consumers, ([sha256, name]) => entry(`${id}|${sha256}`, `=${encodeText(name)}`)),
        ...listsOfPresentKeys(id, [...consumers.keys()]),
      ];
    });
}
