import type { KubeObject } from '@haptic/core/contract';
import { getObject, type KubeApi } from '@haptic/kube';
import { describe, expect, test } from 'vitest';
import { currentMinor, withOwnClusters } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { secrets, storedDocuments } from '../state/stored.ts';
import { Disturbed } from './disturbed.ts';

const SLOW = 240_000;
const patience = { deadlineMs: 60_000 };
/** After this time no late request of a previous leader is expected. */
const LATE_MS = 120_000;

const COLLECTIONS = [
  'api/v1/namespaces/NAMESPACE/configmaps',
  'api/v1/namespaces/NAMESPACE/secrets',
  'api/v1/namespaces/NAMESPACE/services',
  'apis/networking.k8s.io/v1/namespaces/NAMESPACE/ingresses',
  'apis/haproxy-haptic.org/v1alpha1/namespaces/NAMESPACE/haproxycfgs',
  'apis/haproxy-haptic.org/v1alpha1/namespaces/NAMESPACE/haproxytemplateconfigs',
];

/** All writes except Events, which are never overwritten, by the end of method and path. */
const WRITES: Readonly<Record<string, (round: number) => string>> = {
  'the state': () => 'PATCH /secrets/haptic-state',
  'a declared resource that changes': () => 'PATCH /configmaps/kept',
  'a declared resource that is new': (round) => `PATCH /configmaps/only-${round}`,
  'the end of a declared resource': (round) => `DELETE /configmaps/only-${round - 1}`,
  'the HAProxyCfg': () => 'PATCH /haproxycfgs/haptic',
  'the status of the HAProxyCfg': () => 'PATCH /haproxycfgs/haptic/status',
  'addresses of an Ingress': (round) => `PATCH /ingresses/site-${round}/status`,
  'conditions of an object': () => 'PATCH /services/owner/status',
  'the status of the config': () => 'PATCH /haproxytemplateconfigs/haptic/status',
};

withOwnClusters((start) => {
  describe('late requests of a former leader', () => {
    test('change nothing that its successor wrote', { timeout: SLOW }, async () => {
      const harness = await Disturbed.open(await start({ controllers: false }));
      const { api } = harness.cluster.access;
      await harness.prepare();
      harness.tell();
      await harness.untilAsTold();
      for (const [what, request] of Object.entries(WRITES)) {
        await harness.prepare();
        const { proxy } = harness.way;
        const late = `only-${harness.round}`;
        await holdAt(harness, request(harness.round), what);
        await harness.prepare();
        await harness.succeed();
        harness.tell();
        await harness.untilAsTold();
        const before = await versionsOf(api, harness.namespace);
        await proxy.deliverRequests();
        const after = await versionsOf(api, harness.namespace);
        // Several writers run side by side, so the request that creates the resource may be late in every round.
        const isCreated = after.delete(late);
        if (what === 'a declared resource that is new') expect(isCreated).toBe(true);
        expect(after, what).toEqual(before);
        if (isCreated) await untilDeletedAgain(harness, late);
      }
    });
  });
}, currentMinor);

/** Reports the next round, and delays everything from this request on. */
async function holdAt(harness: Disturbed, request: string, what: string): Promise<void> {
  const { proxy, sent } = harness.way;
  const [method = '', path = ''] = request.split(' ');
  sent.onWrite = {
    begun: (words) => {
      if (words.startsWith(method) && words.endsWith(path)) proxy.holdRequests();
    },
  };
  harness.tell();
  await until(() => proxy.heldRequests > 0, { ...patience, what: `${what} is on its way` });
  sent.onWrite = {};
}

/** Waits until the leader deletes an object again that a late request created. */
async function untilDeletedAgain({ way, cluster, namespace }: Disturbed, name: string): Promise<void> {
  const resource = { apiVersion: 'v1', resource: 'configmaps', kind: 'ConfigMap', namespaced: true };
  const { api } = cluster.access;
  way.publishing.clock.skip(LATE_MS);
  await until(async () => (await getObject(api, { resource, namespace, name })) === undefined, {
    ...patience,
    what: `${name} is deleted`,
  });
  const state = { resource: secrets, namespace, name: 'haptic-state' };
  await until(async () => !JSON.stringify(storedDocuments(await getObject(api, state))).includes(name), {
    ...patience,
    what: `${name} is forgotten`,
  });
}

/** Of each object by kind and name. */
async function versionsOf(api: KubeApi, namespace: string): Promise<Map<string, string>> {
  const versions = new Map<string, string>();
  for (const collection of COLLECTIONS) {
    const { items } = (await api.json({ path: `/${collection.replace('NAMESPACE', namespace)}` })) as {
      readonly items: readonly KubeObject[];
    };
    for (const { metadata } of items)
      versions.set(keyOf(collection, metadata.name), metadata.resourceVersion!);
  }
  return versions;
}

function keyOf(collection: string, name: string): string {
  return collection.endsWith('/configmaps') ? name : `${collection} ${name}`;
}
