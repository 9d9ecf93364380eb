import { redactText, type PlannedEvent, type QuarantinedObject, z } from '@haptic/core/contract';
import type { Occurrence } from '@haptic/kube';
import { sha256 } from '@haptic/core/tools';
import type { ConfigVerdict } from '../config-status/verdict.ts';
import { configRef } from '../names.ts';

/** Makes the Event for a warning that a render reports about an object. */
export function plannedOccurrence({ object, reason, message }: PlannedEvent): Occurrence {
  return { regarding: object, type: 'Warning', reason, action: 'Render', note: redactText(message) };
}

const INSTEAD = {
  accepted: 'its last accepted revision is served',
  unavailable: 'its routes answer 503',
  nothing: 'nothing of it is served',
} as const;

export function quarantinedOccurrence({
  object,
  reason,
  instead,
  lostAtRestart = false,
}: QuarantinedObject): Occurrence {
  const later =
    lostAtRestart && instead === 'accepted' ? '; after a restart its routes would answer 503' : '';
  // HAProxy's message may be long, so the effect on the object comes first.
  const note = `refused, ${INSTEAD[instead]}${later}: ${redactText(reason)}`;
  return { regarding: object, type: 'Warning', reason: 'Quarantined', action: 'Validate', note };
}

/** The Event for an object that leaves the quarantine; undefined if it was deleted. */
export function releasedOccurrence({
  object,
  because,
}: QuarantinedObject & { readonly because: 'mended' | 'deleted' }): Occurrence | undefined {
  if (because === 'deleted') return undefined;
  const note = 'it is accepted again';
  return { regarding: object, type: 'Normal', reason: 'Accepted', action: 'Validate', note };
}

export function configOccurrence({ version, reason, errors }: ConfigVerdict): Occurrence {
  const isAccepted = reason === 'ValidationSucceeded';
  return {
    regarding: configRef(version),
    type: isAccepted ? 'Normal' : 'Warning',
    reason,
    action: 'Validate',
    note: isAccepted
      ? `generation ${version.generation} serves`
      : `generation ${version.generation} does not serve: ${errors.join('\n')}`,
  };
}

/** The persisted digests of Events already emitted for ongoing problems, newest last. */
export const reportedEvents = z.strictObject({ version: z.literal(1), told: z.array(z.string()) });
export const NONE_REPORTED: z.output<typeof reportedEvents> = { version: 1, told: [] };

/** Remembers written Events over terms, so that a new leader does not repeat them. */
export interface EventMemory {
  /** @throws Retry if the state cannot be read */
  recall(term: AbortSignal): Promise<readonly string[]>;
  keep(told: readonly string[]): void;
}

/** Maximum number of stored Event digests. The next leader repeats the Events whose digests did not fit. */
const MOST_KEPT = 3_000;

export function latest(told: Iterable<string>): readonly string[] {
  return [...told].slice(-MOST_KEPT);
}

/** Identifies an Event, to avoid repeating it. @param about Tells equal Events apart, e.g. by the revision of a quarantined object. */
export function digestOf(occurrence: Occurrence, about = ''): string {
  const { regarding, type, reason, action, note } = occurrence;
  const { apiVersion, kind, namespace, name, uid } = regarding;
  const text = JSON.stringify([apiVersion, kind, namespace, name, uid, type, reason, action, note, about]);
  return sha256(text).slice(0, 16);
}
