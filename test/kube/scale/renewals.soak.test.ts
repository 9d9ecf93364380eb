import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';
import { createObject, replaceObject } from '@haptic/kube';
import { expect, test } from 'vitest';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { currentMinor, withOwnClusters } from '../../cluster/index.ts';
import { freePort } from '../../haproxy/free-port.ts';
import { runtimeCommand } from '../../haproxy/runtime-command.ts';
import { until } from '../../haproxy/until.ts';
import { forEachVersion } from '../../haproxy/versions.ts';
import { installedCommand } from '../../program/index.ts';
import { handshake } from '../../routing/tls-client.ts';
import { tlsSecret } from '../../routing/tls-secrets.ts';
import { issue } from '../../routing/tls-site.ts';
import { configObject, libraryObjects } from '../../support/config-objects.ts';
import { ingress, ingressClass, service } from '../../support/objects.ts';
import { Installation } from '../../support/installation.ts';
import { percentile, tell, timeUntil } from './measure.ts';
import { manyAtOnce, resources, siteHost, siteName } from './objects.ts';
import { expectNotFarAbove } from './steps.ts';

const SITES = 3_000;
/** For handshakes with one pod. */
const OWN_BIND =
  '{% if length(settings.ssl.listeners) > 0 %}\nbind unix@{{ (haproxy.paths.workerSocket + ".tls") | raw }} name i80-pod {% include "ssl-bind-options" %}\n{% endif %}\n';
/** A context for each handshake would take the client longer than the handshake. */
const secureContext = createSecureContext();
const WAIT = { deadlineMs: 60_000 };

async function secretOf(namespace: string, index: number, commonName: string) {
  const pair = await issue(commonName, [siteHost(index)]);
  return { index, object: tlsSecret(namespace, siteName(index), pair) };
}

async function createHosts(cluster: Installation['cluster']): Promise<string> {
  const { name: namespace } = await cluster.namespace();
  await manyAtOnce(SITES, async (index) => {
    const name = siteName(index);
    const object = ingress(name, {
      host: siteHost(index),
      service: 'app',
      spec: { tls: [{ secretName: name }] },
    });
    const secret = (await secretOf(namespace, index, 'first')).object;
    await createObject(cluster.api, resources.secrets, { ...secret, metadata: { namespace, name } });
    await createObject(cluster.api, resources.ingresses, { ...object, metadata: { namespace, name } });
  });
  return namespace;
}

/** Starts a controller and two pods, which share their port. */
async function serve(installation: Installation, haproxy: string) {
  const { namespace } = installation;
  const port = await freePort();
  // An agent refuses a port that the other pod holds, but does not try ranges.
  const listeners = { i80: { bind: `127.0.0.1:${installation.port}-${installation.port}` } };
  const ssl = { listeners: { 'i80-tls': { bind: `127.0.0.1:${port}-${port}` } } };
  const libraries = libraryObjects(namespace, 'all', ['base', 'ingress', 'ssl']);
  await installation.install();
  await installation.apply(
    ingressClass,
    service('app'),
    ...libraries,
    configObject(namespace, libraries, {
      settings: { listeners, ssl },
      templateSnippets: { 'frontend-bind-pod': { template: OWN_BIND } },
    }),
  );
  const pods = await Promise.all(
    ['a', 'b'].map((name) =>
      installation.startPod(name, haproxy, { ofSeveral: true, haptic: installedCommand }),
    ),
  );
  const controller = await installation.startController(pods, { haproxy, haptic: installedCommand });
  const askAll = (command: string): Promise<string[]> =>
    Promise.all(
      pods.map(({ socketPath }) => runtimeCommand(join(dirname(socketPath), 'worker.sock'), command)),
    );
  await until(async () => (await askAll('show ssl crt-list')).every((text) => text.includes('https')), WAIT);
  return { installation, pods, controller, askAll };
}

type Serving = Awaited<ReturnType<typeof serve>>;

/** Milliseconds from the last answer of the API server until both pods serve the certificate that was written last. */
async function renew(
  { installation, pods, controller }: Serving,
  first: number,
  count: number,
): Promise<number> {
  const { namespace, cluster } = installation;
  const renewed = await Promise.all(
    Array.from({ length: count }, (_, at) => secretOf(namespace, first + at, 'renewed')),
  );
  await untilChecked(controller);
  const write = (at: number): Promise<unknown> => {
    const key = { resource: resources.secrets, namespace, name: siteName(first + at) };
    return replaceObject(cluster.api, key, renewed[at]!.object);
  };
  const isServed = async (index: number): Promise<boolean> => {
    const paths = pods.map(({ socketPath }) => join(dirname(socketPath), 'worker.sock.tls'));
    const seen = await Promise.all(
      paths.map((path) => handshake(0, siteHost(index), { path, secureContext })),
    );
    return seen.every(({ certificate }) => certificate === 'renewed');
  };
  await manyAtOnce(count - 1, write);
  await write(count - 1);
  const since = performance.now();
  // Handshakes without a pause would take one of the cores.
  const ms = await timeUntil(() => sleep(3).then(() => isServed(first + count - 1)), {
    since,
    deadlineMs: 15_000,
  });
  for (const { index } of renewed) expect(await isServed(index)).toBe(true);
  return ms;
}

withOwnClusters((start) => {
  forEachVersion(({ binary, minor }) => {
    test(`renewals among ${SITES} certificates reach all pods without a reload`, async () => {
      const [{ access }, { kubectl }] = await Promise.all([
        start({ controllers: false }),
        kubePrograms(currentMinor),
      ]);
      const serving = await serve(
        await Installation.open(access, kubectl, await createHosts(access)),
        binary,
      );
      const workers = async (): Promise<unknown> =>
        (await serving.askAll('show info')).map((text) => /^Pid: \d+/m.exec(text)![0]);
      const before = await workers();
      for (const [count, rounds] of [
        [1, 11],
        [100, 3],
      ] as const) {
        const times: number[] = [];
        for (let round = 1; round <= rounds; round++) times.push(await renew(serving, round * count, count));
        tell(`HAProxy ${minor}, ${count} renewed, ms`, {
          min: Math.min(...times),
          p50: percentile(times, 0.5),
          max: Math.max(...times),
        });
        // For 100 certificates this guards the measured time: on two cores, the two HAProxies alone need about 50 ms.
        expectNotFarAbove(`${count} renewed`, percentile(times, 0.5), count === 1 ? 50 : 200);
      }
      expect(await workers()).toEqual(before);
    });
  });
});

/** Waits until HAProxy has checked the former renewal, so that each one is measured by itself. */
async function untilChecked(controller: Serving['controller']): Promise<void> {
  const last = (message: string) => controller.log().findLast(({ msg }) => msg === message);
  await until(() => {
    const render = last('reconciled');
    return (
      render?.['verdict'] !== 'pending' || render['planId'] === last('HAProxy accepted a plan')?.['planId']
    );
  }, WAIT);
  await sleep(300);
}
