import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@haptic/core/contract';
import {
  mergeConditions,
  type DeclaredCondition,
  type PluginStatus,
  type StatusStamp,
} from '@haptic/publish';

type Fields = Readonly<Record<string, unknown>>;

/** A status, or an entry in one of its lists. */
export interface Part extends Fields {
  readonly conditions: readonly DeclaredCondition[];
}

/** Condition types that are removed from a status when they do not apply. */
const OCCASIONAL = new Set([
  'PartiallyInvalid',
  'InsecureFrontendValidationMode',
  'OverlappingTLSConfig',
  'Programmed',
  'SupportedVersion',
]);

const listOf = (value: unknown): readonly Fields[] => (Array.isArray(value) ? value : []);

/** Merges this controller's conditions into the live status. Conditions of other types are kept, as are those for a later generation. */
function merged(own: Part, live: Fields | undefined, { generation, time }: StatusStamp): Fields {
  const before = listOf(live?.['conditions']);
  const isLater = own.conditions.some(({ type }) =>
    before.some((one) => one['type'] === type && Number(one['observedGeneration']) > generation),
  );
  if (isLater) return { ...own, conditions: before };
  const wanted = own.conditions.map((one) => ({ ...one, observedGeneration: generation }));
  return { ...own, conditions: mergeConditions(before, wanted, OCCASIONAL, time) ?? before };
}

/** The status of an object that belongs to this controller. */
export function ownStatus(object: KubeObject, status: Part, listeners?: readonly Part[]): PluginStatus {
  return {
    object,
    content: JSON.stringify([status, listeners]),
    fields: (live, stamp) => ({
      ...merged(status, live, stamp),
      ...(listeners && {
        listeners: listeners.map((own) =>
          merged(
            own,
            listOf(live['listeners']).find(({ name }) => name === own['name']),
            stamp,
          ),
        ),
      }),
    }),
  };
}

/** Status lists that several controllers share, with the key of an entry and the API's length limit. */
const LISTS = { parents: { key: 'parentRef', most: 32 }, ancestors: { key: 'ancestorRef', most: 16 } };

/** Updates our entries in a status list shared with other controllers. The order is kept, to avoid write loops between them. */
export function sharedStatus(
  object: KubeObject,
  list: keyof typeof LISTS,
  controllerName: string,
  entries: readonly Part[],
): PluginStatus {
  const { key, most } = LISTS[list];
  return {
    object,
    content: entries.length === 0 ? '' : JSON.stringify([controllerName, entries]),
    fields(live, stamp) {
      const missing = new Set(entries.map((entry): Part => ({ ...entry, controllerName })));
      const kept = listOf(live[list]).flatMap((before) => {
        if (before['controllerName'] !== controllerName) return [before];
        const own = missing.values().find((entry) => isDeepStrictEqual(entry[key], before[key]));
        return own && missing.delete(own) ? [merged(own, before, stamp)] : [];
      });
      return {
        [list]: [...kept, ...missing.values().map((own) => merged(own, undefined, stamp))].slice(0, most),
      };
    },
  };
}
