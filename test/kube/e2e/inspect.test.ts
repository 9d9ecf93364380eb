import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { kubeMinors } from '../../../tools/kube/index.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { haptic } from '../../e2e/haptic-process.ts';
import { until } from '../../haproxy/until.ts';
import { fileWith } from '../../install/inspection.ts';
import { configObjects } from '../../support/config-objects.ts';
import { Installation } from '../../support/installation.ts';

/** Without nodes it stays pending. */
function controllerPod(name: string): object {
  const labels = { 'app.kubernetes.io/name': 'haptic', 'app.kubernetes.io/component': 'controller' };
  const containers = [
    { name: 'controller', image: 'haptic:1-haproxy3.2', args: ['run', `--config-name=${name}`] },
  ];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels }, spec: { containers } };
}

forEachCluster((cluster, programs) => {
  test('doctor and the diff of a configuration work while no controller runs', async () => {
    await using namespace = await cluster().namespace();
    const installation = await Installation.open(cluster(), programs.kubectl, namespace.name);
    const run = (...args: string[]) =>
      haptic([...args, '-n', namespace.name, `--kubeconfig=${installation.kubeconfig}`]);
    expect((await run('doctor')).stderr).toContain('no controller of HAPTIC in the namespace');
    await until(() => installation.apply(controllerPod('haptic'), controllerPod('other')));
    await installation.install();
    expect((await run('doctor')).stderr).toContain('--config-name other');
    expect((await run('doctor', '--config-name=other')).stdout).toMatch(/ControllerDown.*\n +it is Pending/);

    const next = configObjects(namespace.name, { listeners: { i80: { bind: '127.0.0.1:81' } } });
    const file = await fileWith(next.map((object) => JSON.stringify(object)).join('\n---\n'));
    const diff = await run('diff', '--config-name=haptic', `--new-config=${dirname(file)}`);
    expect(diff).toMatchObject({ exitCode: 1, stderr: '' });
    expect(diff.stdout).toMatch(/HAProxy 3\.2: reload, because .*addresses of the listeners change/);
  });
}, kubeMinors.slice(-1));
