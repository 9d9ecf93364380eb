import { spawn } from 'node:child_process';
import { uniqueName } from '../random.ts';

/** Waits for the end of its input, then kills the processes that have the variable `$0`. Repeats, because one may just start another. */
const script = `
read -r _
for attempt in 1 2 3 4 5; do
  pids=$(grep -lsxzF "$0=1" /proc/[0-9]*/environ | cut -d / -f 3)
  [ -n "$pids" ] || break
  kill -KILL $pids
  sleep 0.1
done
`;

/**
 * Kills all programs that this process starts, and their descendants, when this process ends in any way. They inherit an environment
 * variable with a unique name, by which a shell finds them, also in other process groups and after their parents have ended.
 */
export function endChildrenWithThisProcess(): void {
  const mark = uniqueName('STARTED_BY_TEST_');
  // In a separate session and without the marks of ancestors, so that neither Ctrl-C nor their shells end it.
  const env = { PATH: process.env['PATH'] };
  spawn('sh', ['-c', script, mark], {
    cwd: '/',
    env,
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  }).unref();
  process.env[mark] = '1';
}
