import type { RenderPlan } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { ofAdmission } from './admission.ts';

const planWith = (count: number): RenderPlan =>
  ({
    certificates: Object.fromEntries(Array.from({ length: count }, (_, index) => [index, {}])),
  }) as RenderPlan;

test.each([
  { checkMs: undefined, certificates: 9_000, skips: false, next: undefined },
  { checkMs: 1_100, certificates: 3_000, skips: false, next: undefined },
  { checkMs: 2_000, certificates: 6_000, skips: false, next: 'webhook.skipUnchangedCertificates' },
  { checkMs: 2_000, certificates: 6_000, skips: true, next: undefined },
  { checkMs: 2_000, certificates: 1, skips: false, next: 'controller.resources' },
  { checkMs: 2_000, certificates: 1, skips: true, next: 'controller.resources' },
])(
  'a check of $checkMs ms with $certificates certificates, option $skips: $next',
  ({ checkMs, certificates, skips, next }) => {
    const admission = { deadlineMs: 9_000, skipsUnchangedCertificates: skips };
    const expected =
      next === undefined ? [] : [{ severity: 'warning', next: expect.stringContaining(next) as string }];
    expect(ofAdmission({ admission, checkMs }, planWith(certificates))).toMatchObject(expected);
  },
);

test('a slow check is no problem without the webhook', () => {
  expect(ofAdmission({ checkMs: 7_000 }, planWith(9_000))).toEqual([]);
});
