import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { kubeMinors, type KubePrograms } from '../../../tools/kube/index.ts';
import { forEachCluster, minorsOfOwnLogic, type ClusterAccess } from '../../cluster/index.ts';
import { tempDir } from '../../haproxy/temp-dir.ts';
import { until } from '../../haproxy/until.ts';
import { sharedDefinitions } from '../../kube/definitions.ts';
import { chart, helm, profiles, renderText } from '../helm.ts';
import { hasAllVersions } from '../../support/soak.ts';
import { foreignDefinitions } from './foreign-definitions.ts';

/** Kinds of the chart. */
const KINDS = [
  'haproxytemplateconfigs,haproxytemplatelibraries,deployments,daemonsets,services,configmaps,serviceaccounts',
  'roles,rolebindings,clusterroles,clusterrolebindings,poddisruptionbudgets,horizontalpodautoscalers',
  'ingressclasses,validatingwebhookconfigurations',
].join(',');

function kubectlOf(cluster: () => ClusterAccess, programs: KubePrograms) {
  return async (args: readonly string[], input = ''): Promise<string> => {
    const dir = await tempDir();
    await writeFile(join(dir, 'kubeconfig'), cluster().adminKubeconfig);
    const flags = [`--kubeconfig=${dir}/kubeconfig`, `--cache-dir=${dir}/cache`];
    return (await execa(programs.kubectl, [...args, ...flags], { input, timeout: 120_000 })).stdout;
  };
}

forEachCluster((cluster, programs) => {
  const kubectl = kubectlOf(cluster, programs);

  test('a release is installed, changed and removed without a trace', async () => {
    await using namespace = await cluster().namespace({ 'pod-security.kubernetes.io/enforce': 'restricted' });
    const kubeconfig = join(await tempDir(), 'kubeconfig');
    await writeFile(kubeconfig, cluster().adminKubeconfig);
    const release = namespace.name;
    // A class belongs to the whole cluster, which other tests use, too.
    const args = [`--namespace=${namespace.name}`, `--set=ingressClass.name=${release}`, '--no-hooks'];
    await helm(['install', release, chart], { args, kubeconfig });
    const ofRelease = (kinds: string): Promise<string> => {
      const selector = `--selector=app.kubernetes.io/instance=${release}`;
      return kubectl(['get', kinds, selector, `--namespace=${namespace.name}`, '--output=name']);
    };
    const pods = async (): Promise<number> => (await ofRelease('pods')).split('\n').length;
    await until(async () => (await pods()) === 4, { what: 'Pod Security admits the pods' });
    await helm(['upgrade', release, chart], { args: [...args, '--set=haproxyVersion=3.2'], kubeconfig });
    expect(await ofRelease(KINDS)).toContain('haproxytemplateconfig');
    await helm(['uninstall', release, args[0]!], { kubeconfig });
    expect(await ofRelease(KINDS)).toBe('');
  });
}, minorsOfOwnLogic);

// The oldest release knows the fewest fields.
forEachCluster(
  (cluster, programs) => {
    const kubectl = kubectlOf(cluster, programs);

    describe('every object and every field is known to the API server', () => {
      beforeAll(async () => {
        await sharedDefinitions(cluster().api);
        const files = (await foreignDefinitions()).map((file) => `--filename=${file}`);
        await kubectl(['apply', '--server-side', ...files]);
        await kubectl(['wait', '--for=condition=Established', '--timeout=60s', ...files]);
      });

      test.each(profiles)('with the profile $name', async ({ name, file }) => {
        await using namespace = await cluster().namespace();
        const text = await renderText({ namespace: namespace.name, args: [`--values=${file}`] });
        // Libraries are large and alike in all profiles, and one profile has them all.
        const documents = text
          .split(/^(?=---\n)/m)
          .filter((document) => name === 'everything' || !/^kind: HAProxyTemplateLibrary$/m.test(document));
        await kubectl(
          ['apply', '--server-side', '--dry-run=server', '--validate=strict', '--filename=-'],
          documents.join(''),
        );
      });
    });
  },
  hasAllVersions ? kubeMinors : kubeMinors.slice(0, 1),
);
