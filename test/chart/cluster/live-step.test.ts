import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { memoryLog } from '@haptic/core/testing';
import { getObject } from '@haptic/kube';
import { expect, test } from 'vitest';
import { readInstallation, type Workload } from '../../../lib/upgrade/src/preflight/installation.ts';
import { reviewLiveChange, type LiveChangeOptions } from '../../../lib/upgrade/src/preflight/live-change.ts';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { currentMinor, forEachCluster } from '../../cluster/index.ts';
import { tempDir } from '../../haproxy/temp-dir.ts';
import { promise } from '../../impact/promise-site.ts';
import { sharedDefinitions } from '../../kube/definitions.ts';
import { Installation } from '../../support/installation.ts';
import { kubeObject } from '../../support/objects.ts';
import { chart, helm } from '../helm.ts';

forEachCluster(
  (cluster, programs) => {
    test('the step "live" has rights only in namespaces that exist, renders only with a reason, and leaves time', async () => {
      await using own = await cluster().namespace();
      await using watched = await cluster().namespace();
      const { api, adminKubeconfig } = cluster();
      await sharedDefinitions(api);
      const kubeconfig = join(await tempDir(), 'kubeconfig');
      await writeFile(kubeconfig, adminKubeconfig);
      const namespace = own.name;
      const release = [namespace, `--namespace=${namespace}`];
      const values = { watchNamespaces: [watched.name], ingressClass: { name: namespace } };
      await helm(['install', ...release, chart, '--no-hooks'], { values, kubeconfig });
      await using _installed = {
        [Symbol.asyncDispose]: async () => void (await helm(['uninstall', ...release], { kubeconfig })),
      };

      const watchNamespaces = [watched.name, 'not-yet'];
      const extraManifests = watchNamespaces.map((name) => kubeObject('v1', 'Namespace', name));
      const flags = ['--dry-run=server', '--take-ownership', '--output=json'];
      const upgrade = await helm(['upgrade', ...release, chart, ...flags], {
        values: { ...values, watchNamespaces, extraManifests },
        kubeconfig,
      });
      const { hooks } = JSON.parse(upgrade) as { hooks: readonly { manifest: string }[] };
      const manifests = hooks.map(({ manifest }) => manifest).join('\n');
      expect(manifests).toContain(`namespace: ${watched.name}\n`);
      expect(manifests).not.toContain('namespace: not-yet');

      const kube = await Installation.open(cluster(), programs.kubectl, namespace);
      const { items } = JSON.parse(await kube.kubectlRun(['get', 'deployments', '--output=json'])) as {
        items: readonly Workload[];
      };
      const installation = await readInstallation(
        items.find(({ metadata }) => metadata.name.endsWith('-controller'))!,
        (resource, name) => getObject(api, { resource, namespace, name }),
      );
      const summaryOf = async (more: Partial<LiveChangeOptions> = {}): Promise<string> => {
        const { summary } = await reviewLiveChange(installation, {
          api,
          connection: { kubeconfig, namespace },
          haproxy: await haproxyBinary('3.4'),
          cluster: { resources: [], isAssumed: () => false },
          skipValidators: [],
          log: memoryLog(),
          signal: new AbortController().signal,
          remainingMs: Infinity,
          ...more,
        });
        return summary;
      };
      expect(await summaryOf()).toMatch(/^not compared .*no promises/);
      const endless = (signal: AbortSignal) => sleep(600_000, undefined, { signal });
      expect(await summaryOf({ remainingMs: 3_000, traffic: endless })).toMatch(/longer than 1 s$/);
      const sampled = () => Promise.resolve(() => Promise.resolve([]));
      expect(await summaryOf({ traffic: sampled })).toMatch(/^compared/);
      const tenant = await Installation.open(cluster(), programs.kubectl, watched.name);
      await tenant.apply(promise(`${watched.name}/shop`, { 'http://shop.test/': { service: 'web' } }));
      expect(await summaryOf()).toMatch(/^compared/);
    });
  },
  [currentMinor],
);
