import { query, send } from './command.ts';
import { SocketFailure } from './exchange.ts';

/** Which worker process answers on the worker socket, and which configuration it loaded. */
export interface WorkerIdentity {
  readonly pid: number;
  readonly version: string;
  /** Seconds since the Unix epoch. */
  readonly startedAt: number;
  /** The config digest that haproxy.cfg sets as `HAPTIC_TEXT`; undefined if it sets none. */
  readonly textId: string | undefined;
}

export const SHOW_INFO = query(['show', 'info'], /^Name: /);

/** The commands whose replies `parseIdentity` reads. */
export const IDENTITY_QUERIES = [
  SHOW_INFO,
  query(['show', 'env', 'HAPTIC_TEXT'], /^HAPTIC_TEXT=|^Variable not found$/),
] as const;

/** @throws SocketFailure when no worker answers. */
export async function workerIdentity(path: string, signal?: AbortSignal): Promise<WorkerIdentity> {
  return parseIdentity(path, await send(path, IDENTITY_QUERIES, { timeoutMs: 5_000, signal }));
}

/** @throws SocketFailure when the replies name no process. */
export function parseIdentity(path: string, [info = '', stamp = '']: readonly string[]): WorkerIdentity {
  const field = (name: string): string => new RegExp(`^${name}: ?(.*)$`, 'm').exec(info)?.[1]?.trim() ?? '';
  const pid = Number(field('Pid'));
  if (!Number.isInteger(pid) || pid <= 0) throw new SocketFailure(`${path}: \`show info\` without a Pid`);
  return {
    pid,
    version: field('Version').replace(/-.*$/, ''),
    startedAt: Number(field('Start_time_sec') || 0),
    textId: /^HAPTIC_TEXT=(.*)$/m.exec(stamp)?.[1],
  };
}
