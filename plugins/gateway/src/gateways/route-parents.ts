import type { KubeObject } from '@haptic/core/contract';
import { orBefore, orEqual, perObject, sameItems } from '@haptic/collections';
import { hostKey } from '@haptic/routing';
import { isFault, namespaceOf } from '../api/common.ts';
import type { Settings } from '../settings.ts';
import { ownsHosts } from './conflicts.ts';
import { portOf, type Gateway, type Parent } from './gateway.ts';
import { isUsable, terminatesTls, type GatewayListener } from './listener.ts';
import type { Sockets } from './sockets.ts';

// What routes see of Gateways and ListenerSets. It leaves out certificates and all else that does not concern routes, and stays the same
// object while it is equal. So a change of a parent translates only the routes whose listeners have changed.

/** Where HAProxy serves a listener. */
export interface Binding {
  readonly portKey: string;
  readonly isShared: boolean;
  /**
   * Whether an Ingress bind in `settings.ssl.listeners` has the same `portKey`, and so the same routes. The route must then refuse requests
   * over TLS, because it is attached only to an HTTP listener.
   */
  readonly hasTlsTwin: boolean;
  /** The port that clients connect to. */
  readonly publicPort: number;
}

export interface ParentListener extends Pick<
  GatewayListener,
  'name' | 'port' | 'protocol' | 'transport' | 'hostname' | 'allowedRoutes' | 'kinds'
> {
  /** The Gateway or ListenerSet: only its kind, namespace and name. */
  readonly owner: KubeObject;
  /** Only its kind, namespace and name. */
  readonly gateway: KubeObject;
  readonly terminatesTls: boolean;
  readonly isUsable: boolean;
  /** Undefined unless the listener reserves its hosts on a port of HAProxy. */
  readonly binding: Binding | undefined;
}

export interface RouteParent {
  /** The same object for a Gateway and its ListenerSets: only its kind, namespace and name. */
  readonly gateway: KubeObject;
  readonly refusal: string | undefined;
  /** In the order of the `Parent`. */
  readonly listeners: readonly ParentListener[];
  /** Only that of a Gateway has it. */
  readonly clientCertificate: Gateway['clientCertificate'];
}

export type RouteParents = ReadonlyMap<string, RouteParent>;

export const parentKey = (kind: string, namespace: string, name: string): string =>
  `${kind} ${namespace}/${name}`;

export const keyOfParent = perObject((object: KubeObject): string =>
  parentKey(object.kind, namespaceOf(object), object.metadata.name),
);

/** Identifies, in `Lookups.ask`, the listeners with this `hostKey`. */
export const keyOfHost = (host: string): string => `host ${host}`;

function nameOnly({ apiVersion, kind, metadata: { namespace = '', name } }: KubeObject): KubeObject {
  return { apiVersion, kind, metadata: { namespace, name } };
}

interface Known {
  readonly key: string;
  readonly parent: RouteParent;
  /** The binding of each listener. */
  readonly bindings: readonly (Binding | undefined)[];
}

/** Derives the parents for one topology after another. */
export class ParentReader {
  readonly #known = new WeakMap<Parent, Known>();
  #bindings = new Map<string, Binding>();
  #parents: RouteParents = new Map();

  read(gateways: readonly Gateway[], sockets: Sockets, settings: Settings): RouteParents {
    const parents = new Map<string, RouteParent>();
    const bindings = new Map<string, Binding>();
    for (const gateway of gateways) {
      const name = orEqual(nameOnly(gateway.object), this.#parents.get(keyOfParent(gateway.object))?.gateway);
      const byPort = new Map(
        gateway.ports.map((port) => {
          const id = `${keyOfParent(name)} ${port.name}`;
          const binding = orEqual(
            bindingOf(port.number, sockets.get(port), settings),
            this.#bindings.get(id),
          );
          if (binding) bindings.set(id, binding);
          return [port, binding];
        }),
      );
      const bindingFor = (listener: GatewayListener): Binding | undefined =>
        ownsHosts(listener) ? byPort.get(portOf(gateway, listener)!) : undefined;
      for (const source of [gateway, ...gateway.sets]) {
        const { key, parent } = this.#of(source, name, source.listeners.map(bindingFor));
        parents.set(key, parent);
      }
    }
    this.#bindings = bindings;
    return (this.#parents = parents);
  }

  #of(source: Parent & Partial<Gateway>, gateway: KubeObject, bindings: Known['bindings']): Known {
    const known = this.#known.get(source);
    if (known?.parent.gateway === gateway && sameItems(known.bindings, bindings)) return known;
    const key = keyOfParent(source.object);
    const before = this.#parents.get(key);
    const owner = nameOnly(source.object);
    const earlier = new Map(
      before?.gateway === gateway ? before.listeners.map((one) => [one.name, one]) : [],
    );
    const listeners = source.listeners.map((listener, index) => {
      const { name, port, protocol, transport, hostname, allowedRoutes, kinds } = listener;
      const own = { name, port, protocol, transport, hostname, allowedRoutes, kinds, owner, gateway };
      const state = {
        terminatesTls: terminatesTls(listener),
        isUsable: isUsable(listener),
        binding: bindings[index],
      };
      return orEqual<ParentListener>({ ...own, ...state }, earlier.get(name));
    });
    const parent = {
      gateway,
      refusal: source.refusal?.message,
      listeners: orBefore(listeners, before?.listeners),
      clientCertificate: orEqual(source.clientCertificate, before?.clientCertificate),
    };
    const isSame = before && sameItems(Object.values(parent), Object.values(before));
    const result = { key, bindings, parent: isSame ? before : parent };
    this.#known.set(source, result);
    return result;
  }
}

function bindingOf(
  number: number,
  socket: ReturnType<Sockets['get']>,
  settings: Settings,
): Binding | undefined {
  if (socket === undefined || isFault(socket)) return undefined;
  return {
    portKey: socket.key,
    isShared: socket.isShared === true,
    hasTlsTwin: Object.keys(settings.ssl.listeners).some((name) => name.split('-')[0] === socket.key),
    publicPort: settings.gateway.services.enabled ? number : socket.port,
  };
}

/** The keys of the parents that differ, and of the hostnames of their listeners. */
export function changedParents(now: RouteParents, before: RouteParents): readonly string[] {
  if (now === before) return [];
  const keys: string[] = [];
  const note = (key: string, { listeners }: RouteParent, other: RouteParent | undefined): void => {
    const own = listeners.filter((listener) => !other?.listeners.includes(listener));
    keys.push(key, ...own.map(({ hostname }) => keyOfHost(hostKey(hostname))));
  };
  now.forEach((parent, key) => before.get(key) !== parent && note(key, parent, before.get(key)));
  before.forEach((parent, key) => now.get(key) !== parent && note(key, parent, now.get(key)));
  return keys;
}
