import { query, successfulReplies } from './command.ts';
import { exchange, SocketFailure } from './exchange.ts';

export interface Processes {
  readonly master: number;
  /** Reloads since the master started. */
  readonly reloads: number;
  /** True while the latest reload failed. */
  readonly failed: boolean;
  /** The current worker and old ones. */
  readonly workers: readonly number[];
}

const SHOW_PROCESSES = query(['show', 'proc'], /^#<PID>/);

/** @throws SocketFailure when no master answers. */
export async function showProcesses(path: string, signal?: AbortSignal): Promise<Processes> {
  // The master socket is always interactive: `quit` closes the connection.
  const received = await exchange(path, `${SHOW_PROCESSES.text}; quit`, { timeoutMs: 5_000, signal });
  return parseProcesses(received);
}

export function parseProcesses(received: string): Processes {
  const [text = ''] = successfulReplies([SHOW_PROCESSES], received);
  const master = /^(\d+)\s+master\s+(\d+)(?: \[failed: (\d+)\])?/m.exec(text);
  if (master === null) throw new SocketFailure('`show proc` lists no master');
  return {
    master: Number(master[1]),
    reloads: Number(master[2]),
    failed: Number(master[3] ?? 0) > 0,
    workers: [...text.matchAll(/^(\d+)\s+worker\s/gm)].map((row) => Number(row[1])),
  };
}

export type ReloadReply =
  | { readonly kind: 'loaded' }
  /** HAProxy did not load the configuration; `message` is from its start-up log. */
  | { readonly kind: 'refused'; readonly message: string }
  /** Another reload is still running, e.g. that of a killed agent or the first start of a worker. To be repeated. */
  | { readonly kind: 'busy' }
  /** The reply says neither success nor failure. */
  | { readonly kind: 'garbled' };

/** @throws SocketFailure when there is no reply: the result is unknown. */
export async function requestReload(
  path: string,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<ReloadReply> {
  const isComplete = (reply: string): boolean => BUSY.test(reply);
  return parseReload(await exchange(path, 'reload', { timeoutMs, signal, isComplete }));
}

/** Sent by HAProxy 3.2 and 3.4, which then keep the connection open. HAProxy 3.0 accepts no connection during a reload. */
const BUSY = /^Success=0\n--\nAnother reload is still in progress\.\n/;

export function parseReload(text: string): ReloadReply {
  const verdict = /^Success=([01])\n(?:--\n)?/.exec(text);
  if (verdict === null) return { kind: 'garbled' };
  if (BUSY.test(text)) return { kind: 'busy' };
  if (verdict[1] === '1') return { kind: 'loaded' };
  return { kind: 'refused', message: errorsIn(text.slice(verdict[0].length)) };
}

/** The file with the default of `maxconn`. HAProxy remarks on it if the configuration has its own value, and goes on. */
export const CONNECTIONS_FILE = 'default-connections.cfg';

/** The error lines of a start-up log; all lines where none is marked as an error. */
export function errorsIn(log: string): string {
  const lines = log
    .split('\n')
    .filter((line) => line.trim() !== '' && !line.includes(`/${CONNECTIONS_FILE}:2] : 'maxconn' already`));
  const errors = lines.filter((line) => !/^\[(NOTICE|WARNING)\]/.test(line));
  return (errors.length > 0 ? errors : lines).join('\n').slice(0, 16_384);
}
