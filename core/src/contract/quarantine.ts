import type { ObjectRef } from './object.ts';

/**
 * What is served instead of a quarantined object. `accepted`: its last valid revision. `unavailable`: its routes answer 503.
 * `nothing`: the object is left out, for example because even the 503 routes fail validation.
 */
export type ServedInstead = 'accepted' | 'unavailable' | 'nothing';

/** A watched object that a validator, a pod or a template refused. Other objects are served normally. */
export interface QuarantinedObject {
  readonly watch: string;
  readonly object: ObjectRef;
  /** Identifies the refused version of the object; a new version is retried. Empty if it would reveal a Secret's data. */
  readonly revision: string;
  /** The message of the refusal, mostly HAProxy's. */
  readonly reason: string;
  readonly instead: ServedInstead;
  /** `metadata.resourceVersion` of the served revision, or a digest if it has none. */
  readonly acceptedRevision?: string;
  /** Milliseconds since the Unix epoch. */
  readonly since: number;
  /** True if the last valid revision is too large or sensitive to persist. After a restart the object's routes answer 503. */
  readonly lostAtRestart?: boolean;
}

export interface QuarantineChange {
  readonly added: readonly QuarantinedObject[];
  /** Objects whose quarantine entry changed: another refused revision, reason or fallback. */
  readonly changed: readonly QuarantinedObject[];
  readonly released: readonly (QuarantinedObject & { readonly because: 'mended' | 'deleted' })[];
  /** All objects in quarantine. */
  readonly all: readonly QuarantinedObject[];
}
