import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { MAIN_CONFIG } from '@haptic/core/contract';
import { errorsIn } from '../haproxy/master-socket.ts';
import { cannotStart, haproxyEnvironment } from './haproxy-process.ts';

const LONGEST_LOG = 64 * 1024;

/**
 * The errors of `haproxy -c` for a file tree; undefined when the tree is valid. A check that exceeds the time limit
 * counts as an error: some crt-lists make HAProxy loop for ever.
 *
 * @throws Refused when the program cannot be started.
 */
export async function checkTree(
  binary: string,
  folder: string,
  timeoutMs: number,
  files: readonly string[] = ['-f', MAIN_CONFIG],
): Promise<string | undefined> {
  const child = spawn(binary, ['-c', '-dr', '-C', folder, ...files], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: haproxyEnvironment(),
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  let output = '';
  child.stderr.setEncoding('utf8');
  child.stderr.on('data', (text: string) => {
    if (output.length < LONGEST_LOG) output += text;
  });
  const ended = once(child, 'close').catch((error: unknown) => cannotStart(binary, error));
  const [code, signal] = (await ended) as [number | null, NodeJS.Signals | null];
  if (code === 0) return undefined;
  if (signal !== null) return `the check ended by ${signal} (time limit ${timeoutMs} ms)`;
  return errorsIn(output) || `the check ended with exit code ${code}`;
}
