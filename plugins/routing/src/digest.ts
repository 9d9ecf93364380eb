import { hash } from 'node:crypto';

/** A name for content. Long enough to make collisions infeasible, also for an attacker who chooses the content. */
export function digest(text: string): string {
  return hash('sha256', text).slice(0, 40);
}
