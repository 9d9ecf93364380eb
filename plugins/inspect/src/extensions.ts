import { serviceKey, type ServiceKey } from '@haptic/core/contract';
import type { Diagnosis } from './doctor/diagnosis.ts';
import type { Served } from './served.ts';
import type { HttpRequest } from './why/request.ts';

/** What a change does to a share of one host's requests. */
export interface TrafficStatement {
  readonly host: string;
  readonly percent: number;
  /** False if `percent` is only the most. */
  readonly isCertain: boolean;
  /** A `repair` concerns requests that fail now. */
  readonly tone: 'harm' | 'change' | 'repair';
  /** The new answer, if it changes. */
  readonly status?: number;
  readonly service?: string;
  readonly text: string;
}

export interface TrafficImpact {
  /** The sampled requests of the hosts that the change touches. */
  readonly sampled: number;
  /** False if only a part of the sample could be checked. */
  readonly isWhole: boolean;
  readonly statements: readonly TrafficStatement[];
}

/** Tells `haptic diff` what a change does to real traffic. Undefined without a sample. */
export const TRAFFIC_IMPACT: ServiceKey<
  (before: Served, after: Served, signal: AbortSignal) => Promise<TrafficImpact | undefined>
> = serviceKey('traffic-impact');

/** Tells `haptic doctor`, the page and `haptic diff` about promises. */
export interface PromiseProblems {
  /** The promises that have stopped holding. */
  now(): readonly Diagnosis[];
  /** The promises that a change would break. */
  ofChange(before: Served, after: Served, signal: AbortSignal): Promise<readonly Diagnosis[]>;
}
export const PROMISE_PROBLEMS: ServiceKey<PromiseProblems> = serviceKey('promise-problems');

/** A deployment that altered the answer to a request. */
export interface PastChange {
  /** Milliseconds since the Unix epoch. */
  readonly at: number;
  /** The answers in words. */
  readonly before: string;
  readonly after: string;
  /** Whether the config or a library changed. */
  readonly isOfConfig: boolean;
  readonly objects: readonly {
    readonly object: string;
    readonly change: 'created' | 'updated' | 'deleted';
    /** The object before the change, as YAML. Absent for a new one, a Secret and a ConfigMap. */
    readonly manifest?: string | undefined;
  }[];
  /** The number of further objects. */
  readonly more: number;
}

export interface PastChanges {
  /** The change that led to the answer, and the one that ended it. */
  readonly began: PastChange | undefined;
  readonly ended: PastChange | undefined;
  /** False if the host had too many changes to search them all. */
  readonly isWhole: boolean;
}

export interface PastState {
  readonly served: Served;
  changesOf(request: HttpRequest): Promise<PastChanges>;
}

/** Tells `haptic why --at` and the page what was served at a time, in milliseconds since the Unix epoch. @throws Refused */
export const PAST: ServiceKey<(at: number, signal: AbortSignal) => Promise<PastState>> = serviceKey('past');
