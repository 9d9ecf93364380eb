import { expect, it } from 'vitest';
import type { MergedConfig } from '@haptic/core/contract';
import { ChangeLog, LIMITS, type LoggedChange, withoutFollowers } from './change-log.ts';

const ofBytes = (bytes: number): LoggedChange['objects'] => {
  const before = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'a' }, text: 'x'.repeat(bytes) };
  return [{ watch: 'services', kind: 'Service', namespace: '', name: 'a', before, isDeleted: false }];
};

it.each([
  { limit: 'changes', change: { objects: ofBytes(0) }, added: LIMITS.changes + 5, kept: LIMITS.changes },
  { limit: 'bytes', change: { objects: ofBytes(LIMITS.bytes / 4) }, added: 6, kept: 3 },
  {
    limit: 'configs',
    change: { objects: [], former: { config: {} as MergedConfig, dropped: [] } },
    added: 6,
    kept: LIMITS.configs,
  },
])('drops the oldest changes at the limit of $limit, and begins after them', ({ change, added, kept }) => {
  const log = new ChangeLog(0);
  for (let at = 1; at <= added; at++) log.add({ at, hosts: new Set(), ...change });
  expect(log.changes).toHaveLength(kept);
  expect(log.since).toBe(added - kept);
});

it.each([
  ['Ingress updated, Secret deleted, ConfigMap created', 'Ingress'],
  ['Ingress updated, Secret updated', 'Ingress Secret'],
  ['Secret deleted', 'Secret'],
  ['Secret deleted, EndpointSlice updated, Ingress updated blog', 'Secret EndpointSlice Ingress'],
])('of %s, the history names %s', (changes, named) => {
  const objects = changes.split(', ').map((text) => {
    const [kind = '', verb, namespace = 'shop'] = text.split(' ');
    const before = verb === 'created' ? undefined : { apiVersion: 'v1', kind, metadata: { name: 'a' } };
    return { watch: kind, kind, namespace, name: 'a', before, isDeleted: verb === 'deleted' };
  });
  expect(withoutFollowers(objects).map(({ kind }) => kind)).toEqual(named.split(' '));
});
