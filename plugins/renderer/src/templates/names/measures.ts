import { describeValue, parseDuration, parseSize, type TemplateHelper } from '@haptic/core/contract';
import { helper } from './helper.ts';

/** Durations that HAProxy reads completely. Of "1m30s" it reads "1m" and ignores the rest. */
const haproxyTerm = /^\d+(?:us|ms|[smhd])$/;

/** A duration as HAProxy reads it, which takes a number without a unit as milliseconds. */
function haproxyTime(value: unknown): string {
  const count = typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value;
  if (typeof count === 'number' && Number.isInteger(count) && count >= 0)
    return `${parseDuration(`${count}ms`)}ms`;
  const ms = parseDuration(value);
  return haproxyTerm.test(value as string) ? (value as string) : `${ms}ms`;
}

/** Converts a size to whole megabytes, the unit of HAProxy's memory limits. A plain number already means megabytes. */
function megabytes(value: unknown): number {
  const bytes = parseSize(/^\d+$/.test(String(value)) ? `${String(value)}m` : value);
  const count = bytes / 1024 ** 2;
  if (Number.isInteger(count)) return count;
  throw new Error(`expected whole megabytes such as 512 or "1GiB", got ${describeValue(value)}`);
}

export const measureHelpers: readonly TemplateHelper[] = [
  helper(
    'byteCount(size) → number',
    'The bytes of a size such as 65536, "64k" or "10MiB"; refuses anything else.',
    parseSize,
  ),
  helper(
    'haproxyTime(duration) → text',
    'A duration such as "500ms", "30s", "1m30s", "2h" or "1d" as HAProxy reads it; refuses anything else.',
    haproxyTime,
  ),
  helper(
    'megabytes(size) → number',
    'The megabytes of a size such as 512 (megabytes), "512M" or "1GiB"; refuses anything else.',
    megabytes,
  ),
];
