import type { ControllerStatus, Finding, HealthReport, Pod, Problem, Workers } from '@haptic/core/contract';
import type { Change } from './history.ts';
import type { Served } from './served.ts';

/** The state that a command inspects: a running controller at one moment, or one render of folders. */
export interface Subject extends Pick<ControllerStatus, 'quarantine' | 'problem' | 'dispatched' | 'gate'> {
  /** Undefined until a configuration is accepted. */
  readonly served: Served | undefined;
  /** Milliseconds since the epoch. */
  readonly now: number;
  readonly signal: AbortSignal;
  /** Findings of the judges. Only for folders: a running controller does not serve refused renders. */
  readonly findings?: readonly Finding[];
  readonly fileProblems?: () => readonly Problem[];
  /** Absent when inspecting local files instead of a running controller. */
  readonly live?: Live;
}

export interface Live {
  readonly isLeader: boolean;
  readonly pods: readonly Pod[];
  readonly changes: readonly Change[];
  readonly read: Workers['read'];
  readonly health: () => Promise<readonly HealthReport[]>;
}

/** A subject with a render. */
export interface Serving extends Subject {
  readonly served: Served;
}
