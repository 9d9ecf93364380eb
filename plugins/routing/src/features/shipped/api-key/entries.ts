import { NONE, type List } from '@haptic/collections';
import type { PreparedRoute } from '../../../match/prepared-route.ts';
import { encodeText } from '../../../model/condition.ts';
import type { MapEntry } from '../../../model/map-entry.ts';
import { usesOf } from '../../fetched-sources.ts';
import { listId } from './index.ts';

/** The entries of `features-users.map`: `<list>|<digest of a key>` -> `=<consumer>`. Routes with one Secret share them. */
export function apiKeyEntries(routes: List<PreparedRoute>): List<MapEntry> {
  return routes
    .flatMap((route) => usesOf(route, ({ apiKey }) => apiKey, listId))
    .unique(({ id }) => id)
    .flatMap(({ id, value }) =>
      Array.from(new Map(value.keys.map((one) => [one.sha256, one.consumer ?? ''])), ([sha256, name]) =>
        Object.freeze({ key: `${id}|${sha256}`, value: `=${encodeText(name)}`, objects: NONE }),
      ),
    );
}
