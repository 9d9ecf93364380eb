import { spawn, type ChildProcess, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type { Log, PluginContext } from '@haptic/core/contract';
import { backoff } from '@haptic/core/tools';

/** Gets each line that HAProxy prints. Returns true to keep it out of the log. */
export type LineTaker = (line: string, stream: 'stdout' | 'stderr') => boolean;

export interface KeptOptions extends Pick<PluginContext, 'clock' | 'log'> {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly take?: LineTaker;
}

const STEADY_MS = 10_000;
/** Pauses before the second and later restarts, milliseconds. */
const PAUSES = { first: 100, most: 5_000 };

/**
 * A child process that is restarted when it ends. Its standard input is a pipe from this process. The pipe closes when this process ends for
 * any reason, and the child then ends too.
 */
export class KeptChild {
  readonly #options: KeptOptions;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  #child: ChildProcess | undefined;

  constructor(options: KeptOptions) {
    this.#options = options;
    this.#running = this.#keep();
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  async stop(graceMs: number): Promise<void> {
    this.#stop.abort();
    this.#child?.kill('SIGTERM');
    const timer = setTimeout(() => this.#child?.kill('SIGKILL'), graceMs);
    await this.#running;
    clearTimeout(timer);
  }

  async #keep(): Promise<void> {
    const { clock, log, name } = this.#options;
    let restarts = 0;
    while (!this.#stop.signal.aborted) {
      const startedAt = clock.now();
      const ended = await this.#runOnce();
      if (this.#stop.signal.aborted) return;
      log.error({ ended }, `${name} ended; starting it again`);
      if (clock.now() - startedAt > STEADY_MS) restarts = 0;
      const pause = restarts === 0 ? 0 : backoff(restarts, PAUSES);
      await clock.sleep(pause, this.#stop.signal).catch(() => {});
      restarts++;
    }
  }

  async #runOnce(): Promise<string> {
    const { command, args, log, take } = this.#options;
    const stdio: StdioOptions = ['pipe', 'pipe', 'pipe'];
    // A new session: Ctrl-C in a terminal reaches only this process, which stops the children in order.
    const child = spawn(command, args, { stdio, detached: true });
    this.#child = child;
    for (const name of ['stdout', 'stderr'] as const)
      if (child[name] !== null) forwardLines(child[name], log, (line) => take?.(line, name) === true);
    child.stdin?.on('error', () => {});
    try {
      const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null];
      return signal ?? `exit code ${code}`;
    } catch (error) {
      return (error as Error).message;
    }
  }
}

type Level = 'debug' | 'info' | 'warn' | 'error';

const levels: ReadonlyMap<string, Level> = new Map<string, Level>(
  Object.entries({
    // HAProxy's log levels. Warnings are downgraded: it warns at every start and stop, and validation reports config
    // problems.
    ALERT: 'error',
    WARNING: 'info',
    NOTICE: 'debug',
    // Levels of pino, as numbers and names.
    10: 'debug',
    20: 'debug',
    30: 'info',
    40: 'warn',
    50: 'error',
    60: 'error',
    debug: 'debug',
    info: 'info',
    warn: 'warn',
    error: 'error',
  }),
);

/** Logs the output of a child process: JSON lines of `haptic` with their fields, lines of HAProxy with their level. */
export function forwardLines(stream: Readable, log: Log, take?: (line: string) => boolean): void {
  createInterface({ input: stream, crlfDelay: Number.POSITIVE_INFINITY }).on('line', (line) => {
    if (line.trim() === '') return;
    const entry = jsonEntry(line);
    if (entry?.isOwn !== true && take?.(line) === true) return;
    if (entry === undefined) logText(line, log);
    else log[entry.level](entry.fields, entry.message);
  });
}

function logText(line: string, log: Log): void {
  const [, failure] = /^error: (.*)/.exec(line) ?? [];
  if (failure === undefined) log[levelOf(/^\[(\w+)\]/.exec(line)?.[1])]({ line }, 'HAProxy');
  else log.error({ problem: failure }, 'a child process cannot start');
}

interface Entry {
  readonly level: Level;
  readonly fields: object;
  readonly message: string;
  /** False for a line of HAProxy's access log. */
  readonly isOwn: boolean;
}

function jsonEntry(line: string): Entry | undefined {
  if (!line.startsWith('{')) return undefined;
  try {
    const { level, msg, message, time: _time, pid: _pid, hostname: _host, ...fields } = JSON.parse(line);
    const isOwn = level !== undefined && (msg ?? message) !== undefined;
    return { level: levelOf(String(level)), fields, message: String(msg ?? message ?? ''), isOwn };
  } catch {
    return undefined;
  }
}

function levelOf(name: string | undefined): Level {
  return levels.get(name ?? '') ?? 'info';
}
