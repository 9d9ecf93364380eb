import { PluginError } from '../contract/errors.ts';
import type { Clock } from '../contract/observability.ts';
import { DeadlineExceeded, withDeadline } from '../tools/deadline.ts';
import type { PendingRuns } from './pending.ts';
import type { PluginRecord } from './plugin-record.ts';

export interface DisposalOptions {
  readonly clock: Clock;
  readonly pending: PendingRuns;
  readonly deadlineMs: number;
}

/**
 * Disposes plugins in reverse order, each after its running taps have finished. A plugin that hangs gets at most half of the
 * remaining time, which leaves time for the others.
 */
export async function disposeAll(
  records: readonly PluginRecord[],
  options: DisposalOptions,
): Promise<PluginError[]> {
  const { clock, deadlineMs } = options;
  const end = clock.now() + deadlineMs;
  const failures: PluginError[] = [];
  for (const record of records.toReversed()) {
    const half = Math.max(0, end - clock.now()) / 2;
    failures.push(...(await disposeOne(record, half, options)));
  }
  return failures;
}

async function disposeOne(
  record: PluginRecord,
  ms: number,
  options: DisposalOptions,
): Promise<PluginError[]> {
  const { clock, pending } = options;
  const failures: PluginError[] = [];
  const bounded = async (ms: number, work: () => Promise<unknown>): Promise<void> => {
    try {
      await withDeadline(work, { ms, clock });
    } catch (cause) {
      if (!(cause instanceof DeadlineExceeded)) throw cause;
      failures.push(...hanging(record.name, pending, cause));
    }
  };
  await bounded(ms / 2, () => pending.settled(record.name));
  await bounded(ms / 2, async () => {
    failures.push(...(await pending.track(record.name, 'dispose', record.dispose())));
  });
  return failures;
}

/** Builds one error for each hook call that a plugin has not finished by the shutdown deadline. */
function hanging(plugin: string, pending: PendingRuns, cause: DeadlineExceeded): PluginError[] {
  return pending
    .list()
    .filter((run) => run.plugin === plugin)
    .map(({ hook, runningMs }) => {
      const message = `${hook} still runs after ${(runningMs / 1000).toFixed(1)} s`;
      return new PluginError('PLUGIN_TIMEOUT', plugin, message, { hook, cause });
    });
}
