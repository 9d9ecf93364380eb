import type { Clock, Meter } from '@haptic/core/contract';
import type { AgentOptions } from './agent-options.ts';
import { Applier } from './apply/applier.ts';
import { Fence } from './apply/fence.ts';
import { Loader } from './apply/loader.ts';
import { Waiters } from './apply/waiters.ts';
import { WorkerChanges } from './apply/worker-changes.ts';
import { WorkerRecordFile } from './apply/worker-record.ts';
import { WorkerWatch } from './apply/worker-watch.ts';
import { PlanStore } from './files/plan-store.ts';
import { TreeStore } from './files/tree-store.ts';
import { ReadyConnection } from './haproxy/ready-connection.ts';
import type { AgentHooks } from './hooks.ts';
import { DEFERRED_DELETES } from './metrics/definitions.ts';
import { Pod } from './plugins/pod.ts';
import { layout } from './protocol/index.ts';
import { DeferredDeletes } from './runtime/deferred-deletes.ts';

export type ModuleOptions = Omit<AgentOptions, 'plugins' | 'clock' | 'watchInterval' | 'version'>;

export interface ModuleContext {
  readonly hooks: AgentHooks;
  readonly clock: Clock;
  readonly meter: Meter;
  /** Aborted when the agent stops. */
  readonly signal: AbortSignal;
}

export type AgentModules = ReturnType<typeof agentModules>;

export function agentModules(options: ModuleOptions, { hooks, clock, meter, signal }: ModuleContext) {
  const { baseDir, socketDir, log, durability = 'process', onStep = () => {} } = options;
  const paths = layout(baseDir, socketDir);
  const trees = new TreeStore({ baseDir, durability, onStep, log });
  const plans = new PlanStore(baseDir, durability, log);
  const fence = new Fence(baseDir, durability, log);
  const record = new WorkerRecordFile(baseDir, durability, log);
  const waiters = new Waiters();
  const changed = (): void => {
    waiters.wake();
    measureDeletes();
  };
  const ready = new ReadyConnection(paths.workerSocket, signal);
  const watch = new WorkerWatch({
    ready,
    layout: paths,
    trees,
    record,
    clock,
    changed: (pid) => {
      log.info({ worker: pid }, pid === 0 ? 'HAProxy does not answer' : 'another HAProxy worker answers');
      changed();
    },
  });
  const deferred = new DeferredDeletes({ socket: paths.workerSocket, clock, log, signal, changed });
  const measureDeletes = (): void => meter.gauge(DEFERRED_DELETES, deferred.names.length);
  const common = { layout: paths, trees, plans, record, ready, deferred, clock, log, meter, onStep, signal };
  const pod = new Pod(common);
  const applier = new Applier({
    ...common,
    fence,
    watch,
    waiters,
    changes: new WorkerChanges({ ...common, longestResponse: options.longestResponse ?? 30_000 }),
    loader: new Loader({
      ...common,
      reloadTimeout: options.reloadTimeout ?? 60_000,
      reloadIntervalMin: options.reloadIntervalMin ?? 0,
    }),
    verify: (request) => hooks.verify.promise(request),
    hasVerifiers: () => hooks.verify.taps.length > 0,
    applied: (answer, mode) => {
      measureDeletes();
      pod.applied();
      hooks.applied.call(answer, mode);
    },
  });
  return { ...common, fence, watch, waiters, applier, pod };
}
