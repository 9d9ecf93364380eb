import { serviceKey, type ServiceKey } from './service-key.ts';

/** A period of leadership, from getting the Lease to losing it. */
export interface Term {
  readonly leader: boolean;
  readonly epoch: number;
  /** Aborted when the leader term ends. */
  readonly signal: AbortSignal;
}

/** The permanent leader term of a controller that runs without leader election. */
export const ALWAYS_LEADER: Term = Object.freeze({
  leader: true,
  epoch: 1,
  signal: new AbortController().signal,
});

/** Leadership. Without a provider the controller always leads. */
export interface Terms {
  current(): Term;
  /** Calls the listener when a leader term begins or ends. Returns a function that stops this. */
  onChange(listener: () => void): () => void;
  /**
   * Raises the epoch of the current leader term above an epoch that a pod has seen.
   * @throws Cancelled when the term ends or the signal aborts first
   */
  raise(seen: number, signal: AbortSignal): Promise<number>;
}
export const TERM: ServiceKey<Terms> = serviceKey('term');
