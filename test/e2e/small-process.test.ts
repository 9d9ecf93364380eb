import { join } from 'node:path';
import { expect, test } from 'vitest';
import { place, root, start } from './haptic-process.ts';

/** Logged at each start of the process. */
const TELL = `data:text/javascript,process.stderr.write(JSON.stringify([process.pid, process.execArgv, process.argv.slice(2)]) + "\\n")`;

test('the controller replaces its process once, by one with settings for less memory', async () => {
  const at = await place();
  const settings = ['--conditions=source', `--import=${TELL}`];
  const args = ['run', `--kubeconfig=${join(at.dir, 'none')}`, '--namespace=x'];
  const running = start(process.execPath, [...settings, join(root, 'cli/src/main.ts'), ...args], at);
  expect(await running.ended).toBe(2);
  const [first, second, ...words] = running.stderr().split('\n');
  expect(JSON.parse(first!)).toEqual([running.pid, settings, args]);
  expect(JSON.parse(second!)).toEqual([
    running.pid,
    expect.arrayContaining([...settings, '--max-semi-space-size=8']),
    args,
  ]);
  // The program runs only after the replacement.
  expect(words.join('\n')).toContain(join(at.dir, 'none'));
});
