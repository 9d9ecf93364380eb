import type { Outcome, Pod } from './deploy-plan.ts';
import type { FleetFacts } from './render-input.ts';
import type { Digest } from './render-plan.ts';
import { serviceKey, type ServiceKey } from './service-key.ts';

/** A running HAProxy pod. Its agent may not answer yet. */
export interface FoundPod {
  /** `metadata.uid`, which differs for a later pod with the same name. */
  readonly uid: string;
  readonly name: string;
  /** IP address. */
  readonly address: string;
  /** True if the pod is terminating. It serves until it is gone. */
  readonly stops: boolean;
}

/** Finds the HAProxy pods. Absent if the host configuration lists them. */
export interface PodDiscovery {
  /** Calls the listener with all pods, first when they are known and then at each change. Returns a function that stops this. */
  follow(listener: (pods: readonly FoundPod[]) => void): () => void;
}
export const POD_DISCOVERY: ServiceKey<PodDiscovery> = serviceKey('pod-discovery');

/** The HAProxy pods and their state. Provided by the plugin that talks to the agents. */
export interface Fleet {
  pods(): readonly Pod[];
  /** `haproxyVersion` is undefined until a pod answers. The core then uses the version of the validator. */
  facts(): Omit<FleetFacts, 'haproxyVersion'> & { readonly haproxyVersion?: string };
  /** The highest leader epoch (fencing number) that any pod has seen, among the pods that answer in time; 0 if none answers. */
  highestEpoch(signal: AbortSignal): Promise<number>;
  /** Calls the listener when a pod appears, disappears or reports another state. Returns a function that stops this. */
  onChange(listener: () => void): () => void;
  /**
   * Reverts pods that have this plan to their last known good files, unless their own HAProxy loaded the plan, which proves more than
   * `haproxy -c`. An apply in progress ends first, and a queued one is dropped. An unreachable pod is reverted when it answers again,
   * unless it has a newer plan by then. Resolves with an outcome for each pod that had the plan or did not answer.
   * @param accepted The newest valid plan. A pod whose last known good is another plan is not reverted; the next deployment updates it.
   */
  revert(plan: Digest, signal: AbortSignal, accepted?: Digest): Promise<readonly Outcome[]>;
}
export const FLEET: ServiceKey<Fleet> = serviceKey('fleet');
