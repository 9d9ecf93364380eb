import type { ProposalAnswer } from '@haptic/core/contract';
import type { ReviewAnswer, ReviewRequest } from './review.ts';

export const GATEWAY_GROUP = 'gateway.networking.k8s.io';

/** The reasons of Events about mistakes in the object itself. All others may pass when further objects arrive. */
const MISTAKES = new Set(['Invalid', 'UnsupportedValue']);

/** Denies a route or policy with a mistake, which fails no render, and warns of its other faults. */
export function withOwnFaults(
  { resource: { group, resource } }: ReviewRequest,
  { events = [] }: Extract<ProposalAnswer, { allowed: true }>,
  warnings: readonly string[],
): ReviewAnswer {
  if (group !== GATEWAY_GROUP && resource !== 'haproxyroutepolicies') return { allowed: true, warnings };
  const mistakes = events.filter(({ reason }) => MISTAKES.has(reason));
  if (mistakes.length > 0)
    return {
      allowed: false,
      code: 403,
      message: [...new Set(mistakes.map(({ message }) => message))].join('; '),
    };
  return {
    allowed: true,
    warnings: [...warnings, ...events.map(({ reason, message }) => `${reason}: ${message}`)],
  };
}
