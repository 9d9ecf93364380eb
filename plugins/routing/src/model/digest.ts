import { hash } from 'node:crypto';

/** A content hash for use in names. Long enough that even an attacker who chooses the content cannot find a collision. */
export function digest(text: string): string {
  return hash('sha256', text).slice(0, 40);
}
