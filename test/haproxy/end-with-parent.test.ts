import { spawn } from 'node:child_process';
import { expect, test } from 'vitest';
import { onCleanup } from './cleanup.ts';
import { noProcesses, processesIn } from './processes.ts';
import { tempDir } from './temp-dir.ts';
import { until } from './until.ts';

/** Leaves a process that has no parent, ignores signals and is in another session. */
const program = `
import { spawn } from 'node:child_process';
import { endChildrenWithThisProcess } from '${new URL('end-with-parent.ts', import.meta.url).href}';
endChildrenWithThisProcess();
spawn('sh', ['-c', 'trap "" INT TERM HUP; sleep 120 &'], { detached: true, stdio: 'ignore' });
process.stdin.resume();
`;

const sleeps = async (dir: string): Promise<boolean> =>
  (await processesIn(dir)).some((line) => /^\d+: sleep 120/.test(line));

async function startRunner() {
  const dir = await tempDir();
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], { cwd: dir, detached: true });
  onCleanup(() => void child.kill('SIGKILL'));
  await until(() => sleeps(dir), { what: 'the descendant runs' });
  return { dir, child };
}

test.each(['SIGINT', 'SIGKILL', 'exit'])(
  'descendants end after %s of a runner, and no others',
  async (end) => {
    const [{ dir, child }, other] = await Promise.all([startRunner(), startRunner()]);
    if (end === 'exit') child.stdin.end();
    else process.kill(-child.pid!, end);
    await noProcesses(dir);
    expect(await sleeps(other.dir)).toBe(true);
  },
);
