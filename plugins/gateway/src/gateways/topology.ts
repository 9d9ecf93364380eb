import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@haptic/core/contract';
import { lastResult, orBefore, sameItems } from '@haptic/collections';
import { Fault, isFault, oldestFirst, withoutFaults } from '../api/common.ts';
import { readClass, readGateway } from '../api/gateway.ts';
import { watchOf, type Cluster } from '../reading/cluster.ts';
import { Translations } from '../reading/lookups.ts';
import type { Settings } from '../settings.ts';
import { refusalOfClass, resolveGateway, type Gateway, type Port } from './gateway.ts';
import { ListenerSets } from './listener-sets.ts';
import { podSockets } from './pod-ports.ts';
import { ParentReader, type RouteParents } from './route-parents.ts';
import { directSockets, type Sockets } from './sockets.ts';

/** The classes and Gateways of this controller, and where they listen. `gateways`, `sockets` and `parents` stay while they are equal. */
export interface Topology extends Cluster {
  /** This controller's GatewayClasses, each with the reason if it is not accepted. */
  readonly classes: ReadonlyMap<KubeObject, Fault | undefined>;
  /** The oldest first. */
  readonly gateways: readonly Gateway[];
  /** Gateways with an unreadable spec or a missing GatewayClass, each with the reason. They get a warning, but no status. */
  readonly ignored: ReadonlyMap<KubeObject, Fault>;
  /** The Gateways and ListenerSets that routes can attach to, by `parentKey`. */
  readonly parents: RouteParents;
  readonly sockets: Sockets;
  /** By the key of a socket, its ports. Several Gateways can share the HTTP port of the Ingresses. */
  readonly portsByKey: ReadonlyMap<string, readonly Port[]>;
}

/** All that a topology depends on, besides the settings. */
const WATCHES = [
  'gatewayclasses',
  'gateways',
  'listenersets',
  'referencegrants',
  'gatewayNamespaces',
  'gatewaySecrets',
  'certificates',
  'gatewayConfigMaps',
  'gatewaySlices',
];

const QUARANTINED = new Fault('Invalid', 'the Gateway is in quarantine; its Events have the reason');

/** Reads the topology of one store. */
export class TopologyReader {
  readonly #gateways = new Translations(resolveGateway);
  readonly #sets = new ListenerSets();
  readonly #parents = new ParentReader();
  readonly #parentsOf = lastResult((gateways: readonly Gateway[], sockets: Sockets, settings: Settings) =>
    this.#parents.read(gateways, sockets, settings),
  );
  readonly #impliedClass: string | undefined;
  #inputs: readonly unknown[] = [];
  #last: Omit<Topology, keyof Cluster> | undefined;

  constructor(impliedClass: string | undefined) {
    this.#impliedClass = impliedClass;
  }

  read(cluster: Cluster): Topology {
    const inputs = [cluster.settings, cluster.lastGood, ...WATCHES.map((name) => watchOf(cluster, name))];
    if (!sameItems(inputs, this.#inputs)) this.#last = this.#resolve(cluster);
    this.#inputs = inputs;
    return { ...cluster, ...this.#last! };
  }

  #resolve(cluster: Cluster): Omit<Topology, keyof Cluster> {
    this.#sets.update(cluster);
    const withSets = { ...cluster, setsOf: (gateway: KubeObject) => this.#sets.of(gateway) };
    const classes = ownClasses(cluster);
    const ignored = new Map<KubeObject, Fault>();
    const resolve = (objects: readonly KubeObject[]): Gateway[] => {
      const own = oldestFirst(objects).filter((object) => {
        const isOwn = this.#isOwn(object, classes, cluster);
        if (isFault(isOwn)) ignored.set(object, isOwn);
        return isOwn === true;
      });
      return withoutFaults(own.map((object) => this.#gateways.of(object, withSets)));
    };
    const watch = watchOf(cluster, 'gateways');
    const held = resolve(watch.unavailable()).map((gateway) => ({
      ...gateway,
      refusal: QUARANTINED,
      ports: [],
    }));
    const gateways = orBefore([...resolve(watch.list()), ...held], this.#last?.gateways);
    const { settings } = cluster;
    const placed = settings.gateway.services.enabled
      ? podSockets(gateways, cluster)
      : directSockets(gateways, settings);
    const sockets = this.#last && areSame(placed, this.#last.sockets) ? this.#last.sockets : placed;
    const portsByKey = Map.groupBy(sockets.keys(), (port) => {
      const socket = sockets.get(port)!;
      return isFault(socket) ? '' : socket.key;
    });
    return {
      classes,
      gateways,
      ignored,
      sockets,
      portsByKey,
      parents: this.#parentsOf(gateways, sockets, settings),
    };
  }

  #isOwn(gateway: KubeObject, classes: Topology['classes'], cluster: Cluster): boolean | Fault {
    const spec = readGateway(gateway);
    if (isFault(spec)) return spec;
    const name = spec.gatewayClassName;
    const named = watchOf(cluster, 'gatewayclasses').get('', name);
    if (named !== undefined) return classes.has(named);
    if (this.#impliedClass === undefined) return false;
    return (
      name === this.#impliedClass ||
      new Fault(
        'ClassMissing',
        `there is no GatewayClass ${name}; to serve it, set gatewayClassName to ${this.#impliedClass}`,
      )
    );
  }
}

function areSame(a: Sockets, b: Sockets): boolean {
  return a.size === b.size && a.entries().every(([port, socket]) => isDeepStrictEqual(socket, b.get(port)));
}

function ownClasses(cluster: Cluster): Topology['classes'] {
  const classes = new Map<KubeObject, Fault | undefined>();
  for (const object of watchOf(cluster, 'gatewayclasses').list()) {
    const spec = readClass(object);
    if (!isFault(spec) && spec.controllerName === cluster.settings.gateway.controllerName)
      classes.set(object, refusalOfClass(object));
  }
  return classes;
}
