import { canonicalJson } from '../tools/canonical-json.ts';
import {
  Bug,
  type Log,
  type MergedConfig,
  type ResourceSource,
  type StoreChange,
  type StoreView,
} from '../contract/index.ts';
import { Store } from './store.ts';

/** A store that a resource source keeps filled with the watches of a configuration. */
export class Watching {
  readonly #watches: MergedConfig['watchedResources'];
  readonly #store: Store;
  readonly #stop = new AbortController();
  readonly #synced: Promise<void>;
  #failed = false;

  constructor(source: ResourceSource, watches: MergedConfig['watchedResources'], log: Log) {
    this.#watches = watches;
    this.#store = new Store(watches);
    this.#synced = source.watch(watches, this.#store, this.#stop.signal);
    // Prevent an unhandled rejection if the initial sync fails. Callers of `synced()` still get the error.
    this.#synced.catch((error: unknown) => {
      this.#failed = true;
      log.debug({ err: error }, 'the resource source gave up');
    });
  }

  /** Whether this store can be reused: it has exactly these watches, and they have neither failed nor been stopped. */
  serves(watches: MergedConfig['watchedResources']): boolean {
    return (
      !this.#failed && !this.#stop.signal.aborted && canonicalJson(this.#watches) === canonicalJson(watches)
    );
  }

  /** Resolves when every watch was filled once. */
  async synced(): Promise<void> {
    await this.#synced;
    const { unsynced } = this.#store;
    if (unsynced.length > 0) throw new Bug(`the resource source never filled ${unsynced.join(', ')}`);
  }

  view(): StoreView {
    return this.#store.view();
  }

  isServed(watch: string): boolean {
    return !this.#store.notServedWatches.includes(watch);
  }

  isUnread(change: StoreChange): boolean {
    return this.#store.isUnread(change);
  }

  /** Calls the listener after pending I/O, so that an Ingress and an EndpointSlice that arrive together are rendered together. */
  onChange(listener: (changes: readonly StoreChange[]) => void): () => void {
    return this.#store.onChange((changes) => void setImmediate(listener, changes));
  }

  stop(): void {
    this.#stop.abort();
  }
}
