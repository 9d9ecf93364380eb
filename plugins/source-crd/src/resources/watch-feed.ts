import type { KubeObject, ObjectName, StoreSink, WatchContent, PluginContext } from '@haptic/core/contract';
import type { Changes, Discovery, KubeApi, Resource } from '@haptic/kube';
import { confirmAbsence } from './absence.ts';
import type { Interests } from './interests.ts';
import { followOwn, type Filter, type WatchPool } from './watch-pool.ts';
import { allowedSecrets, isSecrets, NamedChoice, namedKindOf } from './named-choice.ts';
import { NamespaceGate } from './namespace-gate.ts';
import { NAMED_KINDS, objectKey, type NamedKind, type References } from './references.ts';
import { ServiceWait } from './service-wait.ts';
import type { Selection, Subscriber } from './shared-watch.ts';
import { Succession } from './succession.ts';
import { WaitingObjects } from './waiting-objects.ts';

export interface FeedOptions extends Pick<PluginContext, 'clock' | 'log'> {
  readonly name: string;
  readonly watch: WatchContent;
  readonly sink: StoreSink;
  readonly api: KubeApi;
  readonly discovery: Discovery;
  readonly pool: WatchPool;
  readonly interests: Interests;
  readonly references: Readonly<Record<NamedKind, References>>;
  /** Called when the set of Secrets and ConfigMaps that objects refer to, or of those that need a watch of their own, may have changed. */
  readonly namesChanged: () => void;
  /** Whether it is still unknown if a Secret or ConfigMap exists. */
  readonly awaits: (kind: NamedKind, name: string) => boolean;
  /** Called when the server has returned further ones. */
  readonly namedCame: () => void;
  /** Whether the store lacks a Service or its EndpointSlices. */
  readonly isMissing: (service: ObjectName) => boolean;
  /** Called when Services or EndpointSlices have changed. */
  readonly servicesCame: () => void;
}

/** Feeds one watch's objects into the store, in the served API version and without those of other controllers. */
export class WatchFeed {
  readonly serviceWait: ServiceWait;
  readonly #options: FeedOptions;
  readonly #synced = Promise.withResolvers<void>();
  #resource: Resource | undefined;
  /** The subscription that fills the store. A new one replaces it when its list is complete, so that no object is missing in between. */
  readonly #succession = new Succession({
    replace: (objects) => this.#entrance.replace(objects),
    apply: (changes) => this.#entrance.apply(changes),
  });
  readonly #store: Subscriber = {
    replace: (objects) => this.#replace(objects),
    apply: (changes) => this.#apply(changes),
  };
  /** Where the objects go: into the store, or first through a selector of namespaces. */
  #entrance = this.#store;
  #stopGate = (): void => undefined;
  /** Cancels the check of whether a kind that is missing from discovery is really gone. */
  #confirming: AbortController | undefined;
  /** Stops the auxiliary watch, e.g. of IngressClasses, that decides which objects belong to this installation. */
  #stopFilter = (): void => undefined;
  /** Set for a watch that reads objects by name. */
  #choice: NamedChoice | undefined;
  /** Objects whose Secrets or ConfigMaps are not read yet. */
  readonly #waiting: WaitingObjects;
  /** What this feed last delivered to the store. */
  #sinkHas: 'nothing' | 'objects' | 'not served' = 'nothing';

  constructor(parts: FeedOptions) {
    this.#options = parts;
    const { clock, log, sink, name, references, awaits, isMissing, servicesCame } = parts;
    this.serviceWait = new ServiceWait({
      clock,
      log,
      isMissing,
      newServices: (object) => this.#newServices(object),
      pass: (changes) => {
        sink.apply(name, changes);
        if (name === 'services' || name === 'endpointslices') servicesCame();
      },
    });
    this.#waiting = new WaitingObjects({
      clock,
      log,
      waits: (object) =>
        NAMED_KINDS.some((kind) =>
          references[kind].of(name, object.metadata).some((one) => awaits(kind, one)),
        ),
      pass: (upserts) => this.serviceWait.apply({ upserts, deletes: [] }),
    });
  }

  /** Resolves when the store has all objects, or knows that the kind is not served. */
  get synced(): Promise<void> {
    return this.#synced.promise;
  }

  get name(): string {
    return this.#options.name;
  }

  get watch(): WatchContent {
    return this.#options.watch;
  }

  get isServed(): boolean {
    return this.#find() !== undefined;
  }

  /** Finds the served version of the kind. The objects of a required kind that is gone stay: losing a CRD must not remove routes. */
  resolve(): void {
    const { watch, name, log } = this.#options;
    const found = this.#find();
    if (found === undefined && watch.optional) return this.#confirmIfMissing();
    this.#confirming?.abort();
    this.#confirming = undefined;
    if (found === undefined) {
      log.error(
        { watch: name, apiVersions: watch.apiVersions },
        'a required kind is not served any more, its objects stay',
      );
    } else if (found.apiVersion !== this.#resource?.apiVersion) {
      this.stop();
      this.#resource = found;
      this.#attach(found);
    }
  }

  /** Updates the watches of individual objects if the set of referenced ones changed. */
  refilter(): void {
    if (this.#choice?.isOutdated === true) this.#succession.next(this.#choice.whole());
  }

  awaits(kind: NamedKind, name: string): boolean {
    return this.#choice?.kind === kind && this.#choice.awaits(name);
  }

  /** Asks the plugins again what the stored objects name. */
  noteAll(): void {
    if (this.#sinkHas !== 'objects' || this.#resource === undefined) return;
    const view = this.#options.sink.view?.();
    if (view?.watches.includes(this.name) !== true) return;
    for (const object of view.watch(this.name).list()) {
      if (!this.#waiting.has(object.metadata)) this.#note(object.metadata, object);
    }
  }

  /** Releases the held-back objects whose referenced Secrets have been read. */
  passWaiting(): void {
    this.#waiting.passReady();
  }

  stop(): void {
    this.#confirming?.abort();
    this.#waiting.clear();
    this.serviceWait.clear();
    this.#stopFilter();
    this.#succession.stop();
    this.#stopGate();
    this.#stopGate = () => undefined;
    this.#confirming = undefined;
    this.#choice = undefined;
    this.#stopFilter = () => undefined;
  }

  /** Keeps the objects of a kind that discovery does not list until the server confirms that it is gone. */
  #confirmIfMissing(): void {
    const isTold = this.#sinkHas === 'not served' && this.#resource === undefined;
    if (isTold || this.#confirming !== undefined) return;
    this.#confirming = new AbortController();
    void this.#confirm(this.#confirming.signal);
  }

  async #confirm(signal: AbortSignal): Promise<void> {
    try {
      await confirmAbsence({ ...this.#options, served: this.#resource }, signal);
      if (!signal.aborted) this.#gone();
    } catch (error) {
      if (!signal.aborted)
        this.#options.log.error(
          { watch: this.name, err: error },
          'cannot check whether the API server serves a kind',
        );
    }
  }

  #gone(): void {
    const { sink, name, namesChanged } = this.#options;
    this.stop();
    this.#resource = undefined;
    this.#forgetNames();
    namesChanged();
    this.#sinkHas = 'not served';
    sink.notServed(name);
    this.#synced.resolve();
  }

  #find(): Resource | undefined {
    const { discovery, watch } = this.#options;
    return discovery.find(watch.apiVersions, watch.resources);
  }

  #attach({ apiVersion, resource, namespaced }: Resource): void {
    const { watch, interests, references, pool } = this.#options;
    if (namespaced && watch.namespaceSelector) {
      const gate = new NamespaceGate(this.#store);
      this.#entrance = gate;
      this.#stopGate = gate.follow(pool, watch.namespaceSelector);
    }
    const named = namedKindOf(watch);
    if (named !== undefined) {
      this.#choice = new NamedChoice(named, this.#selection(), references[named], pool);
      return this.#succession.next(this.#choice.first());
    }
    if (isSecrets(watch)) {
      const selection = allowedSecrets(this.#selection());
      return this.#succession.next((subscriber) => pool.subscribe(selection, subscriber));
    }
    const kind = { apiVersion, resources: resource };
    this.#stopFilter = followOwn(interests.of(kind), this.#options, (rule) => {
      if (rule !== undefined) interests.decided(kind, rule);
      this.#subscribe(rule);
    });
  }

  #subscribe(filter: Filter | undefined): void {
    const selection = this.#selection();
    this.#succession.next((subscriber) => this.#options.pool.subscribe(selection, subscriber, filter));
  }

  #selection(): Selection {
    const { namespaces, ignoreFields, labelSelector, fieldSelector } = this.#options.watch;
    return {
      resource: this.#resource!,
      namespaces,
      ignoreFields,
      ...(labelSelector !== undefined && { labelSelector }),
      ...(fieldSelector !== undefined && { fieldSelector }),
    };
  }

  #replace(objects: readonly KubeObject[]): void {
    const { sink, namesChanged } = this.#options;
    sink.replace(this.name, objects);
    this.#waiting.clear();
    this.serviceWait.clear();
    this.#sinkHas = 'objects';
    this.#forgetNames();
    for (const object of objects) this.#note(object.metadata, object);
    if (this.#choice === undefined) namesChanged();
    else this.#replaced(this.#choice, objects);
    if (this.#choice?.isWhole !== false) this.#synced.resolve();
  }

  #replaced(choice: NamedChoice, objects: readonly KubeObject[]): void {
    const { namesChanged, namedCame } = this.#options;
    choice.replaced(objects);
    if (!choice.isAsked) this.#succession.next(choice.whole());
    else if (choice.isOutdated) namesChanged();
    namedCame();
  }

  #apply({ upserts, deletes }: Changes): void {
    const { namesChanged, namedCame } = this.#options;
    for (const name of deletes) this.#note(name, undefined);
    for (const object of upserts) this.#note(object.metadata, object);
    this.serviceWait.apply(this.#waiting.hold({ upserts, deletes }));
    if (this.#choice === undefined) return;
    this.#choice.applied({ upserts, deletes });
    // TLS Secrets are watched by type, other referenced Secrets each by name. A deleted TLS Secret may come back with another type, so it
    // now needs a watch by name if an object refers to it.
    if (deletes.length > 0) namesChanged();
    namedCame();
  }

  #note(name: { readonly namespace?: string; readonly name: string }, object: KubeObject | undefined): void {
    const { references, namesChanged } = this.#options;
    for (const kind of NAMED_KINDS) {
      if (references[kind].update(this.name, name, this.#named(kind, object).map(objectKey))) namesChanged();
    }
  }

  #forgetNames(): void {
    for (const kind of NAMED_KINDS) this.#options.references[kind].forget(this.name);
  }

  #newServices(object: KubeObject): readonly ObjectName[] {
    const named = this.#named('services', object);
    if (named.length === 0) return named;
    const { namespace = '', name } = object.metadata;
    const stored = this.#options.sink.view?.().watch(this.name).get(namespace, name);
    const known = new Set(this.#named('services', stored).map(objectKey));
    return named.filter((service) => !known.has(objectKey(service)));
  }

  #named(what: NamedKind | 'services', object: KubeObject | undefined): readonly ObjectName[] {
    const { interests, log } = this.#options;
    const { apiVersion, resource } = this.#resource!;
    return object === undefined
      ? []
      : interests.named(what, { apiVersion, resources: resource }, object, log);
  }
}
