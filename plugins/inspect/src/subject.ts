import type {
  AdmissionLimits,
  ControllerStatus,
  Finding,
  HealthReport,
  Pod,
  Problem,
  Workers,
} from '@haptic/core/contract';
import type { DatedEdit } from './changes/edit-log.ts';
import type { PastState, PromiseProblems } from './extensions.ts';
import type { Change } from './history.ts';
import type { Served } from './served.ts';
import type { TrafficHistory } from './traffic/history.ts';

/** The state that a command inspects: a running controller at one moment, or one render of local files. */
export interface Subject extends Pick<ControllerStatus, 'quarantine' | 'problem' | 'dispatched' | 'gate'> {
  /** Undefined until a configuration is accepted. */
  readonly served: Served | undefined;
  /** Milliseconds since the Unix epoch. */
  readonly now: number;
  readonly signal: AbortSignal;
  /** Validation findings. Only when inspecting local files: a running controller does not serve refused renders. */
  readonly findings?: readonly Finding[];
  readonly fileProblems?: () => readonly Problem[];
  /** Absent when inspecting local files instead of a running controller. */
  readonly live?: Live;
}

export interface Live {
  readonly isLeader: boolean;
  /** Of the installation. Undefined outside of a cluster. */
  readonly namespace?: string | undefined;
  readonly pods: readonly Pod[];
  readonly changes: readonly Change[];
  readonly edits: readonly DatedEdit[];
  readonly read: Workers['read'];
  /** Reads the newest counts. Undefined unless this controller leads. */
  readonly traffic: () => Promise<TrafficHistory | undefined>;
  /** Undefined without the webhook. */
  readonly admission?: AdmissionLimits | undefined;
  /** The duration of `haproxy -c` on the served files. */
  readonly checkMs?: number | undefined;
  /** Undefined without the plugin `impact`. */
  readonly past?: ((at: number, signal: AbortSignal) => Promise<PastState>) | undefined;
  readonly promises?: Pick<PromiseProblems, 'now'> | undefined;
  readonly health: () => Promise<readonly HealthReport[]>;
}

/** An inspection target that has a render to show. */
export interface Serving extends Subject {
  readonly served: Served;
}
