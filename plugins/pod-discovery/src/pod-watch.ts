import { isIP } from 'node:net';
import { type FoundPod, type KubeObject, z, type PluginContext } from '@haptic/core/contract';
import {
  countRestarts,
  keepByName,
  podResource,
  Reflector,
  refusalOf,
  type ApiError,
  type KubeConnection,
  type ReflectorEvent,
} from '@haptic/kube';

/** Large or frequently changing fields that do not affect the address of a pod. */
const IGNORED = [
  'metadata.annotations',
  'metadata.labels',
  'metadata.ownerReferences',
  'spec',
  'status.conditions',
  'status.containerStatuses',
  'status.initContainerStatuses',
];

export interface PodWatchOptions extends Pick<PluginContext, 'clock' | 'log' | 'meter' | 'signal'> {
  readonly kube: Pick<KubeConnection, 'api' | 'namespace'>;
}

type Listener = (pods: readonly FoundPod[]) => void;

/** Watches the pods with certain labels in one namespace. */
export class PodWatch {
  readonly #options: PodWatchOptions;
  readonly #listeners = new Set<Listener>();
  #selector: string | undefined;
  #stop = new AbortController();
  #running: Promise<unknown> = Promise.resolve();
  /** Undefined before the first list. */
  #found: readonly FoundPod[] | undefined;
  /** The authentication or RBAC error of the last list or watch. */
  #refusal: ApiError | undefined;

  constructor(options: PodWatchOptions) {
    this.#options = options;
  }

  get isSelecting(): boolean {
    return this.#selector !== undefined;
  }

  /** Why there is no pod to deploy to. */
  get problem(): string | undefined {
    if (this.#selector === undefined) return undefined;
    if (this.#refusal !== undefined) return this.#refusal.message;
    const isEmpty = this.#found !== undefined && this.#found.length === 0;
    return isEmpty ? `no pod with ${this.#selector} has an address` : undefined;
  }

  follow(listener: Listener): () => void {
    this.#listeners.add(listener);
    if (this.#found !== undefined) listener(this.#found);
    return () => void this.#listeners.delete(listener);
  }

  /** Changes the labels. The known pods stay until the first list with the new labels. */
  select(matchLabels: Readonly<Record<string, string>>): void {
    const selector = Object.entries(matchLabels)
      .map(([key, value]) => `${key}=${value}`)
      .toSorted()
      .join();
    if (selector === this.#selector) return;
    this.#selector = selector;
    this.#refusal = undefined;
    this.#stop.abort();
    this.#stop = new AbortController();
    const signal = AbortSignal.any([this.#options.signal, this.#stop.signal]);
    this.#running = Promise.all([this.#running, this.#reflector(selector, signal).run(signal)]);
  }

  /** Resolves when no watch runs, after the signal aborted. */
  async idle(): Promise<void> {
    await this.#running;
  }

  #reflector(labelSelector: string, signal: AbortSignal): Reflector {
    const { api, namespace } = this.#options.kube;
    const { clock, log, meter } = this.#options;
    const known = new Map<string, KubeObject>();
    const count = countRestarts(meter, podResource.resource);
    const changed = (): void => {
      if (!signal.aborted) this.#report(foundPods(known.values()));
    };
    return new Reflector({
      api,
      resource: podResource,
      namespace,
      labelSelector,
      ignoreFields: IGNORED,
      observe: (event) => {
        count(event);
        if (!signal.aborted) this.#observe(event);
      },
      clock,
      log,
      handler: {
        ...keepByName(known, changed),
        // Every API server serves pods. A 404 comes from something else, so the known pods are kept.
        notServed: () => undefined,
      },
    });
  }

  #observe(event: ReflectorEvent): void {
    if (event.type === 'listed') this.#refusal = undefined;
    // Remember an authentication or RBAC error until the next successful list. The watch lists again after an error.
    else this.#refusal = refusalOf(event.error) ?? this.#refusal;
  }

  #report(found: readonly FoundPod[]): void {
    if (JSON.stringify(found) === JSON.stringify(this.#found)) return;
    this.#found = found;
    this.#options.log.info({ pods: found.map(({ name }) => name) }, 'found the HAProxy pods');
    for (const listener of this.#listeners) listener(found);
  }
}

const podSchema = z.object({
  metadata: z.object({
    name: z.string(),
    uid: z.string().min(1),
    creationTimestamp: z.string().default(''),
    deletionTimestamp: z.string().nullish(),
  }),
  status: z.object({ phase: z.string().optional(), podIP: z.string().refine((text) => isIP(text) > 0) }),
});

/** Pods in these phases have no running container, and their IP addresses may belong to other pods. */
const ENDED: ReadonlySet<string | undefined> = new Set(['Succeeded', 'Failed']);

/**
 * Returns the pods that have an address, oldest first. If several pods have the same address, the newest one owns it: the status of an
 * ended pod keeps its old address.
 */
export function foundPods(objects: Iterable<KubeObject>): readonly FoundPod[] {
  const pods = [...objects]
    .flatMap((object) => podSchema.safeParse(object).data ?? [])
    .filter(({ status }) => !ENDED.has(status.phase))
    .toSorted(byAge);
  const holders = new Map(pods.map(({ metadata, status }) => [status.podIP, metadata.uid]));
  return pods
    .filter(({ metadata, status }) => holders.get(status.podIP) === metadata.uid)
    .map(({ metadata: { uid, name, deletionTimestamp }, status: { podIP } }) =>
      Object.freeze({ uid, name, address: podIP, stops: deletionTimestamp != null }),
    );
}

type Parsed = z.output<typeof podSchema>;

function byAge({ metadata: a }: Parsed, { metadata: b }: Parsed): number {
  const [left, right] = [a, b].map(({ creationTimestamp, name }) => `${creationTimestamp} ${name}`);
  return left! < right! ? -1 : Number(left! > right!);
}
