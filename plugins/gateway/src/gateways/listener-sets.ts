import type { KubeObject } from '@haptic/core/contract';
import { Input, ListInput, objectKey, perObject } from '@haptic/collections';
import { compareAge, Fault, GROUP, isFault, namespaceOf } from '../api/common.ts';
import { readGateway, readListenerSet } from '../api/gateway.ts';
import { changedObjects, watchOf, type Cluster } from '../reading/cluster.ts';
import type { Lookups } from '../reading/lookups.ts';
import { mayAttach } from '../reading/permissions.ts';
import type { Parent } from './gateway.ts';
import { resolveListener } from './listener.ts';

/** What a ListenerSet refers to. */
const WATCHES = {
  byName: ['gateways', 'gatewayNamespaces', 'gatewaySecrets', 'gatewayConfigMaps'],
  byNamespace: ['referencegrants'],
};

const NOT_ALLOWED = new Fault(
  'NotAllowed',
  'spec.allowedListeners of the Gateway does not allow this namespace',
);

interface ListenerSet extends Parent {
  /** The `objectKey` of its Gateway. */
  readonly gatewayKey: string;
}

/** The ListenerSets of one store. One is resolved again only when it, its Gateway or one of its references changes. */
export class ListenerSets {
  readonly #cluster = new Input<Cluster>();
  readonly #objects = new ListInput<KubeObject>();
  readonly #byGateway = this.#objects
    .map((object) => resolveSet(object, this.#cluster))
    .groupBy(({ gatewayKey }) => gatewayKey);
  readonly #sorted = new Map<string, readonly Parent[]>();
  readonly #inOrder = perObject((sets: readonly ListenerSet[]): readonly Parent[] => {
    const { gatewayKey = '' } = sets[0] ?? {};
    // The sets that are known come in their order, which leaves the sort next to nothing to do.
    const rest = new Set<Parent>(sets);
    const known = this.#sorted.get(gatewayKey)?.filter((set) => rest.delete(set)) ?? [];
    const sorted = [...known, ...rest].sort((a, b) => compareAge(a.object, b.object));
    this.#sorted.set(gatewayKey, sorted);
    return sorted;
  });

  update(cluster: Cluster): void {
    const before = this.#cluster.value as Cluster | undefined;
    this.#cluster.set(cluster, before && changedObjects(cluster, before, WATCHES));
    this.#objects.set(watchOf(cluster, 'listenersets').list());
    for (const key of this.#sorted.keys()) if (!this.#byGateway.has(key)) this.#sorted.delete(key);
  }

  /** The oldest first. */
  of({ metadata: { namespace, name } }: KubeObject): readonly Parent[] {
    return this.#inOrder(this.#byGateway.get(objectKey(namespace, name)));
  }
}

/** Undefined for a ListenerSet without a Gateway. */
function resolveSet(object: KubeObject, lookups: Lookups): ListenerSet | undefined {
  const own = readListenerSet(object);
  if (isFault(own)) return undefined;
  const { group, kind, namespace = namespaceOf(object), name } = own.parentRef;
  const key = objectKey(namespace, name);
  const gateway =
    group === GROUP && kind === 'Gateway' ? lookups.ask(gatewayNamed(namespace, name), key) : undefined;
  const spec = gateway && readGateway(gateway);
  if (gateway === undefined || spec === undefined || isFault(spec)) return undefined;
  if (!mayAttach(object, gateway, spec.allowedListeners.namespaces, lookups))
    return { object, gatewayKey: key, refusal: NOT_ALLOWED, listeners: [] };
  const listeners = own.listeners.map((one) =>
    resolveListener(one, object, { object: gateway, spec }, lookups),
  );
  return { object, gatewayKey: key, refusal: undefined, listeners };
}

/** Finds a Gateway in quarantine, too. */
function gatewayNamed(namespace: string, name: string) {
  return (cluster: Cluster): KubeObject | undefined => {
    const watch = watchOf(cluster, 'gateways');
    const isIt = (object: KubeObject): boolean =>
      namespaceOf(object) === namespace && object.metadata.name === name;
    return watch.get(namespace, name) ?? watch.unavailable().find(isIt);
  };
}
