import type { KubeObject, PluginContext } from '@haptic/core/contract';
import type { Changes } from '@haptic/kube';
import { objectKey } from './references.ts';

/** Longest wait for a Secret; a list normally takes less. Without a limit, a server that does not answer would block objects. */
const LONGEST_WAIT_MS = 5_000;

export interface WaitingObjectsOptions extends Pick<PluginContext, 'clock' | 'log'> {
  readonly waits: (object: KubeObject) => boolean;
  readonly pass: (objects: readonly KubeObject[]) => void;
}

/** The latest version of a waiting object. The wait counts from the first version, so frequent changes do not extend it. */
interface Held {
  object: KubeObject;
}

/**
 * Holds objects back until the Secrets and ConfigMaps that they name are read. Otherwise they would be rendered as if those did not exist. The
 * previous version of an object stays in the store meanwhile.
 */
export class WaitingObjects {
  readonly #options: WaitingObjectsOptions;
  readonly #objects = new Map<string, Held>();
  #stop = new AbortController();

  constructor(parts: WaitingObjectsOptions) {
    this.#options = parts;
  }

  /** Returns the changes without the objects that must wait. */
  hold({ upserts, deletes }: Changes): Changes {
    for (const name of deletes) this.#objects.delete(objectKey(name));
    return { deletes, upserts: upserts.filter((object) => !this.#keep(object)) };
  }

  /** Releases the held-back objects whose referenced Secrets have been read. */
  passReady(): void {
    const held = [...this.#objects.values()].map(({ object }) => object);
    this.#pass(held.filter((object) => !this.#options.waits(object)));
  }

  has(name: KubeObject['metadata']): boolean {
    return this.#objects.has(objectKey(name));
  }

  clear(): void {
    this.#objects.clear();
    this.#stop.abort();
    this.#stop = new AbortController();
  }

  #keep(object: KubeObject): boolean {
    const key = objectKey(object.metadata);
    const held = this.#objects.get(key);
    if (!this.#options.waits(object)) this.#objects.delete(key);
    else if (held === undefined) this.#begin(key, { object });
    else held.object = object;
    return this.#objects.has(key);
  }

  #begin(key: string, held: Held): void {
    this.#objects.set(key, held);
    this.#passLate(key, held).catch((error: unknown) => {
      this.#options.log.error(
        { err: error, object: key },
        'an object that waited for a Secret could not be stored',
      );
    });
  }

  async #passLate(key: string, held: Held): Promise<void> {
    const { signal } = this.#stop;
    await this.#options.clock.sleep(LONGEST_WAIT_MS, signal).catch(() => undefined);
    if (!signal.aborted && this.#objects.get(key) === held) this.#pass([held.object]);
  }

  #pass(objects: readonly KubeObject[]): void {
    for (const { metadata } of objects) this.#objects.delete(objectKey(metadata));
    if (objects.length > 0) this.#options.pass(objects);
  }
}
