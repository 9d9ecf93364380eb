import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { extname, join } from 'node:path';
import type { LauncherAnswer, LauncherRequest } from './launcher-messages.ts';
import { runProcess, type ProcessLimits, type ProcessResult } from './run-process.ts';

/**
 * Memory size from which a helper process spawns programs. A fork blocks while it copies the page tables: 1 ms at 50
 * MiB, 9 ms at 350, 25 ms at 650.
 */
const LARGE_BYTES = 192 * 1024 * 1024;

/** `.ts` when run from a source checkout. The launcher process then needs `--conditions=source` to resolve its imports. */
const EXTENSION = extname(import.meta.filename);
const PROGRAM = join(import.meta.dirname, `launcher-program${EXTENSION}`);
const NODE_FLAGS = EXTENSION === '.ts' ? ['--conditions=source'] : [];

/** Spawns programs. Forking blocks longer the more memory a process has, so a large process delegates to a small helper. */
export class Launcher {
  readonly #largeBytes: number;
  readonly #waiting = new Map<number, PromiseWithResolvers<ProcessResult>>();
  #child: ChildProcess | undefined;
  #last = 0;

  /** @param largeBytes Resident memory from which on a launcher process is used. */
  constructor(largeBytes = LARGE_BYTES) {
    this.#largeBytes = largeBytes;
  }

  /** Process id of the launcher process, if it runs. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Like `runProcess`. @throws Error also if the launcher process ends */
  async run(binary: string, args: readonly string[], limits: ProcessLimits): Promise<ProcessResult> {
    if (this.#child === undefined && process.memoryUsage.rss() < this.#largeBytes) {
      return await runProcess(binary, args, limits);
    }
    const { timeoutMs, maxOutput, signal } = limits;
    if (signal.aborted) return { kind: 'called-off', stdout: '', stderr: '' };
    const child = (this.#child ??= this.#start());
    const id = (this.#last += 1);
    const answer = Promise.withResolvers<ProcessResult>();
    this.#waiting.set(id, answer);
    child.channel?.ref();
    const callOff = (): void => send(child, { kind: 'call-off', id });
    signal.addEventListener('abort', callOff, { once: true });
    send(child, { kind: 'run', id, binary, args, timeoutMs, maxOutput });
    try {
      return await answer.promise;
    } finally {
      signal.removeEventListener('abort', callOff);
      this.#waiting.delete(id);
      if (this.#waiting.size === 0) child.channel?.unref();
    }
  }

  /** Ends the launcher process and the programs that it runs. */
  async dispose(): Promise<void> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.ref();
    if (child.connected) child.disconnect();
    await ended;
  }

  #start(): ChildProcess {
    const child = fork(PROGRAM, [], {
      execArgv: NODE_FLAGS,
      // An empty environment keeps tokens and proxy settings from the child process.
      env: {},
      cwd: '/',
      // Keeps Ctrl-C in a terminal away from the launcher.
      detached: true,
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    child.unref();
    child.on('message', (answer: LauncherAnswer) => {
      const waiting = this.#waiting.get(answer.id);
      if ('result' in answer) waiting?.resolve(answer.result);
      else waiting?.reject(new Error(answer.error));
    });
    const ended = (why: string): void => {
      if (this.#child === child) this.#child = undefined;
      for (const { reject } of this.#waiting.values()) reject(new Error(why));
    };
    child.on('error', (error) => {
      ended(`the process that starts checks does not answer: ${error.message}`);
      child.kill('SIGKILL');
    });
    child.once('exit', (code, signal) =>
      ended(`the process that starts checks has ended (${signal ?? `exit code ${code}`})`),
    );
    return child;
  }
}

/** Sends a request to the launcher process. Send errors are ignored: when that process exits, all pending requests are rejected. */
function send(child: ChildProcess, request: LauncherRequest): void {
  if (child.connected) child.send(request, () => undefined);
}
