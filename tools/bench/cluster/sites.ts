import { collectionPath, objectPath, type Resource } from '@haptic/kube';
import { Pool } from 'undici';
import { CertificateAuthority } from '../../../test/cluster/certificates.ts';
import { currentMinor, TestCluster } from '../../../test/cluster/index.ts';
import { onCleanup } from '../../../test/haproxy/cleanup.ts';
import { ingress, ingressClass, service, slice } from '../../../test/support/objects.ts';
import type { Origins } from '../../../test/kube/e2e/origins.ts';
import { Installation } from '../../../test/support/installation.ts';
import { applicationPods, type ApplicationPods } from '../../../test/kube/scale/application-pods.ts';
import { manyAtOnce, resources, secret, siteHost, siteName } from '../../../test/kube/scale/objects.ts';
import { kubePrograms } from '../../kube/index.ts';
import { MovingPod } from './moving-pod.ts';

const PORT = 8080;

/** A cluster of its own with numbered sites: a Service, an EndpointSlice and an Ingress each. Servers answer with their addresses. */
export class Sites {
  readonly installation: Installation;
  readonly origins: Origins;
  readonly pod: MovingPod;
  readonly #authority: CertificateAuthority | undefined;
  readonly #client: Pool;
  count = 0;

  private constructor(
    installation: Installation,
    pods: ApplicationPods,
    authority: CertificateAuthority | undefined,
  ) {
    this.#authority = authority;
    this.#client = new Pool(`http://127.0.0.1:${installation.port}`, { headersTimeout: 10_000 });
    onCleanup(() => this.#client.destroy());
    this.installation = installation;
    this.origins = { addresses: pods.addresses.slice(0, 1), port: PORT };
    this.pod = new MovingPod(installation, pods);
  }

  static async open(count: number, classController: string, { certificates = false } = {}): Promise<Sites> {
    const programs = await kubePrograms(currentMinor, { log: console.error });
    const cluster = await TestCluster.start({ minor: currentMinor, programs, controllers: false });
    onCleanup(() => cluster[Symbol.asyncDispose]());
    const { name } = await cluster.access.namespace();
    const installation = await Installation.open(cluster.access, programs.kubectl, name);
    await installation.apply({ ...ingressClass, spec: { controller: classController } });
    const authority = certificates ? await CertificateAuthority.create('sites') : undefined;
    const pods = await applicationPods(2);
    await pods.start(pods.addresses[0]!, PORT);
    const sites = new Sites(installation, pods, authority);
    // The API server would take minutes to find thousands of free addresses.
    await manyAtOnce(count, () => sites.add({}, { clusterIP: 'None' }));
    return sites;
  }

  /** Writes the objects of one more site on the first server, one after the other like `kubectl apply`. Returns its number. */
  async add(annotations: object = {}, serviceSpec: object = {}): Promise<number> {
    const site = this.count++;
    const name = siteName(site);
    const host = siteHost(site);
    const pair = await this.#authority?.issue({ commonName: host, names: [host] });
    if (pair !== undefined) {
      const data = { 'tls.crt': pair.cert, 'tls.key': pair.key };
      await this.#create(resources.secrets, secret(name, 'kubernetes.io/tls', data));
    }
    const routes = ingress(name, { host, spec: pair && { tls: [{ hosts: [host], secretName: name }] } });
    await this.#create(resources.services, service(name, { spec: serviceSpec }));
    await this.#create(resources.slices, slice(name, this.origins.addresses, PORT));
    await this.#create(resources.ingresses, { ...routes, metadata: { name, annotations } });
    return site;
  }

  /** Deletes the Ingress of a site. */
  async remove(site: number): Promise<void> {
    await this.#delete(resources.ingresses, siteName(site));
  }

  /** Deletes all objects of a site. */
  async removeAll(site: number): Promise<void> {
    await this.remove(site);
    await this.#delete(resources.slices, `${siteName(site)}-1`);
    await this.#delete(resources.services, siteName(site));
    if (this.#authority !== undefined) await this.#delete(resources.secrets, siteName(site));
  }

  /** The address of the server that answers, or the status of an error; 0 without an answer. */
  async answer(site: number): Promise<string | number> {
    try {
      const { statusCode, body } = await this.#client.request({
        method: 'GET',
        path: '/',
        headers: { host: siteHost(site) },
      });
      const text = await body.text();
      return statusCode === 200 ? text : statusCode;
    } catch {
      return 0;
    }
  }

  async #create(resource: Resource, body: object): Promise<void> {
    const { cluster, namespace } = this.installation;
    await cluster.api.json({ method: 'POST', path: collectionPath(resource, namespace), body });
  }

  async #delete(resource: Resource, name: string): Promise<void> {
    const { cluster, namespace } = this.installation;
    await cluster.api.json({ method: 'DELETE', path: objectPath(resource, namespace, name) });
  }
}
