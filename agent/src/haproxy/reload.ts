import type { Clock } from '@haptic/core/contract';
import { SocketFailure } from './exchange.ts';
import { requestReload } from './master-socket.ts';
import { workerIdentity, type WorkerIdentity } from './worker-socket.ts';

export interface HaproxySockets {
  /** Absolute paths. */
  readonly master: string;
  readonly worker: string;
}

export type ReloadResult =
  | { readonly kind: 'loaded'; readonly worker: WorkerIdentity }
  | { readonly kind: 'refused'; readonly message: string }
  /** The new worker runs another configuration than requested, e.g. because the supervisor restarted HAProxy on fallback files. */
  | { readonly kind: 'other'; readonly message: string }
  /** HAProxy did not answer in time. */
  | { readonly kind: 'unknown'; readonly message: string };

export interface ReloadOptions {
  readonly sockets: HaproxySockets;
  /** The config digest (`HAPTIC_TEXT`) that the new worker must report. */
  readonly textId: string;
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Pause between attempts. HAProxy 3.0 refuses connections for some milliseconds after each reload. */
const RETRY_MS = 50;

const WITHOUT_RESULT = {
  busy: 'another reload is still in progress',
  garbled: 'the reply to `reload` is neither success nor failure',
} as const;

/**
 * Reloads HAProxy and verifies the result: the master must report success, and a new worker with the expected config
 * digest must answer. After a broken connection the reload is requested again, which does no harm. Callers must not
 * reload concurrently.
 */
export async function reload(options: ReloadOptions): Promise<ReloadResult> {
  const { sockets, clock, signal } = options;
  const deadline = clock.now() + options.timeoutMs;
  let message = 'no attempt was made';
  while (clock.now() < deadline) {
    const before = await identityOrNothing(sockets.worker, signal);
    try {
      const reply = await requestReload(sockets.master, Math.max(1, deadline - clock.now()), signal);
      if (reply.kind === 'refused') return reply;
      if (reply.kind === 'loaded') return await confirm(options, before);
      message = `${sockets.master}: ${WITHOUT_RESULT[reply.kind]}`;
    } catch (error) {
      if (!(error instanceof SocketFailure)) throw error;
      message = error.message;
    }
    signal.throwIfAborted();
    await clock.sleep(RETRY_MS, signal);
  }
  return { kind: 'unknown', message };
}

/** After `Success=1` the new worker usually answers at once; on a busy machine it may take longer. */
async function confirm(options: ReloadOptions, before: WorkerIdentity | undefined): Promise<ReloadResult> {
  const { clock, signal, sockets, textId } = options;
  const deadline = clock.now() + 5_000;
  for (;;) {
    const worker = await identityOrNothing(sockets.worker, signal);
    if (worker !== undefined && worker.pid !== before?.pid) {
      if (worker.textId === undefined || worker.textId === textId) return { kind: 'loaded', worker };
      return { kind: 'other', message: `the new worker loaded text ${worker.textId}, expected ${textId}` };
    }
    if (clock.now() >= deadline) {
      return { kind: 'unknown', message: `${sockets.worker}: the new worker does not answer there` };
    }
    await clock.sleep(RETRY_MS, signal);
  }
}

async function identityOrNothing(path: string, signal: AbortSignal): Promise<WorkerIdentity | undefined> {
  try {
    return await workerIdentity(path, signal);
  } catch (error) {
    if (error instanceof SocketFailure) return undefined;
    throw error;
  }
}
