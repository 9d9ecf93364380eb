import { expect, test } from 'vitest';
import {
  configOccurrence,
  quarantinedOccurrence,
  plannedOccurrence,
  releasedOccurrence,
} from './occurrences.ts';

const object = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', namespace: 'shop', name: 'web' };
const held = { watch: 'ingresses', object, revision: 'r', reason: 'unknown keyword "x"', since: 0 };

test('the Event of a quarantined object begins with what is served instead', () => {
  expect(quarantinedOccurrence({ ...held, instead: 'unavailable' })).toEqual({
    regarding: object,
    type: 'Warning',
    reason: 'Quarantined',
    action: 'Validate',
    note: 'refused, its routes answer 503: unknown keyword "x"',
  });
  expect(quarantinedOccurrence({ ...held, instead: 'accepted', lostAtRestart: true }).note).toBe(
    'refused, its last accepted revision is served; after a restart its routes would answer 503: unknown keyword "x"',
  );
});

test('an accepted object gets an Event, a deleted one does not', () => {
  expect(releasedOccurrence({ ...held, instead: 'nothing', because: 'mended' })).toMatchObject({
    type: 'Normal',
    reason: 'Accepted',
  });
  expect(releasedOccurrence({ ...held, instead: 'nothing', because: 'deleted' })).toBeUndefined();
});

test('secrets are redacted', () => {
  const secret = 'password=hunter2';
  const notes = [
    quarantinedOccurrence({ ...held, reason: secret, instead: 'nothing' }).note,
    plannedOccurrence({ object, reason: 'Ignored', message: secret }).note,
  ];
  expect(notes.join()).not.toContain('hunter2');
});

test('the Event of a config names its generation', () => {
  const version = { namespace: 'haptic', name: 'main', uid: 'u', generation: 7 };
  expect(configOccurrence({ version, reason: 'LoadGateFailed', errors: ['a', 'b'] })).toMatchObject({
    regarding: { kind: 'HAProxyTemplateConfig', namespace: 'haptic', name: 'main', uid: 'u' },
    type: 'Warning',
    reason: 'LoadGateFailed',
    note: 'generation 7 does not serve: a\nb',
  });
});
