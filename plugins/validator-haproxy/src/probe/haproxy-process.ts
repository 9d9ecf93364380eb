import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import type { Duplex } from 'node:stream';
import { ENVIRONMENT, killGroup } from '../process/run-process.ts';
import { CappedText } from '../process/capped-text.ts';

/** A shell wrapper that kills HAProxy when this process exits or crashes, which closes the pipe on descriptor 3. HAProxy discards `log fd@3`. */
const GUARDED = '(read -r _ <&3; kill -9 "$$") >/dev/null 2>&1 & exec "$@" 3>/dev/null';

const SHELL = '/bin/sh';

/** HAProxy in the foreground, with its own process group. */
export class HaproxyProcess {
  readonly #child: ChildProcess;
  readonly #output: CappedText;
  readonly #ended: Promise<unknown>;
  #running = true;

  constructor(child: ChildProcess, output: CappedText) {
    this.#child = child;
    this.#output = output;
    this.#ended = once(child, 'exit');
    child.once('exit', () => {
      this.#running = false;
      killGroup(this.#child);
    });
  }

  get pid(): number {
    return this.#child.pid ?? -1;
  }

  get running(): boolean {
    return this.#running;
  }

  /** HAProxy's output so far. */
  output(): string {
    return this.#output.text();
  }

  async kill(): Promise<void> {
    killGroup(this.#child);
    await this.#ended;
    this.#child.stdout?.destroy();
    this.#child.stderr?.destroy();
    (this.#child.stdio[3] as Duplex | null)?.destroy();
  }
}

export interface HaproxyCommand {
  readonly binary: string;
  readonly args: readonly string[];
  readonly maxOutput: number;
}

/** @throws Error if it cannot be started */
export async function startProcess({ binary, args, maxOutput }: HaproxyCommand): Promise<HaproxyProcess> {
  // Without a shell, skip the `GUARDED` wrapper: that happens in containers, whose processes all end with PID 1.
  const [program, ...rest] = existsSync(SHELL)
    ? [SHELL, '-c', GUARDED, 'sh', binary, ...args]
    : [binary, ...args];
  const child = spawn(program, rest, {
    cwd: '/',
    env: ENVIRONMENT,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    detached: true,
  });
  const output = new CappedText(maxOutput);
  child.stdout?.on('data', (chunk: Buffer) => output.add(chunk));
  child.stderr?.on('data', (chunk: Buffer) => output.add(chunk));
  // Ignore pipe errors: HAProxy may exit before this end is closed.
  child.stdio[3]?.on('error', () => undefined);
  // Without the wrapper the pipe gets the records of `log fd@3`.
  (child.stdio[3] as Duplex | null)?.resume();
  await once(child, 'spawn');
  return new HaproxyProcess(child, output);
}
