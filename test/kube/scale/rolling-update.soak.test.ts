import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { objectPath } from '@haptic/kube';
import { expect, test } from 'vitest';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { currentMinor, withOwnClusters } from '../../cluster/index.ts';
import { runtimeCommand } from '../../haproxy/runtime-command.ts';
import { traffic } from '../../haproxy/traffic.ts';
import { forEachVersion } from '../../haproxy/versions.ts';
import { ingress, ingressClass, service, slice } from '../../support/objects.ts';
import { Installation } from '../../support/installation.ts';
import { applicationPods } from './application-pods.ts';
import { tell } from './measure.ts';
import { resources } from './objects.ts';

const PODS = 10;
const PORT = 8080;
/** How long a pod still answers after it is marked as terminating. */
const PRE_STOP_MS = 200;

async function setEndpoints(
  installation: Installation,
  addresses: readonly string[],
  ending?: string,
): Promise<void> {
  const endpoints = addresses.map((address) => ({
    addresses: [address],
    conditions: { ready: address !== ending, serving: true, terminating: address === ending },
  }));
  await installation.cluster.api.json({
    method: 'PATCH',
    path: objectPath(resources.slices, installation.namespace, 'app-1'),
    contentType: 'application/merge-patch+json',
    body: { endpoints },
  });
}

withOwnClusters((startCluster) => {
  forEachVersion(({ binary, minor }) => {
    test(`a rolling update of ${PODS} pods at 1,000 requests a second loses none and keeps the worker`, async () => {
      const { access } = await startCluster({ controllers: false });
      const { kubectl } = await kubePrograms(currentMinor);
      const installation = await Installation.open(access, kubectl, (await access.namespace()).name);
      const { addresses, start, stop } = await applicationPods(2 * PODS);
      const old = addresses.slice(0, PODS);
      for (const address of old) await start(address, PORT);
      await installation.install();
      await installation.apply(
        ingressClass,
        service('app'),
        slice('app', old, PORT),
        ingress('app', { host: 'app.test' }),
      );
      const pod = await installation.startPod('haproxy-0', binary);
      await installation.untilAnswers(
        pod,
        'app.test',
        old[0]!,
        await installation.startController([pod], { haproxy: binary }),
      );
      const socket = join(dirname(pod.socketPath), 'worker.sock');
      const worker = async () => /^Pid: \d+/m.exec(await runtimeCommand(socket, 'show info'))![0];
      const before = await worker();

      const since = performance.now();
      // HAProxy does not repeat a POST that a server has received.
      const requests = traffic({ port: pod.port, host: 'app.test', clients: 10, keepAlive: true, body: 'x' });
      for (const [index, address] of old.entries()) {
        const both = addresses.slice(index, index + PODS + 1);
        await start(both.at(-1)!, PORT);
        await setEndpoints(installation, both);
        await setEndpoints(installation, both, address);
        await sleep(PRE_STOP_MS);
        await stop(address, PORT);
        await sleep(PRE_STOP_MS);
        await setEndpoints(installation, both.slice(1));
      }
      const report = await requests.stop();
      const perSecond = (1_000 * report.requests) / (performance.now() - since);

      tell(`HAProxy ${minor}`, { requests: report.requests, perSecond, failed: report.failed });
      expect(report.failures).toEqual([]);
      expect(perSecond).toBeGreaterThan(1_000);
      expect(await worker()).toBe(before);
    });
  });
});
