import type { JsonObject } from '@haptic/core/contract';
import type { Part } from './installation/carry.ts';
import { remark, type Item } from './report.ts';

/** The values refuse all requests while a check is lost that may have refused any of them. Every place that an operator sees says so. */
export interface Closing {
  readonly settings: JsonObject;
  /** For the top of the report and of the values. */
  readonly note: string;
  /** For each Ingress. */
  readonly item: Item;
}

const WAY_OUT = 'remove the first rule of config.settings.features.enforced.rules';

export function closedBy(parts: readonly Part[]): Closing | undefined {
  const names = [
    ...new Set(
      parts.flatMap(({ entries }) => entries.filter(({ closes }) => closes).map(({ name }) => name)),
    ),
  ].join(', ');
  if (names === '') return undefined;
  const body = 'closed by haptic migrate: a check of the old installation is not replaced yet\n';
  return {
    settings: {
      features: { enforced: { rules: [{ when: [], action: { kind: 'respond', status: 503, body } }] } },
    },
    note: `The values answer every request 503, because a check of the old installation is lost: ${names}. When it is replaced or no longer needed, ${WAY_OUT}.`,
    item: remark('installation', 'blocked', `the values close all routes because of ${names}`),
  };
}
