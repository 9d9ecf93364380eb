import { declaredRules } from '@haptic/publish';
import { expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { controllerRules } from '../rbac/controller-rules.ts';
import { ingressClass } from '../../support/objects.ts';
import { configObjects } from '../../support/config-objects.ts';
import { Installation } from '../../support/installation.ts';

const SLOW = 240_000;
const patience = { deadlineMs: 30_000 };
/** The garbage collector discovers new kinds twice a minute. */
const collected = { deadlineMs: 120_000 };
const template = 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: declared }\ndata: { a: b }\n';

forEachCluster(
  (cluster, programs) => {
    test('objects of a deleted config are created again with a new config', { timeout: SLOW }, async () => {
      await using namespace = await cluster().namespace();
      const haproxy = await haproxyBinary('3.4');
      const installation = await Installation.open(cluster(), programs.kubectl, namespace.name);
      const listeners = { i80: { bind: `127.0.0.1:${installation.port}` } };
      const objects = configObjects(namespace.name, { listeners });
      const config = objects.at(-1)!;
      const declaring = { ...config, spec: { ...config.spec, k8sResources: { own: { template } } } };
      await installation.install();
      await installation.apply(declaring, ingressClass);
      const pod = await installation.startPod('haproxy-0', haproxy);
      const rules = controllerRules();
      const kubeconfig = await installation.controllerKubeconfig({
        ...rules,
        namespace: [...rules.namespace, ...declaredRules('', 'configmaps')],
      });
      const controller = await installation.startController([pod], { haproxy, kubeconfig });
      const owned = async (): Promise<string> =>
        installation.kubectlRun([
          'get',
          'configmap/declared',
          'haproxycfg/haptic',
          '--output=name',
          '--ignore-not-found',
        ]);
      const both = 'configmap/declared\nhaproxycfg.haproxy-haptic.org/haptic';
      await until(async () => (await owned()) === both, { ...patience, what: 'both are there' });
      await installation.kubectlRun(['delete', 'htplcfg', 'haptic']);
      await controller.untilLogged('a configuration was rejected');
      await until(async () => (await owned()) === '', {
        ...collected,
        what: 'the garbage collector has taken them',
      });
      await installation.apply(declaring);
      await controller.untilLogged('the configuration is the serving one again');
      await until(async () => (await owned()) === both, { ...patience, what: 'both are there again' });
      const errors = controller.log().filter(({ level }) => level === 'error');
      expect(errors.map(({ msg }) => msg)).toEqual(['a configuration was rejected']);
    });
  },
  ['1.37'],
);
