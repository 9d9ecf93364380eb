import type { Finding, ProfileStore, Rendered, RenderInput } from '../contract/index.ts';
import type { Trigger } from './changed-objects.ts';

/** A render that may go to the pods. */
export interface Release {
  readonly rendered: Rendered;
  readonly input: RenderInput;
  readonly trigger: Trigger;
  /** The sequence number of the render job. Renders are deployed in this order. */
  readonly job: number;
}

/**
 * Tracks the last deployed render, and the last accepted one, which passed all validators. Only the accepted one determines the
 * template variable `current`, the retained `defaults` profiles, and the statuses and resources written to Kubernetes.
 */
export class Releases {
  readonly #profiles: ProfileStore;
  /** The render that pods should run: the accepted one, or a newer one that HAProxy has not checked yet. */
  deployed: Release | undefined;
  accepted: Release | undefined;
  #warnings: readonly Finding[] = [];

  constructor(profiles: ProfileStore) {
    this.#profiles = profiles;
  }

  /** The inputs of the next render that come from earlier renders. */
  get carried(): Pick<RenderInput, 'current' | 'dispatched' | 'retainedProfiles'> {
    const retainedProfiles = this.#profiles.all;
    const [accepted, deployed] = [this.accepted, this.deployed];
    if (accepted === undefined) return retainedProfiles.length === 0 ? {} : { retainedProfiles };
    const dispatched = deployed === accepted ? undefined : deployed?.rendered.plan;
    return { current: accepted.rendered.plan, retainedProfiles, ...(dispatched && { dispatched }) };
  }

  /**
   * Records a render as the newest that passed all validators. Returns its warnings that the previous one did not have.
   * Does nothing and returns undefined if a newer render is accepted already.
   */
  accept(release: Release, findings: readonly Finding[]): readonly Finding[] | undefined {
    if (release.job < (this.accepted?.job ?? 0)) return undefined;
    const known = new Set(this.#warnings.map(({ message }) => message));
    this.accepted = release;
    this.#warnings = findings;
    this.#profiles.accepted(release.rendered);
    return findings.filter(({ message }) => !known.has(message));
  }
}
