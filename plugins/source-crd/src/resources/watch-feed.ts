import type { KubeObject, ObjectName, StoreSink, WatchContent, PluginContext } from '@haptic/core/contract';
import type { Changes, Discovery, KubeApi, Resource } from '@haptic/kube';
import { confirmAbsence } from './absence.ts';
import type { Interests } from './interests.ts';
import { followOwn, type Filter, type WatchPool } from './watch-pool.ts';
import { allowedSecrets, isSecrets, SecretChoice, selectsByName } from './secret-choice.ts';
import { objectKey, type SecretReferences } from './secret-references.ts';
import { ServiceWait } from './service-wait.ts';
import type { Selection } from './shared-watch.ts';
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
  readonly references: SecretReferences;
  /** Called when the set of Secrets that objects refer to, or of those that need a watch of their own, may have changed. */
  readonly secretNamed: () => void;
  /** Whether it is still unknown if a Secret exists. */
  readonly awaitsSecret: (name: string) => boolean;
  /** Called when the server has returned further Secrets. */
  readonly secretsCame: () => void;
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
    replace: (objects) => this.#replace(objects),
    apply: (changes) => this.#apply(changes),
  });
  /** Cancels the check of whether a kind that is missing from discovery is really gone. */
  #confirming: AbortController | undefined;
  /** Stops the auxiliary watch, e.g. of IngressClasses, that decides which objects belong to this installation. */
  #stopFilter = (): void => undefined;
  /** Set for a watch of Secrets, which reads only some of them. */
  #secrets: SecretChoice | undefined;
  /** Objects whose Secrets are not read yet. */
  readonly #waiting: WaitingObjects;
  /** What this feed last delivered to the store. */
  #sinkHas: 'nothing' | 'objects' | 'not served' = 'nothing';

  constructor(parts: FeedOptions) {
    this.#options = parts;
    const { clock, log, sink, name, references, awaitsSecret, isMissing, servicesCame } = parts;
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
      waits: (object) => references.of(name, object.metadata).some(awaitsSecret),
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

  /** Updates the watches of individual Secrets if the set of referenced Secrets changed. */
  refilter(): void {
    if (this.#secrets?.isOutdated === true) this.#succession.next(this.#secrets.whole());
  }

  awaitsSecret(name: string): boolean {
    return this.#secrets?.awaits(name) === true;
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
    this.#confirming = undefined;
    this.#secrets = undefined;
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
    const { references, sink, name, secretNamed } = this.#options;
    this.stop();
    this.#resource = undefined;
    references.forget(name);
    secretNamed();
    this.#sinkHas = 'not served';
    sink.notServed(name);
    this.#synced.resolve();
  }

  #find(): Resource | undefined {
    const { discovery, watch } = this.#options;
    return discovery.find(watch.apiVersions, watch.resources);
  }

  #attach({ apiVersion, resource }: Resource): void {
    const { watch, interests } = this.#options;
    if (isSecrets(watch)) return this.#attachSecrets();
    const kind = { apiVersion, resources: resource };
    this.#stopFilter = followOwn(interests.of(kind), this.#options, (rule) => {
      if (rule !== undefined) interests.decided(kind, rule);
      this.#subscribe(rule);
    });
  }

  #attachSecrets(): void {
    const { watch, references, pool } = this.#options;
    const selection = this.#selection();
    if (selectsByName(watch)) {
      this.#succession.next((subscriber) => pool.subscribe(allowedSecrets(selection), subscriber));
      return;
    }
    this.#secrets = new SecretChoice(selection, references, pool);
    this.#succession.next(this.#secrets.byType());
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
    const { sink, references, secretNamed } = this.#options;
    sink.replace(this.name, objects);
    this.#waiting.clear();
    this.serviceWait.clear();
    this.#sinkHas = 'objects';
    references.forget(this.name);
    for (const object of objects) this.#note(object.metadata, object);
    if (this.#secrets === undefined) secretNamed();
    else this.#replaced(this.#secrets, objects);
    if (this.#secrets?.isWhole !== false) this.#synced.resolve();
  }

  #replaced(secrets: SecretChoice, objects: readonly KubeObject[]): void {
    const { secretNamed, secretsCame } = this.#options;
    secrets.replaced(objects);
    if (!secrets.isAsked) this.#succession.next(secrets.whole());
    else if (secrets.isOutdated) secretNamed();
    secretsCame();
  }

  #apply({ upserts, deletes }: Changes): void {
    const { secretNamed, secretsCame } = this.#options;
    for (const name of deletes) this.#note(name, undefined);
    for (const object of upserts) this.#note(object.metadata, object);
    this.serviceWait.apply(this.#waiting.hold({ upserts, deletes }));
    if (this.#secrets === undefined) return;
    this.#secrets.applied({ upserts, deletes });
    // TLS Secrets are watched by type, other referenced Secrets each by name. A deleted TLS Secret may come back with another type, so it
    // now needs a watch by name if an object refers to it.
    if (deletes.length > 0) secretNamed();
    secretsCame();
  }

  #note(name: { readonly namespace?: string; readonly name: string }, object: KubeObject | undefined): void {
    const { references, secretNamed } = this.#options;
    if (references.update(this.name, name, this.#named('secrets', object).map(objectKey))) secretNamed();
  }

  #newServices(object: KubeObject): readonly ObjectName[] {
    const named = this.#named('services', object);
    if (named.length === 0) return named;
    const { namespace = '', name } = object.metadata;
    const stored = this.#options.sink.view?.().watch(this.name).get(namespace, name);
    const known = new Set(this.#named('services', stored).map(objectKey));
    return named.filter((service) => !known.has(objectKey(service)));
  }

  /** Asks the plugins which Secrets or Services an object names. If a plugin fails for one object, the others are still handled. */
  #named(kind: 'secrets' | 'services', object: KubeObject | undefined): readonly ObjectName[] {
    if (object === undefined) return [];
    const { interests, log } = this.#options;
    const { apiVersion, resource } = this.#resource!;
    return interests.of({ apiVersion, resources: resource }).flatMap((reader) => {
      try {
        return (reader[kind]?.(object) ?? []).map(({ namespace, name }) => ({ namespace, name }));
      } catch (err) {
        const { namespace, name } = object.metadata;
        const what = kind === 'secrets' ? 'Secrets' : 'Services';
        log.error(
          { watch: this.name, namespace, name, err },
          `a plugin cannot say which ${what} an object names`,
        );
        return [];
      }
    });
  }
}
