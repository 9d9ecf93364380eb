import type { DeclaredCondition } from '@haptic/publish';
import type { Fault } from '../api/common.ts';

/** A condition that is true unless there is a fault. */
export function condition(type: string, fault: Fault | undefined): DeclaredCondition {
  return fault
    ? { ...raised(type, fault), status: 'False' }
    : { type, status: 'True', reason: type, message: '' };
}

/** A condition that is true because of a fault, or in spite of it. */
export function raised(type: string, { reason, message }: Fault): DeclaredCondition {
  return { type, status: 'True', reason, message };
}
