import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { GATEWAY_ADVICE } from './gateway-reasons.ts';
import { REASONS_BY_TOPIC } from './reasons.ts';

/** These reasons only ever stand in a status. */
const OF_STATUSES = [
  'ConfigurationChanged',
  'ListenersNotResolved',
  'ListenersNotValid',
  'NoConflicts',
  'OverlappingHostnames',
  'ParentNotProgrammed',
  'UnsupportedVersion',
];

test('each fault of Gateway API has a next step, and each step a fault', () => {
  const files = globSync(join(import.meta.dirname, '../../../gateway/src/**/*.ts'));
  const source = files
    .filter((file) => !file.endsWith('.test.ts'))
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');
  const known = [GATEWAY_ADVICE, ...Object.values(REASONS_BY_TOPIC)].flatMap((reasons) =>
    Object.keys(reasons),
  );
  const faults = Array.from(source.matchAll(/\b[Ff]ault\(\s*'([A-Z]\w+)'/g), ([, reason]) => reason!);
  expect(faults.length).toBeGreaterThan(30);
  expect(faults.filter((reason) => ![...known, ...OF_STATUSES].includes(reason))).toEqual([]);
  expect(Object.keys(GATEWAY_ADVICE).filter((reason) => !source.includes(`'${reason}'`))).toEqual([]);
});
