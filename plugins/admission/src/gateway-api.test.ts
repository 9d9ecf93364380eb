import { expect, test } from 'vitest';
import { GATEWAY_GROUP, withOwnFaults } from './gateway-api.ts';
import type { ReviewRequest } from './review.ts';

test.each([
  [GATEWAY_GROUP, 'httproutes', 'UnsupportedValue', { allowed: false, code: 403, message: 'why' }],
  [GATEWAY_GROUP, 'tcproutes', 'BackendNotFound', { allowed: true, warnings: ['BackendNotFound: why'] }],
  ['haproxy-haptic.org', 'haproxyroutepolicies', 'Invalid', { allowed: false, code: 403, message: 'why' }],
  [
    'haproxy-haptic.org',
    'haproxyroutepolicies',
    'TargetNotFound',
    { allowed: true, warnings: ['TargetNotFound: why'] },
  ],
  ['example.test', 'widgets', 'Invalid', { allowed: true, warnings: [] }],
])('%s %s with the Event %s', (group, resource, reason, answer) => {
  const request = { resource: { group, version: 'v1', resource } } as ReviewRequest;
  expect(
    withOwnFaults(request, { allowed: true, findings: [], events: [{ reason, message: 'why' }] }, []),
  ).toEqual(answer);
});
