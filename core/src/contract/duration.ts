import { describeValue } from './describe-value.ts';
import { measureSchema } from './measure.ts';

const UNITS = { us: 0.001, ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** HAProxy reads units by their first letters, so `30sec` and `5min` work in its configurations and are accepted here. */
const TEXT = '^([0-9]+(\\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$';
const whole = new RegExp(TEXT);

/** Timers of Node.js and HAProxy count milliseconds in 31 bits: about 24 days. */
const LONGEST = 2 ** 31 - 1;

/**
 * Milliseconds of a text such as `500ms`, `30s`, `1m30s`, `1.5h` or `1d`, rounded up. A number without a unit is refused: people
 * mean seconds by it as often as milliseconds.
 *
 * @throws Error that quotes the value and shows the accepted forms.
 */
export function parseDuration(value: unknown): number {
  if (typeof value !== 'string' || !whole.test(value)) {
    const forms = 'expected a duration such as "500ms", "30s", "1m30s", "2h" or "1d"';
    throw new Error(`${forms}, got ${describeValue(value)}`);
  }
  let ms = 0;
  for (const [, count, unit] of value.matchAll(/([\d.]+)([um]s|[smhd])/g)) {
    ms += Number(count) * UNITS[unit as keyof typeof UNITS];
  }
  // Drop floating-point noise before rounding up: `1.1h` must not become 3 960 001 ms.
  ms = Math.ceil(Number(ms.toFixed(3)));
  if (ms > LONGEST) throw new Error(`${describeValue(value)} is longer than the longest duration, 24 days`);
  return ms;
}

/** A duration as text, parsed to milliseconds. */
export const duration = measureSchema(parseDuration, { type: 'string', pattern: TEXT });

export const positiveDuration = duration.refine((ms) => ms > 0, 'must be longer than nothing');

/** Like `duration`, but also accepts a plain number of milliseconds, as options of plugins do. */
export const milliseconds = measureSchema((value) => (isCount(value) ? value : parseDuration(value)), {});

export const positiveMilliseconds = milliseconds.refine((ms) => ms > 0, 'must be longer than nothing');

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0 && Number(value) <= LONGEST;
}
