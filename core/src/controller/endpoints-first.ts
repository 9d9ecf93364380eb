import type { Prepared } from './config-gate.ts';
import type { Rollout } from './rollout.ts';
import type { LoopContext } from './state.ts';
import type { RequeueAfter } from './work-queue.ts';

/**
 * Sends changed endpoints to the pods while renders wait for HAProxy's check. It renders the live objects, and takes
 * only the servers from the result. The other validators must pass the render, because they may have rules about
 * servers.
 */
export function sendEndpointsFirst(context: LoopContext, serving: Prepared, rollout: Rollout): RequeueAfter {
  const { state, jobs, pipeline, quarantine } = context;
  const change = state.unsentEndpoints;
  if (change === undefined || !state.isLeading || jobs.isRunning('endpoints')) return {};
  state.unsentEndpoints = undefined;
  const [live, job] = [state.renderInput(serving), state.startJob()];
  const input = { ...live, view: quarantine.effective(live) };
  jobs.start('endpoints', {
    signal: state.signal,
    run: (signal) => pipeline.renderIfOthersPass(input, { signal, caller: 'reconcile' }),
    done: (rendered) => {
      if (state.isStale(job)) state.unsentEndpoints ??= change;
      else if (rendered) rollout.deployEndpoints({ rendered, input, job, trigger: change.trigger });
      return { endpoints: 0 };
    },
    // Ignore the error here: the full reconcile reports it.
    failed: () => ({ endpoints: 0 }),
  });
  return {};
}
