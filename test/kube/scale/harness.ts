import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { currentMinor, type TestCluster } from '../../cluster/index.ts';
import { freePort } from '../../haproxy/free-port.ts';
import { validatedWatch, WebhookPlace } from '../admission/webhook.ts';
import { configObject, libraryObject, libraryObjects } from '../../support/config-objects.ts';
import { ingressClass } from '../../support/objects.ts';
import { startOrigins } from '../e2e/origins.ts';
import { Installation, type Controller, type HaproxyPod } from '../../support/installation.ts';
import { controllerRules } from '../rbac/controller-rules.ts';
import { createSites, siteHost } from './objects.ts';
import { timeUntil } from './measure.ts';

const COLD_MS = 240_000;

export interface Size {
  readonly sites: number;
  readonly certificates: boolean;
}

/** An installation with many sites in a cluster of its own, and a HAProxy that waits for its first plan. */
export class ScaleHarness {
  readonly cluster: TestCluster;
  readonly installation: Installation;
  readonly pod: HaproxyPod;
  readonly haproxy: string;
  /** Address of the server for all sites. */
  readonly address: string;
  readonly sites: number;
  readonly #kubeconfig: string;

  private constructor(
    parts: Pick<ScaleHarness, 'cluster' | 'installation' | 'pod' | 'haproxy' | 'address' | 'sites'>,
    kubeconfig: string,
  ) {
    this.cluster = parts.cluster;
    this.installation = parts.installation;
    this.pod = parts.pod;
    this.haproxy = parts.haproxy;
    this.address = parts.address;
    this.sites = parts.sites;
    this.#kubeconfig = kubeconfig;
  }

  static async open(cluster: TestCluster, { sites, certificates }: Size): Promise<ScaleHarness> {
    const [{ kubectl }, haproxy] = await Promise.all([kubePrograms(currentMinor), haproxyBinary('3.4')]);
    const { name: namespace } = await cluster.access.namespace();
    const installation = await Installation.open(cluster.access, kubectl, namespace);
    const { addresses, port } = await startOrigins(1);
    const [address = ''] = addresses;
    await installation.install({}, 'all');
    if (certificates) {
      const listeners = { i80: { bind: `127.0.0.1:${installation.port}` } };
      const secure = { 'i80-tls': { bind: `127.0.0.1:${await freePort()}` } };
      // The sites are asked over http.
      const ssl = { listeners: secure, redirect: { enabled: false } };
      const libraries = [...libraryObjects(namespace, 'all'), libraryObject(namespace, 'ssl')];
      await installation.apply(
        ...libraries,
        configObject(namespace, libraries, { settings: { listeners, ssl } }),
      );
    }
    await installation.apply(ingressClass);
    await createSites(cluster.access.api, { namespace, count: sites, address, port, certificates });
    const pod = await installation.startPod('haproxy-0', haproxy);
    const kubeconfig = await installation.controllerKubeconfig(controllerRules());
    return new ScaleHarness({ cluster, installation, pod, haproxy, address, sites }, kubeconfig);
  }

  async serves(host: string): Promise<boolean> {
    return (await this.installation.answer(this.pod, host).catch(() => 0)) === this.address;
  }

  startController(plugins: readonly object[] = []): Promise<Controller> {
    return this.installation.startController([this.pod], {
      haproxy: this.haproxy,
      kubeconfig: this.#kubeconfig,
      plugins,
    });
  }

  /** Milliseconds from the start of the process until every site is served. */
  async coldStart(
    plugins: readonly object[],
  ): Promise<{ readonly controller: Controller; readonly ms: number }> {
    const since = performance.now();
    const controller = await this.startController(plugins);
    // One plan brings all of them.
    const last = siteHost(this.sites - 1);
    const ms = await timeUntil(() => this.serves(last), { since, deadlineMs: COLD_MS }).catch(
      (cause: unknown) => {
        throw new Error(`nothing serves:\n${controller.stdout()}\n${controller.stderr()}`, { cause });
      },
    );
    return { controller, ms };
  }
}

/** The webhook of a controller, and its registration. */
export class Webhook {
  readonly plugin: object;
  readonly #place: WebhookPlace;

  private constructor(place: WebhookPlace) {
    const { port, tls } = place;
    this.plugin = { use: '@haptic/admission', enabled: true, options: { host: '127.0.0.1', port, tls } };
    this.#place = place;
  }

  static async prepare({ installation }: ScaleHarness): Promise<Webhook> {
    return new Webhook(await WebhookPlace.open(installation.at.dir));
  }

  /** Changes of Ingresses are judged until the returned function is called. */
  register({ cluster }: ScaleHarness): Promise<() => Promise<unknown>> {
    return this.#place.register(cluster.access, 'haptic', { ingresses: validatedWatch() });
  }
}
