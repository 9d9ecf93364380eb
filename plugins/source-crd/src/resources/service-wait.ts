import type { KubeObject, ObjectName, PluginContext } from '@haptic/core/contract';
import type { Changes } from '@haptic/kube';
import { objectKey } from './references.ts';

/** Longest wait for a Service. Enough for its watch to catch up, or for Kubernetes to write its first EndpointSlice. */
const LONGEST_WAIT_MS = 250;

export interface ServiceWaitOptions extends Pick<PluginContext, 'clock' | 'log'> {
  /** The Services that the object names and its stored revision does not. */
  readonly newServices: (object: KubeObject) => readonly ObjectName[];
  readonly isMissing: (service: ObjectName) => boolean;
  readonly pass: (changes: Changes) => void;
}

/**
 * Delays an Ingress or route that arrives before a Service that it newly names, since it would answer 503 meanwhile. Changes of one watch
 * keep their order: a change that need not wait releases all earlier ones. So a host that moves between two objects is always served.
 */
export class ServiceWait {
  readonly #options: ServiceWaitOptions;
  /** In the order of arrival. */
  readonly #held = new Map<string, { readonly object: KubeObject; readonly needs: readonly ObjectName[] }>();
  #timer: AbortController | undefined;

  constructor(options: ServiceWaitOptions) {
    this.#options = options;
  }

  apply({ upserts, deletes }: Changes): void {
    const { newServices, isMissing } = this.#options;
    for (const name of deletes) this.#held.delete(objectKey(name));
    for (const object of upserts) {
      const key = objectKey(object.metadata);
      this.#held.delete(key);
      this.#held.set(key, { object, needs: newServices(object).filter(isMissing) });
    }
    if (deletes.length > 0) this.#pass(this.#held.size, deletes);
    else this.passReady();
    if (this.#held.size > 0) this.#timer ??= this.#startTimer();
  }

  /** Releases the objects whose Services have arrived. */
  passReady(): void {
    const { isMissing } = this.#options;
    this.#pass([...this.#held.values()].findLastIndex(({ needs }) => !needs.some(isMissing)) + 1);
  }

  clear(): void {
    this.#held.clear();
    this.#timer?.abort();
    this.#timer = undefined;
  }

  #pass(count: number, deletes: Changes['deletes'] = []): void {
    if (count + deletes.length === 0) return;
    const first = [...this.#held].slice(0, count);
    for (const [key] of first) this.#held.delete(key);
    if (this.#held.size === 0) this.clear();
    this.#options.pass({ upserts: first.map(([, { object }]) => object), deletes });
  }

  #startTimer(): AbortController {
    const { clock, log } = this.#options;
    const timer = new AbortController();
    clock
      .sleep(LONGEST_WAIT_MS, timer.signal)
      .then(
        () => this.#pass(this.#held.size),
        () => undefined,
      )
      .catch((err: unknown) => log.error({ err }, 'objects that waited for a Service could not be stored'));
    return timer;
  }
}
