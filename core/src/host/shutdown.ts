import { constants } from 'node:os';
import type { Clock, Log } from '../contract/observability.ts';
import { withDeadline } from '../tools/deadline.ts';
import type { Host } from './host.ts';
import { Cancelled } from '../contract/errors.ts';

/** A step before plugins are disposed, such as turning readiness off or ending the leader term. */
export interface ShutdownStep {
  readonly name: string;
  run(): void | Promise<void>;
}

export interface ShutdownOptions {
  /** Run in this order. */
  readonly steps: readonly ShutdownStep[];
  readonly host: Pick<Host<object>, 'close' | 'pending' | 'undisposed'>;
  readonly log: Log;
  readonly clock: Clock;
  /** Deadline of all steps together. Choose it a little shorter than the time after which the process is killed. */
  readonly deadlineMs: number;
}

/**
 * Stops a process in order. A failed step is logged, and one that hangs gets half of the remaining time. Resolves with the exit
 * status at the deadline at the latest: 0 if everything stopped.
 */
export async function shutdown({ steps, host, log, clock, deadlineMs }: ShutdownOptions): Promise<0 | 1> {
  const start = clock.now();
  const left = (): number => Math.max(0, start + deadlineMs - clock.now());
  let clean = true;
  for (const step of steps) {
    try {
      await withDeadline(async () => await step.run(), { ms: left() / 2, clock });
    } catch (error) {
      clean = false;
      log.error({ step: step.name, err: error }, 'a step of the shutdown failed');
    }
  }
  try {
    await host.close({ deadlineMs: left() });
  } catch (error) {
    clean = false;
    log.error({ err: error }, 'plugins did not stop as they should');
  }
  const hanging = { pending: host.pending(), undisposed: host.undisposed() };
  if (hanging.pending.length > 0 || hanging.undisposed.length > 0) {
    clean = false;
    log.error(hanging, 'the shutdown left this hanging');
  }
  log.info({ durationMs: Math.round(clock.now() - start), clean }, 'stopped');
  return clean ? 0 : 1;
}

const STOP_SIGNALS = ['SIGTERM', 'SIGINT'] as const;

interface StopSignal extends Disposable {
  /** Aborted by the first SIGTERM or SIGINT. */
  readonly signal: AbortSignal;
}

/** Listens for stop signals until disposed. The first one requests an orderly stop, the second one ends the process at once. */
export function stopSignal(): StopSignal {
  const stop = new AbortController();
  const onSignal = (name: NodeJS.Signals): void => {
    if (stop.signal.aborted) process.exit(128 + constants.signals[name]);
    stop.abort(new Cancelled(`stopped by ${name}`));
  };
  for (const name of STOP_SIGNALS) process.on(name, onSignal);
  return {
    signal: stop.signal,
    [Symbol.dispose]() {
      for (const name of STOP_SIGNALS) process.off(name, onSignal);
    },
  };
}
