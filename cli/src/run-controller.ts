import { once } from 'node:events';
import type { Log } from '@haptic/core/contract';
import type { Controller } from '@haptic/core/runtime';
import { shutdown, systemClock } from '@haptic/core/host';
import { Negative } from './exit.ts';

/** Time limit of a shutdown, below the default termination grace period of 30 s. */
const SHUTDOWN_MS = 25_000;

/**
 * Runs the controller until the signal aborts. Then readiness ends first, then the reconcile loop, then the plugins in reverse
 * order.
 *
 * @param delayMs How long the controller goes on working without readiness, so that clients notice before it stops.
 * @throws Negative if something did not stop in time. The log says what.
 */
export async function runController(
  controller: Controller,
  signal: AbortSignal,
  log: Log,
  delayMs = 0,
): Promise<void> {
  const stop = new AbortController();
  const running = controller.run(stop.signal);
  const ended = running.then(
    () => undefined,
    (error: unknown) => error ?? new Error('the reconcile loop ended'),
  );
  const failure = signal.aborted
    ? undefined
    : await Promise.race([ended, once(signal, 'abort').then(() => undefined)]);
  const status = await shutdown({
    steps: [
      {
        name: 'readiness',
        run: async () => {
          controller.announceStop();
          if (failure === undefined) await Promise.race([ended, systemClock.sleep(delayMs)]);
        },
      },
      {
        name: 'reconcile',
        run: async () => {
          stop.abort();
          await ended;
        },
      },
    ],
    host: controller.host,
    log,
    clock: systemClock,
    deadlineMs: SHUTDOWN_MS,
  });
  if (failure !== undefined) throw failure as Error;
  if (status !== 0) throw new Negative();
}
