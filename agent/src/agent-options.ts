import type { Clock, Log } from '@haptic/core/contract';
import type { EnabledPlugin } from '@haptic/core/host';
import type { Durability } from './files/durable.ts';
import type { AgentHooks } from './hooks.ts';
import type { Step } from './steps.ts';

export interface AgentOptions {
  /** The agent writes only to this folder and to the socket folder. */
  readonly baseDir: string;
  readonly socketDir: string;
  readonly version: string;
  /** Must include the `api` plugin. `runAgent` adds the built-in plugins. */
  readonly plugins: readonly EnabledPlugin<AgentHooks>[];
  readonly log: Log;
  readonly clock?: Clock;
  /** Milliseconds, default 60 s. */
  readonly reloadTimeout?: number;
  /** Shortest time between two reloads in milliseconds, default 0. */
  readonly reloadIntervalMin?: number;
  /** How long the deletion of an unused map entry waits for running requests, milliseconds, default 30 s. */
  readonly longestResponse?: number;
  /** `power` syncs every write to the disk. The default, `process`, survives only the death of processes. */
  readonly durability?: Durability;
  /** How often the agent checks which HAProxy worker runs, milliseconds, default 1 s. */
  readonly watchInterval?: number;
  /** Called at each step of an apply. */
  readonly onStep?: (step: Step) => void;
}
