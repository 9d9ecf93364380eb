import type { KubeObject, ObjectName, PluginContext } from '@haptic/core/contract';
import { Reflector, type Changes, type KubeApi, type ReflectorEvent, type Resource } from '@haptic/kube';

/** The objects to watch. Watches with equal selections are shared. */
export interface Selection {
  readonly resource: Resource;
  /** All namespaces if empty. */
  readonly namespaces: readonly string[];
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  readonly ignoreFields: readonly string[];
  /** Objects in one answer of a list, if not the default. */
  readonly pageSize?: number;
}

/** Receives the objects of a watch after its first complete list. */
export interface Subscriber {
  replace(objects: readonly KubeObject[]): void;
  apply(changes: Changes): void;
}

export interface SharedWatchOptions extends Pick<PluginContext, 'clock' | 'log'> {
  readonly api: KubeApi;
  /** Called when the server does not serve the kind. */
  readonly notServed: () => void;
  readonly observe: (event: ReflectorEvent) => void;
}

interface Part {
  readonly namespace: string | undefined;
  readonly reflector: Reflector;
  /** The objects by name; undefined until the first list completes. */
  objects: Map<string, KubeObject> | undefined;
}

function keyOf({ namespace, name }: { readonly namespace?: string; readonly name: string }): string {
  return `${namespace ?? ''}/${name}`;
}

/**
 * The objects of one selection, for all its subscribers. Each namespace has its own list and watch; subscribers get the first objects when
 * all namespaces are listed.
 */
export class SharedWatch {
  readonly selection: Selection;
  readonly #options: SharedWatchOptions;
  readonly #accept: ((object: KubeObject) => boolean) | undefined;
  readonly #subscribers = new Set<Subscriber>();
  readonly #stop = new AbortController();
  readonly #synced = Promise.withResolvers<void>();
  readonly #running: readonly Part[];
  readonly #ended: Promise<void>;

  constructor(selection: Selection, parts: SharedWatchOptions, accept?: (object: KubeObject) => boolean) {
    this.selection = selection;
    this.#options = parts;
    this.#accept = accept;
    const { namespaces, resource } = selection;
    const places = resource.namespaced && namespaces.length > 0 ? namespaces : [undefined];
    this.#running = places.map((namespace) => this.#part(namespace));
    this.#ended = Promise.all(this.#running.map(({ reflector }) => reflector.run(this.#stop.signal))).then(
      () => undefined,
    );
  }

  /** Resolves when the subscribers have every object. */
  get synced(): Promise<void> {
    return this.#synced.promise;
  }

  /** Empty before `synced`. */
  objects(): readonly KubeObject[] {
    return this.#isSynced ? this.#running.flatMap(({ objects }) => [...objects!.values()]) : [];
  }

  /** Subscribes: all objects at once if they are listed, then every change. Returns a function that ends the subscription. */
  subscribe(subscriber: Subscriber): () => void {
    this.#subscribers.add(subscriber);
    if (this.#isSynced) subscriber.replace(this.objects());
    return () => void this.#subscribers.delete(subscriber);
  }

  /** Reads objects that the filter has begun to accept. */
  async reconsider(names: readonly ObjectName[]): Promise<void> {
    await Promise.all(
      this.#running.map(({ namespace, reflector }) =>
        reflector.reconsider(names.filter((name) => (namespace ?? name.namespace) === name.namespace)),
      ),
    );
  }

  get isUsed(): boolean {
    return this.#subscribers.size > 0;
  }

  /** The current authentication and RBAC errors. */
  get refusals(): readonly string[] {
    return this.#running.flatMap(({ reflector }) => reflector.refusal?.message ?? []);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#ended;
  }

  get #isSynced(): boolean {
    return this.#running.every(({ objects }) => objects !== undefined);
  }

  #part(namespace: string | undefined): Part {
    const { resource, labelSelector, fieldSelector, ignoreFields, pageSize } = this.selection;
    const { api, clock, log, notServed, observe } = this.#options;
    const part: Part = {
      namespace,
      objects: undefined,
      reflector: new Reflector({
        api,
        resource,
        clock,
        log,
        ignoreFields,
        observe,
        ...(namespace !== undefined && { namespace }),
        ...(labelSelector !== undefined && { labelSelector }),
        ...(fieldSelector !== undefined && { fieldSelector }),
        ...(this.#accept !== undefined && { accept: this.#accept }),
        ...(pageSize !== undefined && { timing: { pageSize } }),
        handler: {
          replace: (objects) => {
            part.objects = new Map(objects.map((object) => [keyOf(object.metadata), object]));
            this.#replaced();
          },
          apply: (changes) => this.#changed(part, changes),
          notServed,
        },
      }),
    };
    return part;
  }

  #replaced(): void {
    if (!this.#isSynced) return;
    const objects = this.objects();
    for (const subscriber of this.#subscribers) subscriber.replace(objects);
    this.#synced.resolve();
  }

  #changed(part: Part, changes: Changes): void {
    for (const name of changes.deletes) part.objects!.delete(keyOf(name));
    for (const object of changes.upserts) part.objects!.set(keyOf(object.metadata), object);
    if (!this.#isSynced) return;
    for (const subscriber of this.#subscribers) subscriber.apply(changes);
  }
}
