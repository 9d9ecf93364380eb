import { once } from 'node:events';
import type { PluginContext } from '@haptic/core/contract';
import {
  countRestarts,
  Elector,
  leaseResource,
  Reflector,
  type KubeConnection,
  type LeaseTerm,
} from '@haptic/kube';
import type { ElectionSettings } from './election-settings.ts';

export interface CandidacyOptions extends Pick<PluginContext, 'clock' | 'log' | 'meter'> {
  readonly kube: KubeConnection;
  readonly leaseName: string;
  readonly settings: ElectionSettings;
  readonly identity: string;
  /** Returns the highest epoch (number of a leader term) that any HAProxy pod has seen. A new term must get a higher one. */
  readonly floor: (signal: AbortSignal) => Promise<number>;
  /** Called when a term begins or ends. */
  readonly changed: () => void;
}

/** Takes part in the election, and watches the Lease so that a hand-over is noticed at once. */
export class Candidacy {
  readonly elector: Elector;
  readonly #lease: Reflector;

  constructor({ kube, leaseName, settings, identity, floor, changed, clock, log, meter }: CandidacyOptions) {
    const { leaseDuration, renewDeadline, retryPeriod } = settings;
    const place = { api: kube.api, namespace: kube.namespace, clock, log };
    this.elector = new Elector({
      ...place,
      name: leaseName,
      identity,
      floor,
      timing: { leaseDuration, renewDeadline, retryPeriod },
      lead: (term) => lead(term, changed),
    });
    this.#lease = new Reflector({
      ...place,
      resource: leaseResource,
      observe: countRestarts(meter, leaseResource.resource),
      fieldSelector: `metadata.name=${leaseName}`,
      handler: {
        replace: () => undefined,
        apply: ({ upserts }) => {
          const [lease] = upserts;
          if (lease !== undefined && isFree(lease['spec'])) this.elector.kick();
        },
        notServed: () => undefined,
      },
    });
  }

  /** Changes the timing. A running term continues. */
  retime({ leaseDuration, renewDeadline, retryPeriod }: ElectionSettings): void {
    this.elector.retime({ leaseDuration, renewDeadline, retryPeriod });
  }

  /** Resolves after the signal aborted and the Lease was handed over. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.elector.run(signal), this.#lease.run(signal)]);
  }
}

/**
 * Calls `changed` when the leader term begins and when it ends. The Lease can be released without waiting for running work: the term's
 * signal cancels that work, or agents refuse its outdated epoch.
 */
async function lead(term: LeaseTerm, changed: () => void): Promise<void> {
  changed();
  if (!term.signal.aborted) await once(term.signal, 'abort');
  changed();
}

function isFree(spec: unknown): boolean {
  const { holderIdentity } = (spec ?? {}) as { readonly holderIdentity?: unknown };
  return holderIdentity === '' || holderIdentity === undefined;
}
