import { Option, type Command } from 'commander';
import { Retry } from '@haptic/core/contract';
import { stopSignal } from '@haptic/core/host';
import type { KubeconfigChoice } from '@haptic/upgrade/connect';
import { milliseconds, shared } from './flags.ts';

/** Flags of commands that work on a cluster and end by themselves. */
export interface ClusterFlags extends KubeconfigChoice {
  readonly timeout: number;
  readonly output: 'text' | 'json';
}

export function addClusterFlags(command: Command, timeout: string): Command {
  return command
    .addOption(shared.kubeconfig())
    .addOption(shared.context())
    .addOption(
      new Option('--timeout <duration>', 'give up after this time')
        .argParser(milliseconds)
        .default(milliseconds(timeout), timeout),
    )
    .addOption(shared.output());
}

export function expectChartVersion(): Option {
  return new Option(
    '--expect-chart-version <version>',
    'fail unless the chart of this program has this version',
  );
}

/** The longest delay that timers of Node.js support. */
const LONGEST_MS = 2 ** 31 - 1;

/** Runs the work until Ctrl-C or the timeout aborts it. */
export async function withTimeout<T>(ms: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  using stop = stopSignal();
  const timeout = AbortSignal.timeout(Math.min(Math.ceil(ms), LONGEST_MS));
  try {
    return await work(AbortSignal.any([stop.signal, timeout]));
  } catch (error) {
    if (!timeout.aborted) throw error;
    throw new Retry(`timed out after ${ms / 1000} s: ${(error as Error).message}`);
  }
}
