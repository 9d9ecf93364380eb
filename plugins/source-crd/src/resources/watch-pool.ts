import type { KubeObject, ObjectInterest } from '@haptic/core/contract';
import { type ReflectorEvent, keepByName, type Discovery } from '@haptic/kube';
import { nameOfKey, objectKey } from './references.ts';
import { SharedWatch, type Selection, type SharedWatchOptions, type Subscriber } from './shared-watch.ts';

/** Filter for the selected objects. Filters with equal keys keep the same objects. */
export interface Filter {
  readonly key: string;
  keep(object: KubeObject): boolean;
}

export interface WatchPoolOptions extends Omit<SharedWatchOptions, 'observe'> {
  readonly observe: (selection: Selection, event: ReflectorEvent) => void;
}

/** A page of unwanted objects is in memory at once, and each may have 1 MiB. */
const SIFTED_PAGE = 50;

/** Shares watches with equal selections: a new configuration with the same watches needs no new list. */
export class WatchPool {
  readonly #options: WatchPoolOptions;
  readonly #watches = new Map<string, SharedWatch>();
  /** For each watch of `subscribeToNamed`, its subscribers' names. */
  readonly #named = new Map<string, Set<ReadonlySet<string>>>();
  readonly #stopping = new Set<Promise<void>>();

  constructor(parts: WatchPoolOptions) {
    this.#options = parts;
  }

  /** Subscribes to all objects and every change. Returns a function that ends the subscription. */
  subscribe(selection: Selection, subscriber: Subscriber, filter?: Filter): () => void {
    const key = JSON.stringify([selection, filter?.key]);
    const watch = this.#watches.get(key) ?? this.#start(key, selection, filter);
    const unsubscribe = watch.subscribe(subscriber);
    return () => {
      unsubscribe();
      if (!watch.isUsed) this.#retire(key, watch);
    };
  }

  /**
   * Subscribes to some objects, as `namespace/name`, by one watch of the whole selection that drops the others. A further name costs one
   * small request, not a new list.
   */
  subscribeToNamed(selection: Selection, names: ReadonlySet<string>, subscriber: Subscriber): () => void {
    const key = JSON.stringify([selection, 'named']);
    const sets = this.#named.get(key) ?? new Set();
    const isWanted = (name: string): boolean => sets.values().some((set) => set.has(name));
    const added = sets.size === 0 ? [] : [...names].filter((name) => !isWanted(name));
    const own = new Set(names);
    this.#named.set(key, sets.add(own));
    const filter = { key, keep: ({ metadata }: KubeObject) => isWanted(objectKey(metadata)) };
    const watch = this.#watches.get(key) ?? this.#start(key, { ...selection, pageSize: SIFTED_PAGE }, filter);
    let unsubscribe: (() => void) | undefined;
    const begin = async (): Promise<void> => {
      await watch.reconsider(added.map(nameOfKey));
      if (sets.has(own)) unsubscribe = watch.subscribe(onlyNamed(own, subscriber));
    };
    begin().catch((err: unknown) => this.#options.log.error({ err }, 'the handler of a watch failed'));
    return () => {
      unsubscribe?.();
      if (!sets.delete(own) || sets.size > 0) return;
      this.#named.delete(key);
      this.#retire(key, watch);
    };
  }

  /** The authentication and RBAC errors of all watches. */
  get refusals(): readonly string[] {
    return [...this.#watches.values()].flatMap(({ refusals }) => refusals);
  }

  /** Resolves when no request is running. Call it after all subscriptions have ended. */
  async idle(): Promise<void> {
    while (this.#stopping.size > 0) await Promise.all(this.#stopping);
  }

  #start(key: string, selection: Selection, filter: Filter | undefined): SharedWatch {
    const { observe, ...parts } = this.#options;
    const watch = new SharedWatch(
      selection,
      { ...parts, observe: (event) => observe(selection, event) },
      filter && ((object) => filter.keep(object)),
    );
    this.#watches.set(key, watch);
    return watch;
  }

  #retire(key: string, watch: SharedWatch): void {
    if (this.#watches.get(key) === watch) this.#watches.delete(key);
    const stopping = watch.stop().finally(() => this.#stopping.delete(stopping));
    this.#stopping.add(stopping);
  }
}

function onlyNamed(names: ReadonlySet<string>, subscriber: Subscriber): Subscriber {
  const isNamed = ({ metadata }: KubeObject): boolean => names.has(objectKey(metadata));
  return {
    replace: (objects) => subscriber.replace(objects.filter(isNamed)),
    apply(changes) {
      const upserts = changes.upserts.filter(isNamed);
      const deletes = changes.deletes.filter((name) => names.has(objectKey(name)));
      if (upserts.length + deletes.length > 0) subscriber.apply({ upserts, deletes });
    },
  };
}

/**
 * Watches the kind that decides which objects belong to this installation, as IngressClasses do for Ingresses. Calls `changed` with a
 * filter after the first list and whenever the filter changes; with undefined if nothing is filtered. Returns a function that stops the
 * watch.
 */
export function followOwn(
  interests: readonly ObjectInterest[],
  { discovery, pool }: { readonly discovery: Discovery; readonly pool: WatchPool },
  changed: (filter: Filter | undefined) => void,
): () => void {
  const [own, ...others] = interests.flatMap((interest) => interest.own ?? []);
  const by = own && discovery.find([own.by.apiVersion], own.by.resources);
  // If several plugins read the kind, no object is dropped, since another plugin may need it.
  if (own === undefined || by === undefined || others.length > 0) {
    changed(undefined);
    return () => undefined;
  }
  const deciding = new Map<string, KubeObject>();
  let key: string | undefined;
  const decide = (): void => {
    const rule = own.rule([...deciding.values()]);
    if (rule.key === key) return;
    key = rule.key;
    changed(rule);
  };
  return pool.subscribe({ resource: by, namespaces: [], ignoreFields: [] }, keepByName(deciding, decide));
}
