import { getObject } from '@haptic/kube';
import { describe, expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { currentMinor, withOwnClusters } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { ingress, ingressClass, service } from '../../support/objects.ts';
import { Installation } from '../../support/installation.ts';
import { configKey } from './publishing.ts';
import { haproxyCfgs, ingresses } from '../kinds.ts';
import { Witness } from './witness.ts';

const SLOW = 240_000;
const patience = { deadlineMs: 90_000 };
const ours = { ip: '192.0.2.44' };

// In a shared cluster, controllers of other tests would handle these Ingresses.
withOwnClusters((start) => {
  describe('a roll of controllers', () => {
    test('keeps and continues the published state', { timeout: SLOW }, async () => {
      const { access } = await start();
      const { api } = access;
      const { name } = await access.namespace();
      const { kubectl } = await kubePrograms(currentMinor);
      const haproxy = await haproxyBinary('3.4');
      const installation = await Installation.open(access, kubectl, name);
      await installation.install({}, 'all');
      const own = (app: string) => ingress(app, { host: `${app}.test`, service: 'app' });
      await installation.apply(ingressClass, service('app'), own('one'));
      const plugins = [{ use: '@haptic/publish', options: { addresses: [ours] } }];
      const pod = await installation.startPod('haproxy-0', haproxy);
      const first = await installation.startController([pod], { haproxy, plugins });

      const addressesIn = (live: object | undefined): unknown =>
        (live as { status?: { loadBalancer?: { ingress?: unknown } } })?.status?.loadBalancer?.ingress;
      const addressesOf = async (app: string): Promise<unknown> =>
        addressesIn(await getObject(api, { resource: ingresses, namespace: name, name: app }));
      const untilHasAddress = (app: string): Promise<unknown> =>
        until(
          async () => {
            expect(await addressesOf(app)).toEqual([ours]);
            return true;
          },
          { ...patience, what: `${app} has an address` },
        ).catch((error: Error) => {
          throw new Error(`${error.message}\n${first.stdout()}`, { cause: error });
        });
      const cfg = async () =>
        (await getObject(api, { resource: haproxyCfgs, namespace: name, name: 'haptic' })) as unknown as
          { spec: { planId: string }; status?: { conditions: { status: string }[] } } | undefined;
      await untilHasAddress('one');
      await until(async () => (await cfg())?.status?.conditions[0]?.status === 'True', patience);
      const before = await cfg();
      expect(await getObject(api, configKey(name))).toMatchObject({
        metadata: { generation: 1 },
        status: {
          observedGeneration: 1,
          conditions: [{ type: 'Validated', status: 'True', reason: 'ValidationSucceeded' }],
        },
      });

      const second = await installation.startController([pod], { haproxy, plugins });
      await second.untilLogged('accepted a configuration');
      const witness = Witness.of(api, `/apis/networking.k8s.io/v1/namespaces/${name}/ingresses`);
      const seen = (app: string): readonly unknown[] => witness.versionsOf(app).map(addressesIn);
      await until(() => seen('one').length > 0, { ...patience, what: 'every version is seen' });
      process.kill(first.pid, 'SIGTERM');
      expect(await first.ended).toBe(0);
      await installation.apply(own('two'));
      await untilHasAddress('two');
      await until(async () => {
        const now = await cfg();
        return now?.spec.planId !== before?.spec.planId && now?.status?.conditions[0]?.status === 'True';
      }, patience);
      // Versions are seen in their order.
      await until(() => JSON.stringify(seen('two').at(-1)) === JSON.stringify([ours]), patience);
      expect(seen('one').filter((addresses) => JSON.stringify(addresses) !== JSON.stringify([ours]))).toEqual(
        [],
      );
      const errors = [first, second].flatMap((one) => one.log().filter(({ level }) => level === 'error'));
      expect(errors).toEqual([]);
      process.kill(second.pid, 'SIGTERM');
      expect(await second.ended).toBe(0);
      expect(await addressesOf('one')).toEqual([ours]);
    });
  });
});
