import { expect, test } from 'vitest';
import { render } from './helm.ts';
import { podSpec } from './manifests.ts';

test('with topology hints, HAProxy learns the zone of its pod', async () => {
  const own = { name: 'TZ', value: 'UTC' };
  const objects = await render({
    values: { config: { settings: { topologyHints: true } }, haproxy: { env: [own] } },
  });
  const valueFrom = { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } };
  expect(podSpec(objects.one('Deployment', 'haptic-haproxy'))).toHaveProperty('containers.0.env', [
    { name: 'HAPTIC_ZONE', valueFrom },
    expect.objectContaining({ name: 'HAPTIC_CPU_REQUEST' }),
    own,
  ]);
});
