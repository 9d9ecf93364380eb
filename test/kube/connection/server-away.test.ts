import { describe, expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { currentMinor, withOwnClusters } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { Installation, type Controller } from '../../support/installation.ts';

const SLOW = 240_000;

withOwnClusters((start) => {
  describe('a controller that starts while the API server is away', () => {
    test(
      'lives, says what it waits for, and serves when the server is there',
      { timeout: SLOW },
      async () => {
        const cluster = await start({ controllers: false });
        await using namespace = await cluster.access.namespace();
        const { kubectl } = await kubePrograms(currentMinor);
        const installation = await Installation.open(cluster.access, kubectl, namespace.name);
        await installation.install({}, 'all');
        const kubeconfig = await installation.controllerKubeconfig();
        const haproxy = await haproxyBinary('3.4');
        await cluster.apiServer.kill();

        const stopped = await waiting(installation, { haproxy, kubeconfig });
        process.kill(stopped.pid, 'SIGTERM');
        expect(await stopped.ended).toBe(0);

        const controller = await waiting(installation, { haproxy, kubeconfig });
        await cluster.startApiServer();
        await until(async () => (await controller.health('/readyz')).status === 200, {
          deadlineMs: 60_000,
          what: 'the controller serves',
        });
        const { checks } = JSON.parse((await controller.health('/readyz')).body) as { checks: object[] };
        expect(checks.filter((check) => 'plugin' in check && check.plugin === 'kube-connection')).toEqual([]);
        process.kill(controller.pid, 'SIGTERM');
        expect(await controller.ended).toBe(0);
      },
    );
  });
});

/** Starts a controller and waits until it has failed to reach the API server more than once. */
async function waiting(
  installation: Installation,
  options: { readonly haproxy: string; readonly kubeconfig: string },
): Promise<Controller> {
  const controller = await installation.startController([], { ...options, args: ['--log-level=debug'] });
  await controller.untilLogged(/^the controller waits until the API server lists/);
  await controller.untilLogged('answers probes');
  await controller.untilLogged('discovery failed and is tried again');
  const told = controller.log().filter(({ msg }) => msg.startsWith('the controller waits until'));
  expect(told, 'lines of what is tried all the while').toHaveLength(1);
  expect(await controller.health('/livez')).toMatchObject({ status: 200 });
  const { status, body } = await controller.health('/readyz');
  expect(status).toBe(503);
  expect(JSON.parse(body)).toMatchObject({
    phase: 'waiting',
    checks: [
      { plugin: 'kube-connection', name: 'api server', problem: expect.stringMatching(/GET \/apis?:/) },
    ],
  });
  return controller;
}
