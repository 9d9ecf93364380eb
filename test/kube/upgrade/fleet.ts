import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import type { KubeObject } from '@haptic/core/contract';
import { memoryLog } from '@haptic/core/testing';
import { KubeApi, loadKubeConfig, type ApiRequest, type Method } from '@haptic/kube';
import type { Workload } from '../../../lib/upgrade/src/preflight/installation.ts';
import { prepare } from '../../../lib/upgrade/src/prepare/prepare.ts';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import type { ClusterAccess, PolicyRule } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { faultyApi, relayKubeconfig, type Fault } from './faulty-api.ts';

export const build = { version: '2.0.0', sourceHash: 'new', haproxyVersion: '3.4.0' };
export const labels = { app: 'controller' };
export const DEPLOYMENT = 'deployments/controller';
export const CONFIG = 'haproxytemplateconfigs/live';
export const LIBRARY = 'haproxytemplatelibraries/base';

const rights = readFileSync(new URL('../../../chart/rbac/prepare.yaml', import.meta.url), 'utf8');
const template = `{% section "defaults" %}
defaults common
  timeout client 1s
{% endsection %}
{% section "frontend web" %}
frontend web from common
  bind 127.0.0.1:8080
{% endsection %}
`;
const apiVersion = 'haproxy-haptic.org/v1alpha1';

/**
 * Controllers of the image "old" on a real API server, whose controller manager rolls them out. This class takes the part of the kubelet, answers
 * `/build` for all pods, and relays the requests of the preparation with the rights of the chart.
 */
export class Fleet implements AsyncDisposable {
  /** Runs before a request of the preparation, such as `GET pods`. */
  before: (request: string) => Fault | Promise<Fault> = () => undefined;
  answerBuild = (response: ServerResponse): unknown => response.end(JSON.stringify(build));
  /** The preparation times out when it reports such a wait. */
  timeoutAt: RegExp | undefined;
  rules = parse(rights.replace('$deployment', 'controller')) as readonly PolicyRule[];
  image = 'new';
  startsPods = true;
  endsPods = true;
  readonly #cluster: ClusterAccess;
  readonly #namespace: string;
  readonly #stack = new AsyncDisposableStack();
  #port = 0;

  constructor(cluster: ClusterAccess, namespace: string) {
    this.#cluster = cluster;
    this.#namespace = namespace;
  }

  async start(): Promise<void> {
    this.#port = await this.#listen(createServer((_, response) => void this.answerBuild(response)));
    await this.createLibrary();
    const spec = { libraryRefs: [{ name: 'base', revision: '1' }], podSelector: { matchLabels: labels } };
    await this.send('POST', 'haproxytemplateconfigs', {
      apiVersion,
      kind: 'HAProxyTemplateConfig',
      metadata: { name: 'live' },
      spec,
    });
    await this.send('POST', 'configmaps', {
      metadata: { name: 'host' },
      data: { 'haptic.config.yaml': '{}' },
    });
    await this.applyAsHelm('old');
    const kubelet = this.#runPods();
    this.#stack.defer(() => kubelet);
    await until(async () => (await this.deployment()).status?.availableReplicas === 1, {
      what: 'the pod runs',
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync();
  }

  /** Asks as administrator. */
  async send(
    method: Method,
    object: string,
    body?: object,
    more: Partial<ApiRequest> = {},
  ): Promise<unknown> {
    const group = object.startsWith('haproxy')
      ? `apis/${apiVersion}`
      : object.startsWith('deploy')
        ? 'apis/apps/v1'
        : 'api/v1';
    const path = `/${group}/namespaces/${this.#namespace}/${object}`;
    return await this.#cluster.api.json({ method, path, body, ...more });
  }

  patch(object: string, body: object): Promise<unknown> {
    return this.send('PATCH', object, body, { contentType: 'application/merge-patch+json' });
  }

  async deployment(): Promise<Workload> {
    return (await this.send('GET', DEPLOYMENT)) as Workload;
  }

  createLibrary(): Promise<unknown> {
    const watchedResources = { services: { apiVersions: ['v1'], resources: 'services' } };
    const spec = { revision: '1', watchedResources, haproxyConfig: { template } };
    return this.send('POST', 'haproxytemplatelibraries', {
      apiVersion,
      kind: 'HAProxyTemplateLibrary',
      metadata: { name: 'base' },
      spec,
    });
  }

  /** A server-side apply without force, as by Helm 4. */
  applyAsHelm(image: string): Promise<unknown> {
    const how = { contentType: 'application/apply-patch+yaml', query: { fieldManager: 'helm' } };
    return this.send('PATCH', DEPLOYMENT, this.#manifest(image, 'IfNotPresent', 'live'), how);
  }

  /** Runs the action before the first request that begins like this. */
  once(request: string, action: () => Promise<unknown>): void {
    this.before = async (sent) => {
      if (!sent.startsWith(request)) return;
      this.before = () => undefined;
      await action();
    };
  }

  /** Returns the outcome, or the message of the abort. */
  async prepare(): Promise<string> {
    const timeout = new AbortController();
    const api = await this.#relay(timeout);
    const progress = (text: string): void => void (this.timeoutAt?.test(text) && timeout.abort());
    const cluster = { resources: [], isAssumed: () => true };
    const gate = { cluster, log: memoryLog(), haproxy: await haproxyBinary('3.4') };
    const options = { api, build, gate, progress, signal: timeout.signal };
    return await prepare(this.#manifest(this.image, 'Never', 'incoming'), options).then(
      ({ outcome, summary }) => `${outcome}: ${summary}`,
      (error: Error) => `abort: ${error.message}`,
    );
  }

  #manifest(image: string, imagePullPolicy: string, config: string): Workload {
    const ports = [{ name: 'health', containerPort: this.#port }];
    const containers = [
      { name: 'controller', image, imagePullPolicy, args: ['run', `--config-name=${config}`], ports },
    ];
    const volumes = [{ name: 'host', configMap: { name: 'host' } }];
    const pod = { metadata: { labels }, spec: { nodeName: 'none', containers, volumes } };
    const metadata = { name: 'controller', namespace: this.#namespace };
    return {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { selector: { matchLabels: labels }, template: pod },
    };
  }

  async #listen(server: ReturnType<typeof createServer>): Promise<number> {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.#stack.defer(() => server.close().closeAllConnections());
    return (server.address() as AddressInfo).port;
  }

  #connect(text: string): KubeApi {
    return this.#stack.adopt(new KubeApi(loadKubeConfig({ text })), (api) => api.close());
  }

  async #relay(timeout: AbortController): Promise<KubeApi> {
    const probe = { apiGroups: [''], resources: ['services'], verbs: ['list'] };
    const user = this.#connect(
      await this.#cluster.user({ namespaces: { [this.#namespace]: [...this.rules, probe] } }),
    );
    await until(() => user.json({ path: `/api/v1/namespaces/${this.#namespace}/services` }), {
      what: 'the rights apply',
    });
    const port = await this.#listen(
      faultyApi(
        user,
        (request) => this.before(request),
        () => timeout.abort(),
      ),
    );
    return this.#connect(relayKubeconfig(port));
  }

  async #runPods(): Promise<void> {
    while (!this.#stack.disposed) {
      const { items } = (await this.send('GET', 'pods')) as { readonly items: readonly KubeObject[] };
      // A pod may be gone by then.
      await Promise.allSettled(items.map((pod) => this.#runPod(pod)));
      await sleep(200);
    }
  }

  async #runPod({ metadata, status }: KubeObject): Promise<void> {
    const pod = `pods/${metadata.name}`;
    if ('deletionTimestamp' in metadata) {
      if (this.endsPods) await this.send('DELETE', pod, { gracePeriodSeconds: 0 });
    } else if (this.startsPods && (status as { phase: string }).phase === 'Pending') {
      const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: new Date() }];
      const containerStatuses = [{ name: 'controller', ready: true, state: { running: {} } }];
      await this.patch(`${pod}/status`, {
        status: { phase: 'Running', podIP: '127.0.0.1', conditions, containerStatuses },
      });
    }
  }
}
