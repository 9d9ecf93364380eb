import type { ReadIngress } from '../readings.ts';
import type { Hosts } from './hosts.ts';

/** The surroundings in which the routes of one Ingress are built. */
export interface Work {
  readonly ingress: ReadIngress;
  /** Asks about other Ingresses. Later renders repeat the question, and build the routes again if the answer differs. */
  readonly ask: <T>(question: (hosts: Hosts) => T) => T;
  readonly warn: (reason: string, message: string) => void;
}
