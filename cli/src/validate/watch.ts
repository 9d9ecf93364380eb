import { setTimeout as delay } from 'node:timers/promises';
import { Cancelled } from '@haptic/core/contract';
import { EXIT, reportFailure, type ExitCode } from '../exit.ts';
import type { Terminal } from '../terminal.ts';

/** Editors write a file in several steps, so a run waits until there are no more changes. */
const SETTLE_MS = 100;

export interface Watched {
  readonly run: () => Promise<ExitCode>;
  /** Calls the listener when the input of `run` may have changed. */
  readonly onChange: (listener: () => void) => void;
  readonly signal: AbortSignal;
}

/** A notification that is kept until `next` is called. */
class Notifier {
  #isPending = false;
  #waiting: (() => void) | undefined;

  notify(): void {
    this.#isPending = true;
    this.#waiting?.();
  }

  /** Waits for a notification, or returns at once if there was one since the last call. */
  async next(): Promise<void> {
    if (!this.#isPending) await new Promise<void>((resolve) => (this.#waiting = resolve));
    this.#waiting = undefined;
    this.#isPending = false;
  }
}

async function settle(signal: AbortSignal): Promise<void> {
  await delay(SETTLE_MS, undefined, { signal }).catch(() => undefined);
}

/** Runs now and after every change until the signal aborts. Returns the last result. */
export async function runOnChanges(
  { run, onChange, signal }: Watched,
  terminal: Terminal,
): Promise<ExitCode> {
  const notifier = new Notifier();
  onChange(() => notifier.notify());
  signal.addEventListener('abort', () => notifier.notify(), { once: true });
  let last: ExitCode = EXIT.fine;
  while (!signal.aborted) {
    terminal.clear?.();
    try {
      last = await run();
    } catch (error) {
      if (error instanceof Cancelled) break;
      last = reportFailure(error, terminal);
    }
    terminal.err('waiting for changes');
    await notifier.next();
    await settle(signal);
  }
  return last;
}
