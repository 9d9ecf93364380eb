import type { KubeObject, QuarantinedObject, ServedInstead, StoreView } from '../contract/index.ts';
import { keptRevision, type Revisions } from './identity.ts';

/** One object in quarantine. */
export interface Entry extends Omit<QuarantinedObject, 'acceptedRevision' | 'lostAtRestart'> {
  /** The last accepted revision of the object, if it may be served. */
  readonly accepted?: KubeObject;
  /** Milliseconds since the Unix epoch. */
  readonly refusedAt: number;
  /** The configuration and HAProxy version that refused it; see `Basis`. */
  readonly basis: string;
  /** True if the errors named several objects or none, so this one is only a suspect and is retried alone. */
  readonly doubtful: boolean;
}

/** The next fallback for a quarantined object (last valid revision, 503, no routes); undefined after the last. */
export function nextInstead(instead: ServedInstead): ServedInstead | undefined {
  if (instead === 'accepted') return 'unavailable';
  return instead === 'unavailable' ? 'nothing' : undefined;
}

/** Whether the object was deleted. False if the view lacks its watch. */
export function isGone({ watch, object }: Entry, view: StoreView): boolean {
  if (!view.watches.includes(watch) || !view.watch(watch).served) return false;
  return view.watch(watch).get(object.namespace, object.name) === undefined;
}

/** Whether a quarantine entry must be reported again: the refused revision, the reason or the fallback that is served has changed. */
export function reportDiffers(before: Entry, now: Entry): boolean {
  const sameServed =
    before.instead === now.instead &&
    before.accepted?.metadata.resourceVersion === now.accepted?.metadata.resourceVersion;
  return !sameServed || before.revision !== now.revision || before.reason !== now.reason;
}

/** Converts a quarantine entry to the public form used by hooks and the status. */
export function report(
  { watch, object, revision, reason, instead, accepted, since }: Entry,
  revisions: Revisions,
  lostAtRestart: boolean,
): QuarantinedObject {
  const acceptedRevision =
    accepted && (accepted.metadata.resourceVersion ?? keptRevision(object, revisions.of(accepted)));
  return Object.freeze({
    watch,
    object,
    revision: keptRevision(object, revision),
    reason,
    instead,
    ...(acceptedRevision !== undefined && { acceptedRevision }),
    since,
    ...(lostAtRestart && { lostAtRestart }),
  });
}
