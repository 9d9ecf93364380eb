import { expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { CONTROLLER, MountedSecret, tlsContents } from '../../agent/tls-secret.ts';
import { CertificateAuthority } from '../../cluster/certificates.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { freePort } from '../../haproxy/free-port.ts';
import { until } from '../../haproxy/until.ts';
import { controllerRules } from '../rbac/controller-rules.ts';
import { LIBRARIES } from '../../support/config-objects.ts';
import { Installation, type Controller } from '../../support/installation.ts';

const SLOW = 180_000;
const authority = await CertificateAuthority.create('agents');

/** Waits until the pod check of `/readyz` has this problem, or none if undefined. */
async function untilSaid(controller: Controller, wanted: string | undefined): Promise<void> {
  await until(
    async () => {
      const { body } = await controller.health('/readyz');
      const { checks } = JSON.parse(body) as { checks: { plugin: string; problem: string }[] };
      const said = checks.find(({ plugin }) => plugin === 'pod-discovery')?.problem;
      if (wanted === undefined ? said !== undefined : said?.includes(wanted) !== true)
        throw new Error(`it says ${body}`);
      return true;
    },
    { deadlineMs: 60_000, what: `the pods: ${wanted}` },
  );
}

forEachCluster(
  (cluster, programs) => {
    test('/readyz says why there is no pod to deploy to', { timeout: SLOW }, async () => {
      await using namespace = await cluster().namespace();
      const installation = await Installation.open(cluster(), programs.kubectl, namespace.name);
      await installation.install();
      const labels = { app: 'haproxy' };
      const spec = { podSelector: { matchLabels: labels }, agent: { port: await freePort() } };
      await installation.kubectlRun([
        'patch',
        'htplcfg',
        'haptic',
        '--type=merge',
        '-p',
        JSON.stringify({ spec }),
      ]);
      const haproxy = await haproxyBinary('3.4');
      const { files: tls } = await MountedSecret.create(await tlsContents(authority, CONTROLLER));
      const deployAgent = { mode: 'discover', tls };

      const rules = controllerRules(LIBRARIES);
      const blind = rules.namespace.filter(({ resources }) => !resources.includes('pods'));
      const kubeconfig = await installation.controllerKubeconfig({ ...rules, namespace: blind });
      const refused = await installation.startController([], { haproxy, kubeconfig, deployAgent });
      await refused.untilLogged('answers probes');
      await untilSaid(refused, 'cannot list resource "pods"');
      process.kill(refused.pid, 'SIGTERM');
      await refused.ended;

      const controller = await installation.startController([], { haproxy, deployAgent });
      await controller.untilLogged('answers probes');
      await untilSaid(controller, 'no pod with app=haproxy has an address');
      await installation.apply({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: 'haproxy-0', labels },
        spec: { automountServiceAccountToken: false, containers: [{ name: 'haproxy', image: 'none' }] },
      });
      const status = JSON.stringify({ status: { phase: 'Running', podIP: '127.0.0.1' } });
      const flags = ['--subresource=status', '--type=merge', '-p', status];
      await installation.kubectlRun(['patch', 'pod', 'haproxy-0', ...flags]);
      await untilSaid(controller, undefined);
      expect((await controller.health('/livez')).status).toBe(200);
    });
  },
  ['1.37'],
);
