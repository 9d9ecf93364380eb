import type { KubeObject } from '@haptic/core/contract';
import { keepByName, type Changes, type Resource } from '@haptic/kube';
import { nameOfKey, objectKey } from './references.ts';
import type { Subscriber } from './shared-watch.ts';
import type { WatchPool } from './watch-pool.ts';

const NAMESPACES: Resource = {
  apiVersion: 'v1',
  resource: 'namespaces',
  kind: 'Namespace',
  namespaced: false,
};

/**
 * Passes on only the objects of namespaces that match a label selector. An API server cannot select objects that way. The others are kept
 * here, so that a changed label needs no request.
 */
export class NamespaceGate implements Subscriber {
  readonly #subscriber: Subscriber;
  /** Both are undefined until they are listed. */
  #objects: Map<string, KubeObject> | undefined;
  #selected: ReadonlySet<string> | undefined;

  constructor(subscriber: Subscriber) {
    this.#subscriber = subscriber;
  }

  /** Watches the namespaces. Returns a function that stops the watch. */
  follow(pool: WatchPool, labelSelector: string): () => void {
    const namespaces = new Map<string, KubeObject>();
    const selection = { resource: NAMESPACES, namespaces: [], labelSelector, ignoreFields: ['status'] };
    const end = pool.subscribe(
      selection,
      keepByName(namespaces, () => this.#select(new Set(namespaces.keys()))),
    );
    return () => {
      end();
      this.#objects = this.#selected = undefined;
    };
  }

  replace(objects: readonly KubeObject[]): void {
    this.#objects = new Map(objects.map((object) => [objectKey(object.metadata), object]));
    if (this.#selected) this.#subscriber.replace(within(this.#selected, objects));
  }

  apply({ upserts, deletes }: Changes): void {
    for (const name of deletes) this.#objects?.delete(objectKey(name));
    for (const object of upserts) this.#objects?.set(objectKey(object.metadata), object);
    const selected = this.#selected;
    if (selected)
      this.#pass(
        within(selected, upserts),
        deletes.filter(({ namespace }) => selected.has(namespace)),
      );
  }

  #select(now: ReadonlySet<string>): void {
    const before = this.#selected;
    this.#selected = now;
    if (this.#objects === undefined || before?.symmetricDifference(now).size === 0) return;
    const objects = [...this.#objects.values()];
    if (before === undefined) return this.#subscriber.replace(within(now, objects));
    const gone = within(before.difference(now), objects).map(({ metadata }) =>
      nameOfKey(objectKey(metadata)),
    );
    this.#pass(within(now.difference(before), objects), gone);
  }

  #pass(upserts: Changes['upserts'], deletes: Changes['deletes']): void {
    if (upserts.length + deletes.length > 0) this.#subscriber.apply({ upserts, deletes });
  }
}

function within(namespaces: ReadonlySet<string>, objects: readonly KubeObject[]): readonly KubeObject[] {
  return objects.filter(({ metadata }) => namespaces.has(metadata.namespace ?? ''));
}
