import { ANNOTATION_INVALID } from '@haptic/core/contract';
import { objectRef, type RouteWarning } from '@haptic/routing';
import type { Outcome } from './outcome.ts';
import type { ReadIngress } from './readings.ts';

const MOST_EVENTS = 20;

/** Events for the annotations that have a problem, the gravest first. */
export function eventsOf({ object, rules }: ReadIngress): RouteWarning[] {
  if (rules.every(({ effect }) => effect.outcomes.length === 0)) return [];
  const byService = new Map(rules.map(({ service, effect }) => [service, effect.outcomes]));
  return [...byService].flatMap(([service, outcomes]) =>
    outcomes
      .toSorted((a, b) => gravity(b) - gravity(a))
      .slice(0, MOST_EVENTS)
      .map((outcome) => ({
        object: objectRef(outcome.on === 'service' ? service! : object),
        reason: reasonOf(outcome),
        message: `${outcome.name}: ${outcome.message}${effectOf(outcome)}`,
      })),
  );
}

function effectOf({ closes, isPartial }: Outcome): string {
  if (closes) return '; the routes answer 503';
  return isPartial ? '' : '; it has no effect';
}

function gravity(outcome: Outcome): number {
  return 2 * Number(reasonOf(outcome) === ANNOTATION_INVALID) + Number(outcome.closes);
}

/**
 * The Event reason for an annotation's problem. A reference to a missing object has a separate reason, which the admission webhook lets
 * pass: a Secret may be created just after its Ingress.
 */
function reasonOf({ kind, closes }: Outcome): string {
  if (kind === 'missing') return 'AnnotationObjectMissing';
  return kind === 'invalid' || closes ? ANNOTATION_INVALID : 'AnnotationIgnored';
}
