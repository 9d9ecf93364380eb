import type { KubeObject } from './object.ts';
import { serviceKey, type ServiceKey } from './service-key.ts';
import type { StoreView } from './view.ts';

/** The objects of one kind that this controller serves, for writing load balancer addresses to their status. */
export interface Served {
  /** Accepted objects, which get the addresses. */
  readonly objects: readonly KubeObject[];
  /** Quarantined objects that have no earlier valid revision. Their status is left unchanged. */
  readonly unavailable: readonly KubeObject[];
  /** The members of `objects` that were taken over from another controller. All addresses in their status are replaced by ours. */
  readonly adopted?: ReadonlySet<KubeObject>;
}

/** A kind with addresses in `status.loadBalancer.ingress`. */
export interface ReachableKind {
  readonly apiVersion: string;
  readonly kind: string;
  /** Plural name, as in a watch: `ingresses`. */
  readonly resources: string;
  /** Selects the served objects. Pure; must return the same object for the same snapshot. */
  served(view: StoreView): Served;
}

/** Provided by the plugin that writes addresses into statuses. Plugins that read a kind add it during `setup`. */
export interface ReachableKinds {
  add(kind: ReachableKind): void;
}
export const REACHABLE_KINDS: ServiceKey<ReachableKinds> = serviceKey('reachable-kinds');
