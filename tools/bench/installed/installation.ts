import { setTimeout as pause } from 'node:timers/promises';
import { collectionPath, createObject } from '@haptic/kube';
import { startNodeCluster } from '../../../test/cluster/nodes/start.ts';
import { onCleanup } from '../../../test/haproxy/cleanup.ts';
import { until } from '../../../test/haproxy/until.ts';
import { get } from '../../../test/install/answer.ts';
import { openNodeCluster, type NodeCluster } from '../../../test/install/node-cluster.ts';
import { Release } from '../../../test/install/release.ts';
import { ingress as webIngress, webApplication } from '../../../test/install/web.ts';
import { ingress, service, slice } from '../../../test/support/objects.ts';
import { createSites, manyAtOnce, resources } from '../../../test/kube/scale/objects.ts';
import { testImage } from '../../image/index.ts';
import { untilAtRest } from './rest.ts';

const NAMESPACE = 'sites';
const PORT = 8080;
const SERVED_WITHIN_MS = 120_000;

/** Runs in the container of HAProxy, which has no shell. Prints the milliseconds of each check. */
const BARE_CHECKS = `
import { execFileSync } from 'node:child_process';
for (let left = Number(process.argv[1]); left > 0; left--) {
  const start = performance.now();
  execFileSync('haproxy', ['-c', '-dr', '-C', '/var/lib/haptic/current', '-f', 'haproxy.cfg']);
  console.log(performance.now() - start);
}
`;

export interface Size {
  readonly sites: number;
  readonly certificates: boolean;
}

/** The chart on a node of its own, with sites that all lead to one pod. It ends with `cleanUp`. */
export class Installation {
  readonly #cluster: NodeCluster;
  readonly #release: Release;
  readonly #size: Size;
  #origin = '';
  #address = '';
  #named = 0;

  private constructor(cluster: NodeCluster, size: Size) {
    this.#cluster = cluster;
    this.#release = new Release(cluster, NAMESPACE);
    this.#size = size;
  }

  static async open(size: Size, log: (line: string) => void): Promise<Installation> {
    const started = await startNodeCluster({ log, images: [await testImage({ log })] });
    onCleanup(() => started[Symbol.asyncDispose]());
    const runtimes = (started.nodes?.nodes ?? []).map(({ runtime }) => runtime.address);
    const cluster = await openNodeCluster({ address: started.address, bin: runtimes[0]!.bin, runtimes });
    onCleanup(() => cluster.access.close());
    const installation = new Installation(cluster, size);
    log(`creating ${size.sites} sites`);
    await installation.#populate();
    log('installing the chart');
    await installation.helm('install');
    return installation;
  }

  /** Resolves when the new pods serve and have come to rest. */
  async helm(command: 'install' | 'upgrade', values?: object): Promise<void> {
    const release = this.#release;
    await release.helm(command, values);
    await release.rolledOut('deployment/haptic-haproxy');
    await release.rolledOut('deployment/haptic-controller');
    await release.stoppedPodsGone();
    this.#address = await release.address();
    await this.served('hello');
    await untilAtRest();
  }

  /** Creates Services that no Ingress uses yet, and returns their names. */
  async newServices(count: number): Promise<readonly string[]> {
    const names = Array.from({ length: count }, () => `new-${this.#named++}`);
    await manyAtOnce(count, async (index) => {
      await this.#create('services', service(names[index]!, { spec: { clusterIP: 'None' } }));
      await this.#create('slices', slice(names[index]!, [this.#origin], PORT));
    });
    return names;
  }

  /** Creates the Ingress for a Service. @throws Error if it is denied */
  async write(name: string, annotations: object = {}): Promise<void> {
    await this.#create('ingresses', {
      ...ingress(name, { host: `${name}.test` }),
      metadata: { name, annotations },
    });
  }

  /** Waits until all controllers admit these annotations. It stores nothing, and asks many times at once to reach each controller. */
  async untilAdmitted(annotations: object): Promise<void> {
    const ask = (name: string): Promise<unknown> =>
      this.#cluster.access.api.json({
        method: 'POST',
        path: collectionPath(resources.ingresses, NAMESPACE),
        query: { dryRun: 'All' },
        body: { ...ingress(name, { host: `${name}.test` }), metadata: { name, annotations } },
      });
    const askAll = (): Promise<unknown> =>
      Promise.all(Array.from({ length: 20 }, (_, index) => ask(`dry-${index}`)));
    await until(askAll, { deadlineMs: SERVED_WITHIN_MS, what: 'the controllers have the new configuration' });
  }

  async served(name: string): Promise<void> {
    const end = performance.now() + SERVED_WITHIN_MS;
    while ((await get(this.#address, `${name}.test`).catch(() => undefined))?.status !== 200) {
      if (performance.now() > end) throw new Error(`${name}.test is not served`);
      await pause(3);
    }
  }

  /** Milliseconds of `haproxy -c` on the files of an HAProxy pod. */
  async bareChecks(count: number): Promise<readonly number[]> {
    const node = ['node', '--input-type=module', '--eval', BARE_CHECKS, String(count)];
    const lines = await this.#release.kubectl(
      'exec',
      'deployment/haptic-haproxy',
      '--container=haproxy',
      '--',
      ...node,
    );
    return lines.split('\n').map(Number);
  }

  async #populate(): Promise<void> {
    const { kubectl, access } = this.#cluster;
    const items = [...(await webApplication()), webIngress('hello.test')];
    await kubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await kubectl(['create', 'namespace', NAMESPACE]);
    await kubectl(['rollout', 'status', 'deployment/web', '--timeout=300s']);
    this.#origin = await kubectl([
      'get',
      'pods',
      '--selector=app=web',
      '-o',
      'jsonpath={.items[0].status.podIP}',
    ]);
    const { sites: count, certificates } = this.#size;
    await createSites(access.api, {
      namespace: NAMESPACE,
      count,
      address: this.#origin,
      port: PORT,
      certificates,
      headless: true,
    });
  }

  async #create(kind: keyof typeof resources, object: object): Promise<void> {
    const { metadata, ...rest } = object as { readonly metadata: object };
    await createObject(this.#cluster.access.api, resources[kind], {
      ...rest,
      metadata: { ...metadata, namespace: NAMESPACE },
    });
  }
}
