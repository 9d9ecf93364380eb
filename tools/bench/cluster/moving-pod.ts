import { objectPath } from '@haptic/kube';
import { slice } from '../../../test/support/objects.ts';
import type { Installation } from '../../../test/support/installation.ts';
import type { ApplicationPods } from '../../../test/kube/scale/application-pods.ts';
import { resources, siteName } from '../../../test/kube/scale/objects.ts';

/** More than the verdicts that a controller remembers, so that HAProxy has to check each change. */
const PORTS = 100;

/** The only pod of the first site. Each replacement has another address and another port. */
export class MovingPod {
  readonly #installation: Installation;
  readonly #pods: ApplicationPods;
  readonly #running = new Set<number>();
  #number = 0;

  constructor(installation: Installation, pods: ApplicationPods) {
    this.#installation = installation;
    this.#pods = pods;
  }

  /** Starts the replacement, and returns its address. */
  async startNext(): Promise<string> {
    const number = ++this.#number % PORTS;
    if (!this.#running.has(number)) await this.#pods.start(...this.#endpoint(number));
    this.#running.add(number);
    return this.#endpoint(number)[0];
  }

  /** Writes the replacement into the EndpointSlice. */
  async write(): Promise<void> {
    const { cluster, namespace } = this.#installation;
    const [address, port] = this.#endpoint(this.#number % PORTS);
    await cluster.api.json({
      method: 'PATCH',
      path: objectPath(resources.slices, namespace, `${siteName(0)}-1`),
      contentType: 'application/merge-patch+json',
      body: slice(siteName(0), [address], port),
    });
  }

  async stopFormer(): Promise<void> {
    const number = (this.#number - 1) % PORTS;
    if (this.#running.delete(number)) await this.#pods.stop(...this.#endpoint(number));
  }

  #endpoint(number: number): [address: string, port: number] {
    return [this.#pods.addresses[number % 2]!, 9_000 + number];
  }
}
