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
 * The last deployed render, and the last one that all validators passed. `current` in templates, retained `defaults`
 * profiles and everything that is published follow the accepted render.
 */
export class Releases {
  readonly #profiles: ProfileStore;
  /** The render that pods should run: the accepted one, or a newer one that HAProxy has not checked yet. */
  deployed: Release | undefined;
  /** The last render that passed all validators. */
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
   * Makes a release the accepted one. Returns the warnings that the one before did not have, or undefined if the release is
   * older than the accepted one.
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
