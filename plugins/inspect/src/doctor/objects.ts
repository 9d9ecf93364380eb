import { redactText, type PlannedEvent, type QuarantinedObject } from '@haptic/core/contract';
import type { Served } from '../served.ts';
import type { Diagnosis } from './diagnosis.ts';
import { GATEWAY_ADVICE } from './gateway-reasons.ts';
import { annotationIn, edit, REASONS_BY_TOPIC, type Reason } from './reasons.ts';

const REASONS = new Map<string, Partial<Reason>>(
  [GATEWAY_ADVICE, ...Object.values(REASONS_BY_TOPIC)].flatMap((reasons) => Object.entries(reasons)),
);

export function ofEvent(served: Served, { object, reason, message }: PlannedEvent): Diagnosis {
  const known = REASONS.get(reason) ?? {};
  const {
    severity = /\b50[03]\b/.test(message) ? 'error' : 'warning',
    advice = `a template or plugin of your own reports this; search it for "${reason}" to see what it expects`,
    command = edit,
  } = known;
  const annotation = annotationIn(message);
  return {
    severity,
    reason,
    subject: served.describe(object, annotation === undefined ? [] : ['metadata', 'annotations', annotation]),
    message: redactText(message),
    next: nextStep(served, [advice, command(object, message)].filter(Boolean).join(': ')),
  };
}

const INSTEAD = {
  accepted: 'its last accepted revision is served',
  unavailable: 'its routes answer 503',
  nothing: 'nothing of it is served',
} as const;

export function ofQuarantined(served: Served, { object, reason, instead }: QuarantinedObject): Diagnosis {
  return {
    severity: 'error',
    reason: 'Quarantined',
    subject: served.describe(object),
    message: `it was refused, so ${INSTEAD[instead]}: ${redactText(reason)}`,
    next: nextStep(served, `correct it; it is tried again at once: ${edit(object)}`),
  };
}

/** Adapts the suggested fix for objects read from files, where kubectl commands do not apply. */
function nextStep({ isOfFolders }: Served, advice: string): string {
  return isOfFolders ? advice.replace(/: kubectl .*/s, '') : advice;
}
