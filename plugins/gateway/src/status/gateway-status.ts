import { isIP } from 'node:net';
import type { DeclaredCondition, PluginStatus } from '@haptic/publish';
import { sameItems } from '@haptic/collections';
import { Fault, GROUP, isFault } from '../api/common.ts';
import { isConflict } from '../gateways/conflicts.ts';
import { portOf, type Gateway, type Parent } from '../gateways/gateway.ts';
import { overlapping } from '../gateways/hosts.ts';
import { isUsable, type GatewayListener } from '../gateways/listener.ts';
import { keyOfParent, type ParentListener } from '../gateways/route-parents.ts';
import type { Model } from '../model.ts';
import { condition, raised } from './conditions.ts';
import { ownStatus, type Part } from './merge.ts';

const MOST_ADDRESSES = 16;
const NO_LISTENER = new Fault('ListenersNotValid', 'no listener is valid');
const NOT_ACCEPTED = new Fault('Invalid', 'the Gateway is not accepted');
const INSECURE = raised(
  'InsecureFrontendValidationMode',
  new Fault('ConfigurationChanged', 'clients without a valid certificate are let in'),
);
const OVERLAPPING = raised(
  'OverlappingTLSConfig',
  new Fault('OverlappingHostnames', 'a request on a connection to another listener gets 421'),
);

/** The status of each ListenerSet, and what it depends on besides the set. */
const known = new WeakMap<Parent, { readonly inputs: readonly unknown[]; readonly status: PluginStatus }>();

/** The statuses of a Gateway and its ListenerSets. */
export class GatewayStatus {
  readonly #gateway: Gateway;
  readonly #model: Model;
  readonly #attachedRoutes: (listener: ParentListener) => number;

  constructor(gateway: Gateway, model: Model, attachedRoutes: (listener: ParentListener) => number) {
    this.#gateway = gateway;
    this.#model = model;
    this.#attachedRoutes = attachedRoutes;
  }

  all(): readonly PluginStatus[] {
    const gateway = this.#gateway;
    const { addresses, fault } = this.#model.reachability.get(gateway)!;
    const accepted = this.#accepted(gateway);
    const unprogrammed = accepted.status === 'True' ? fault : NOT_ACCEPTED;
    const isInsecure = [gateway, ...gateway.sets].some(({ listeners }) =>
      listeners.some(({ clients }) => clients?.isOptional),
    );
    const own = this.#status(gateway, {
      conditions: [
        accepted,
        condition('Programmed', unprogrammed),
        condition('ResolvedRefs', this.#unresolved()),
        ...(isInsecure ? [INSECURE] : []),
      ],
      addresses: addresses
        .slice(0, MOST_ADDRESSES)
        .map((value) => ({ type: isIP(value) ? 'IPAddress' : 'Hostname', value })),
      attachedListenerSets: gateway.sets.filter((set) => !this.#refusal(set)).length,
    });
    const waiting = unprogrammed && new Fault('ParentNotProgrammed', unprogrammed.message);
    return [own, ...gateway.sets.map((set) => this.#ofSet(set, waiting))];
  }

  #ofSet(set: Parent, waiting: Fault | undefined): PluginStatus {
    const inputs: unknown[] = [waiting?.message, this.#gateway.refusal, ...this.#counts(set)];
    for (const listener of set.listeners)
      inputs.push(this.#listenerRefusal(listener)?.message, this.#overlaps(listener));
    if (!sameItems(known.get(set)?.inputs ?? [], inputs)) {
      const conditions = [this.#accepted(set), condition('Programmed', this.#refusal(set) ?? waiting)];
      known.set(set, { inputs, status: this.#status(set, { conditions }) });
    }
    return known.get(set)!.status;
  }

  /** The `attachedRoutes` of each listener. */
  #counts({ object }: Parent): readonly number[] {
    return this.#model.topology.parents.get(keyOfParent(object))!.listeners.map(this.#attachedRoutes);
  }

  #status(parent: Parent, status: Part): PluginStatus {
    const counts = this.#counts(parent);
    const listeners = parent.listeners.map((listener, index) => this.#listener(listener, counts[index]!));
    return ownStatus(parent.object, status, listeners);
  }

  #unresolved(): Fault | undefined {
    const { clientCertificate, listeners } = this.#gateway;
    if (isFault(clientCertificate)) return clientCertificate;
    const listener = listeners.find(({ unresolved }) => unresolved);
    return (
      listener && new Fault('ListenersNotResolved', `listener ${listener.name} has an invalid reference`)
    );
  }

  #accepted(parent: Parent): DeclaredCondition {
    const refusal = this.#refusal(parent);
    const names = parent.listeners
      .filter((listener) => this.#listenerRefusal(listener))
      .map(({ name }) => name);
    if (refusal || names.length === 0) return condition('Accepted', refusal);
    return raised('Accepted', new Fault('ListenersNotValid', `invalid listeners: ${names.join(', ')}`));
  }

  /**
   * Why a Gateway or ListenerSet is not `Accepted`; undefined if it is. A missing certificate does not prevent acceptance, since its issuer
   * may be waiting for that condition. A missing ReferenceGrant can prevent it only for a ListenerSet.
   */
  #refusal(parent: Parent): Fault | undefined {
    const lacksGrant = (listener: GatewayListener): boolean =>
      parent !== this.#gateway && !isUsable(listener) && listener.unresolved?.reason === 'RefNotPermitted';
    const hasListener = parent.listeners.some(
      (listener) => !this.#listenerRefusal(listener) && !lacksGrant(listener),
    );
    return parent.refusal ?? (hasListener ? undefined : NO_LISTENER);
  }

  #listenerRefusal(listener: GatewayListener): Fault | undefined {
    const port = portOf(this.#gateway, listener);
    return [listener.refusal, port && this.#model.topology.sockets.get(port)].find(isFault);
  }

  #listener(listener: GatewayListener, attachedRoutes: number): Part {
    const refusal = this.#listenerRefusal(listener);
    const conflict = isConflict(refusal) ? refusal : undefined;
    const obstacle =
      refusal ?? this.#gateway.refusal ?? (isUsable(listener) ? undefined : listener.unresolved);
    return {
      name: listener.name,
      supportedKinds: listener.kinds.map((kind) => ({ group: GROUP, kind })),
      attachedRoutes,
      conditions: [
        condition('Accepted', refusal),
        condition('ResolvedRefs', listener.unresolved),
        condition('Programmed', conflict ?? (obstacle && new Fault('Invalid', obstacle.message))),
        conflict ? raised('Conflicted', conflict) : condition('Conflicted', new Fault('NoConflicts', '')),
        ...(!refusal && this.#overlaps(listener) ? [OVERLAPPING] : []),
      ],
    };
  }

  #overlaps(listener: GatewayListener): boolean {
    const port = listener.protocol === 'HTTPS' ? portOf(this.#gateway, listener) : undefined;
    return port !== undefined && overlapping(port).has(listener);
  }
}
