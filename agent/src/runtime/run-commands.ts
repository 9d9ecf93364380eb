import { setTimeout as sleep } from 'node:timers/promises';
import { compareVersions } from '@haptic/core/tools';
import {
  CertificatesLocked,
  CommandRefused,
  PAYLOAD_END,
  quoted,
  send,
  type Command,
} from '../haproxy/command.ts';
import { LONG_EXCHANGE, type WorkerConnection } from '../haproxy/worker-connection.ts';

/** How commands reach the worker. */
export interface WorkerAccess {
  /** The worker socket. */
  readonly socket: string;
  readonly limits: CommandLimits;
  readonly signal: AbortSignal;
  /** An open connection to use for all commands. If absent, each command line opens its own. */
  readonly connection?: WorkerConnection | undefined;
}

/**
 * Runs commands, as many on one line as fit, and returns their replies. HAProxy runs the rest of a line after an error, so a command
 * that depends on the success of another one belongs into a separate call.
 *
 * @throws CommandRefused for the first error.
 * @throws SocketFailure when it is unknown which commands were carried out.
 */
export async function runCommands(commands: readonly Command[], worker: WorkerAccess): Promise<string[]> {
  const replies: string[] = [];
  for (const line of lines(commands, worker.limits)) replies.push(...(await runLine(line, worker)));
  return replies;
}

/** How long commands are retried while another client holds HAProxy's certificate lock, milliseconds. */
const LOCKED_MS = 2_000;

/** Repeats commands that HAProxy refused because of its lock on certificates. Returns the replies to the last attempt. */
async function runLine(
  line: readonly Command[],
  { socket, signal, connection }: WorkerAccess,
): Promise<string[]> {
  const deadline = performance.now() + LOCKED_MS;
  for (let open = line; ; await sleep(1)) {
    try {
      return await (connection?.send(open) ?? send(socket, open, { ...LONG_EXCHANGE, signal }));
    } catch (error) {
      if (!(error instanceof CertificatesLocked) || performance.now() > deadline) throw error;
      ({ open } = error);
    }
  }
}

/** Batches commands into lines within HAProxy's size limits. A command with a payload must be the last of its line. */
function* lines(commands: readonly Command[], limits: CommandLimits): Iterable<readonly Command[]> {
  let line: Command[] = [];
  let size = 0;
  for (const next of commands) {
    checkSize(next, limits);
    const bytes = Buffer.byteLength(next.text) + 2;
    const together = size + bytes + Buffer.byteLength(next.payload ?? '');
    if (line.length > 0 && together > limits.line) {
      yield line;
      line = [];
      size = 0;
    }
    line.push(next);
    size += bytes;
    if (next.payload === undefined) continue;
    yield line;
    line = [];
    size = 0;
  }
  if (line.length > 0) yield line;
}

export function checkSize(command: Command, limits: CommandLimits): void {
  const { text, payload = '' } = command;
  if (Buffer.byteLength(text) > limits.line) throw new CommandRefused(`${quoted(command)} is too long`);
  if (Buffer.byteLength(payload) > limits.payload)
    throw new CommandRefused(`the payload of ${quoted(command)} is too long`);
  if (payload.includes(`${PAYLOAD_END}\n`))
    throw new CommandRefused(`the payload of ${quoted(command)} contains ${PAYLOAD_END}`);
}

/** Limits of a command line of HAProxy, in bytes. */
interface CommandLimits {
  /** Longest command line. HAProxy's buffer has 16 KiB. */
  readonly line: number;
  /** Longest payload. Before 3.4 it shares the buffer with the command line. */
  readonly payload: number;
}

export function commandLimits(version: string): CommandLimits {
  return { line: 15_000, payload: compareVersions(version || '0', '3.4') >= 0 ? 120_000 : 14_000 };
}
