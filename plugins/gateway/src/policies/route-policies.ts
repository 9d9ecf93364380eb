import { perObject } from '@haptic/collections';
import type { KubeObject } from '@haptic/core/contract';
import { Fault, namespaceOf, type Reference } from '../api/common.ts';
import type { Topology } from '../gateways/topology.ts';
import { find, SharedResult, type Lookups } from '../reading/lookups.ts';
import { POLICY_GROUP, POLICY_KIND } from './policy-spec.ts';
import { NO_POLICIES, within, type Effective } from './precedence.ts';
import { refusedPolicy, resolvePolicy, type Policy, type Services } from './resolve-policy.ts';
import {
  hasTargetingPolicies,
  levelsOf,
  policiesOn,
  quarantinedPolicies,
  type Level,
  type NamedListener,
} from './targets.ts';

export type ServicesOf = (policy: KubeObject, lookups: Lookups<Topology>) => Services;

const results = perObject((_policy: KubeObject) =>
  perObject((_services: ServicesOf) => new SharedResult<Topology, Policy>()),
);

/** Resolves a policy once for all routes of a Gateway. */
export function policyOf(object: KubeObject, services: ServicesOf, outer: Lookups<Topology>): Policy {
  return results(object)(services).get(outer, (lookups) =>
    lookups.ask((cluster) => quarantinedPolicies(cluster).includes(object), namespaceOf(object))
      ? refusedPolicy(object, 'the policy is in quarantine')
      : resolvePolicy(object, services(object, lookups), lookups),
  );
}

/** The policies that hold for one route on one Gateway. */
export class RoutePolicies {
  readonly #route: KubeObject;
  readonly #gateway: KubeObject;
  readonly #services: ServicesOf;
  readonly #lookups: Lookups<Topology>;
  readonly #faults: Fault[];
  #known: Map<string, readonly Policy[]> | undefined;

  /** @param faults Gets the reasons why the route is closed. */
  constructor(
    route: KubeObject,
    gateway: KubeObject,
    services: ServicesOf,
    lookups: Lookups<Topology>,
    faults: Fault[],
  ) {
    this.#route = route;
    this.#gateway = gateway;
    this.#services = services;
    this.#lookups = lookups;
    this.#faults = faults;
  }

  /** The effect of the policies that target a rule, its route, its listener or their owners. */
  of(listener: NamedListener | undefined, rule: string | undefined): Effective {
    return this.#along(listener ? levelsOf(this.#gateway, listener) : [], rule);
  }

  /** Like `of`, without the policies for whole Gateways and ListenerSets. */
  direct({ owner, name }: NamedListener, rule: string | undefined): Effective {
    return this.#along([[owner, name]], rule);
  }

  /** The policy that an ExtensionRef names. Undefined if the rule must be closed. */
  named({ group, kind, name }: Reference): Policy | undefined {
    const closed = (reason: string, message: string): undefined =>
      void this.#faults.push(new Fault(reason, message));
    if (group !== POLICY_GROUP || kind !== POLICY_KIND.kind)
      return closed(
        'InvalidKind',
        `${kind} ${name}: expected a ${POLICY_KIND.kind} of the group ${POLICY_GROUP}`,
      );
    const object = find(this.#lookups, POLICY_KIND.plural, namespaceOf(this.#route), name);
    if (object === undefined) return closed('PolicyNotFound', `there is no ${kind} ${name}`);
    const policy = policyOf(object, this.#services, this.#lookups);
    if (policy.refusal) return closed('InvalidPolicy', `${kind} ${name}: ${policy.refusal.message}`);
    const { unresolved } = policy;
    if (unresolved) this.#faults.push(new Fault(unresolved.reason, `${kind} ${name}: ${unresolved.message}`));
    return policy;
  }

  #along(wider: readonly Level[], rule: string | undefined): Effective {
    if (!this.#lookups.ask(hasTargetingPolicies)) return NO_POLICIES;
    const levels: readonly Level[] = [
      ...wider,
      [this.#route],
      ...(rule ? [[this.#route, rule] as const] : []),
    ];
    return levels.reduce((all, level) => within(all, this.#at(level)), NO_POLICIES);
  }

  #at([target, section]: Level): readonly Policy[] {
    const key = [target.kind, namespaceOf(target), target.metadata.name, section].join(' ');
    if ((this.#known ??= new Map()).has(key)) return this.#known.get(key)!;
    const policies = policiesOn(target, section, this.#lookups).map((object) =>
      policyOf(object, this.#services, this.#lookups),
    );
    // Without the details, which may be another namespace's.
    for (const { refusal, features } of policies)
      if (refusal && features.closed) this.#faults.push(new Fault('InvalidPolicy', features.closed));
    this.#known.set(key, policies);
    return policies;
  }
}
