import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { mergeJson, type JsonObject, type KubeObject } from '@haptic/core/contract';
import { chart } from '../../chart/helm.ts';
import { onCleanup } from '../../haproxy/cleanup.ts';
import { until } from '../../haproxy/until.ts';
import { uniqueName } from '../../random.ts';
import { importFormerImage } from '../../releases/former-image.ts';
import type { Released } from '../../releases/index.ts';
import { get } from '../answer.ts';
import type { NodeCluster } from '../node-cluster.ts';
import { Release } from '../release.ts';
import { isStrict, SteadyTraffic } from '../steady-traffic.ts';
import { ingress, webApplication } from '../web.ts';
import type { Delivery, Tool } from './deliveries.ts';
import { rejectionsDuring } from './rejections.ts';

const host = 'upgrade.test';
const WAIT = { deadlineMs: 90_000 };

/** The kinds of a release and its pods, without the Lease and the Secrets, which controllers write all the time. */
const KINDS = [
  'htplcfg,htpllib,deployments,replicasets,pods,services,configmaps,serviceaccounts,roles,rolebindings',
  'clusterroles,clusterrolebindings,poddisruptionbudgets,ingressclasses,validatingwebhookconfigurations',
].join();

export const snippet = (template: string): JsonObject => ({
  config: { templateSnippets: { 'frontend-before-release': { template: `${template}\n` } } },
});

/** Values with which every answer tells its release. */
export const marked = (mark: string): JsonObject =>
  snippet(`http-after-response set-header X-Release ${mark}`);

/** An installation of a released version under 300 requests a second. It ends with the test. */
export class UpgradeHarness {
  readonly release: Release;
  readonly delivery: Delivery;
  readonly #cluster: NodeCluster;
  readonly #common: JsonObject;
  #former = { chart: '', image: {} };
  #address = '';
  #traffic: SteadyTraffic | undefined;

  constructor(cluster: NodeCluster, tool: Tool, replicas: number) {
    this.#cluster = cluster;
    this.release = new Release(cluster, uniqueName('upgrade-'));
    this.delivery = tool(cluster, this.release.namespace);
    this.#common = { controller: { replicas }, haproxy: { replicas } };
  }

  async install({ version, chart: released }: Released): Promise<void> {
    const { kubectl, runtimes } = this.#cluster;
    const { namespace } = this.release;
    this.#former = { chart: released, image: await importFormerImage(version, runtimes) };
    await kubectl(['delete', '--ignore-not-found', `--filename=${chart}/crds`]);
    await kubectl(['create', 'namespace', namespace]);
    onCleanup(async () => {
      await this.#traffic?.stop();
      await this.delivery.remove();
      await this.release.deleteNamespace();
    });
    const list = { apiVersion: 'v1', kind: 'List', items: [...(await webApplication()), ingress(host)] };
    await kubectl(['apply', `--namespace=${namespace}`, '--filename=-'], JSON.stringify(list));
    await this.release.rolledOut('deployment/web');
    await kubectl(['label', 'namespace', namespace, 'pod-security.kubernetes.io/enforce=restricted']);
    await this.applyFormer(marked('former'));
    this.#address = await this.release.address();
    await this.serves('former');
    this.#traffic = new SteadyTraffic({ address: this.#address, host }, { perSecond: 300 });
  }

  /** Runs a step in which no request may fail. Prints the pods and their logs if it throws. */
  async step(name: string, work: () => Promise<unknown>): Promise<void> {
    const [start, sent] = [performance.now(), this.#traffic!.sent];
    try {
      await work();
    } catch (error) {
      const logs = [
        'logs',
        '--selector=app.kubernetes.io/name=haptic',
        '--prefix',
        '--tail=15',
        '--ignore-errors',
      ];
      for (const args of [['get', 'pods'], logs])
        console.log(await this.release.kubectl(...args).catch(String));
      throw error;
    }
    const lost = await this.#traffic!.takeFailures();
    const seconds = Math.round((performance.now() - start) / 1000);
    console.log(`${name}: ${lost.length} of ${this.#traffic!.sent - sent} requests failed in ${seconds} s`);
    if (isStrict()) expect.soft(lost.slice(0, 10), name).toEqual([]);
  }

  async apply(values: JsonObject, from = chart): Promise<void> {
    await this.delivery.apply(from, mergeJson(this.#common, values));
  }

  async applyFormer(values: JsonObject): Promise<void> {
    const { chart: released, image } = this.#former;
    // The Jobs of a released chart work only with its own program, which has that chart.
    const lacksProgram =
      existsSync(join(released, 'templates/hooks')) && !process.env['HAPTIC_RELEASE_IMAGES'];
    const noJobs = lacksProgram && { crds: { apply: false }, preRolloutValidation: { enabled: false } };
    await this.apply({ ...values, ...noJobs, image }, released);
  }

  /** Waits until only the pods of the last release are left and answer with its mark. */
  async serves(mark: string): Promise<void> {
    for (const name of ['controller', 'haproxy']) await this.release.rolledOut(`deployment/haptic-${name}`);
    await this.release.stoppedPodsGone();
    const isMarked = async (): Promise<boolean> => {
      const { status, headers } = await get(this.#address, host);
      return status === 200 && headers['x-release'] === mark;
    };
    await until(isMarked, { ...WAIT, what: `the release "${mark}" serves` });
    await this.validated('True');
  }

  async validated(status: 'True' | 'False'): Promise<void> {
    await this.release.kubectl(
      'wait',
      `--for=condition=Validated=${status}`,
      'htplcfg/haptic',
      '--timeout=240s',
    );
  }

  rejectionsDuring(work: () => Promise<unknown>): Promise<readonly string[]> {
    return rejectionsDuring(this.#cluster.access.api, this.release.namespace, work);
  }

  /** Upgrades to this checkout, by default with a template that only its program knows. */
  async expectQuietUpgrade(values = marked('{{ date(0) }}'), mark = '1970-01-01T00:00:00Z'): Promise<void> {
    const identities = (): Promise<string> =>
      this.release.kubectl(
        'get',
        'htplcfg/haptic',
        'hpcfg/haptic',
        'service/haptic',
        '--output=jsonpath={.items[*].metadata.uid}',
      );
    const before = await identities();
    const rejections = await this.rejectionsDuring(async () => {
      await this.apply(values);
      await this.serves(mark);
    });
    expect.soft(rejections).toEqual([]);
    expect(await identities()).toBe(before);
  }

  /** The upgrade fails in a Job, whose log stays, and changes no object. */
  async expectRefusal(upgrade: () => Promise<unknown>, reason: RegExp, job = 'preflight'): Promise<void> {
    const before = await this.#objects();
    await expect(upgrade()).rejects.toThrow();
    const log = await until(() => this.release.kubectl('logs', `job/haptic-${job}`), {
      what: 'the log of the Job',
    });
    expect.soft(log).toMatch(reason);
    expect.soft(await this.#objects()).toEqual(before);
  }

  /** Without hooks, and without the status and the bookkeeping of the API server, which follow the probes of a busy machine. */
  async #objects(): Promise<readonly object[]> {
    const selector = '--selector=app.kubernetes.io/name=haptic,!job-name';
    const text = await this.release.kubectl('get', KINDS, selector, '--output=json');
    const { items } = JSON.parse(text) as { readonly items: readonly KubeObject[] };
    expect(items.length).toBeGreaterThan(15);
    return items
      .filter(({ metadata }) => metadata.annotations?.['helm.sh/hook'] === undefined)
      .map((object) => ({
        ...object,
        status: null,
        metadata: { ...object.metadata, resourceVersion: null },
      }));
  }
}
