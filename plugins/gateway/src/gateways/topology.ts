import type { KubeObject } from '@haptic/core/contract';
import { Fault, isFault, namespaceOf, oldestFirst, withoutFaults } from '../api/common.ts';
import { readClass, readGateway } from '../api/gateway.ts';
import { watchOf, type Cluster } from '../reading/cluster.ts';
import { Translations } from '../reading/lookups.ts';
import { resolveGateway, type Gateway, type Parent } from './gateway.ts';
import { podSockets } from './pod-ports.ts';
import { directSockets, type Sockets } from './sockets.ts';

/** The classes and Gateways of this controller, and where they listen. */
export interface Topology extends Cluster {
  /** This controller's GatewayClasses, each with the reason if it is not accepted. */
  readonly classes: ReadonlyMap<KubeObject, Fault | undefined>;
  /** The oldest first. */
  readonly gateways: readonly Gateway[];
  /** Gateways with an unreadable spec or a missing GatewayClass, each with the reason. They get a warning, but no status. */
  readonly ignored: ReadonlyMap<KubeObject, Fault>;
  /** The Gateways and ListenerSets that routes can attach to, by `parentKey`. */
  readonly parents: ReadonlyMap<string, readonly [Gateway, Parent]>;
  readonly sockets: Sockets;
}

export const parentKey = (kind: string, namespace: string, name: string): string =>
  `${kind} ${namespace}/${name}`;

const QUARANTINED = new Fault('Invalid', 'the Gateway is in quarantine; its Events have the reason');

export class TopologyReader {
  readonly #gateways = new Translations(resolveGateway);
  readonly #impliedClass: string | undefined;

  constructor(impliedClass: string | undefined) {
    this.#impliedClass = impliedClass;
  }

  read(cluster: Cluster): Topology {
    const classes = ownClasses(cluster);
    const ignored = new Map<KubeObject, Fault>();
    const resolve = (objects: readonly KubeObject[]): Gateway[] => {
      const own = oldestFirst(objects).filter((object) => {
        const isOwn = this.#isOwn(object, classes, cluster);
        if (isFault(isOwn)) ignored.set(object, isOwn);
        return isOwn === true;
      });
      return withoutFaults(own.map((object) => this.#gateways.of(object, cluster)));
    };
    const watch = watchOf(cluster, 'gateways');
    const gateways = [
      ...resolve(watch.list()),
      ...resolve(watch.unavailable()).map((gateway) => ({ ...gateway, refusal: QUARANTINED, ports: [] })),
    ];
    const { settings } = cluster;
    const sockets = settings.gateway.services.enabled
      ? podSockets(gateways, cluster)
      : directSockets(gateways, settings);
    return { ...cluster, classes, gateways, ignored, sockets, parents: parentsOf(gateways) };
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

function ownClasses(cluster: Cluster): Topology['classes'] {
  const classes = new Map<KubeObject, Fault | undefined>();
  for (const object of watchOf(cluster, 'gatewayclasses').list()) {
    const spec = readClass(object);
    if (isFault(spec) || spec.controllerName !== cluster.settings.gateway.controllerName) continue;
    classes.set(
      object,
      spec.parametersRef === undefined
        ? undefined
        : new Fault('InvalidParameters', 'parametersRef is not supported; use settings.gateway'),
    );
  }
  return classes;
}

function parentsOf(gateways: readonly Gateway[]): Topology['parents'] {
  const parents = new Map<string, readonly [Gateway, Parent]>();
  for (const gateway of gateways) {
    for (const parent of [gateway, ...gateway.sets]) {
      const { object } = parent;
      parents.set(parentKey(object.kind, namespaceOf(object), object.metadata.name), [gateway, parent]);
    }
  }
  return parents;
}
