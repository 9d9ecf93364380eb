import { OWN_ANSWERS } from '@haptic/agent/protocol';
import { featureTitle } from '../feature-words.ts';

/** Why HAProxy answered by itself. A reason that the protocol does not list is the name of a feature. */
export function ownAnswerText(reason: string): string {
  return Object.hasOwn(OWN_ANSWERS, reason)
    ? OWN_ANSWERS[reason as keyof typeof OWN_ANSWERS]
    : `the feature "${featureTitle(reason)}" answered`;
}
