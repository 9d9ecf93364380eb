import type { DeclaredCondition } from '@haptic/publish';
import type { Fault } from '../api/common.ts';

/** A condition that is true unless there is a fault. */
export function condition(type: string, fault: Fault | undefined): DeclaredCondition {
  return fault
    ? { ...raised(type, fault), status: 'False' }
    : { type, status: 'True', reason: type, message: '' };
}

/** A condition with the status True, and the reason and message of a fault. */
export function raised(type: string, { reason, message }: Fault): DeclaredCondition {
  return { type, status: 'True', reason, message };
}
