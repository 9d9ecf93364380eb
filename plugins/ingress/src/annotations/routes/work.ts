import type { ReadIngress } from '../readings.ts';
import type { Hosts, Impact } from './hosts.ts';

/** The context for building the routes of one Ingress. */
export interface Work {
  readonly ingress: ReadIngress;
  readonly impact: Impact;
  /** Runs a query about other Ingresses. Later renders repeat it, and build the routes again if the result differs. */
  readonly ask: <T>(question: (hosts: Hosts) => T) => T;
  readonly warn: (reason: string, message: string) => void;
}
