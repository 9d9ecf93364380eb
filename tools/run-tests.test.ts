import { execa } from 'execa';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const root = join(import.meta.dirname, '..');

/** Fails in its first run only. */
const failsOnce = `
import { existsSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
test('a mark is there', () => {
  const mark = import.meta.filename + '.mark';
  const isThere = existsSync(mark);
  writeFileSync(mark, '');
  expect(isThere, 'no mark').toBe(true);
});
test('one is one', () => expect(1).toBe(1));
`;
const passes = `import { test } from 'vitest'; test('passes', () => {}); test.skip('skipped', () => {});`;
const fails = `import { expect, test } from 'vitest'; test('fails', () => expect(1).toBe(2));`;
const cannotLoad = `throw new Error('cannot load');`;
const failsOutsideOnce = `
import { existsSync, writeFileSync } from 'node:fs';
import { test } from 'vitest';
test('passes', async () => {
  const mark = import.meta.filename + '.mark';
  if (!existsSync(mark)) void Promise.reject(new Error('nobody waits'));
  writeFileSync(mark, '');
  await new Promise((resolve) => setTimeout(resolve, 50));
});
`;

/** Runs these test files in a folder of their own; returns the exit code and the closing lines. */
async function runTests(
  files: Readonly<Record<string, string>>,
  wanted = /^(?:unsteady|more than|skipped|\d+ passed)/,
): Promise<{ readonly exitCode: number | undefined; readonly closing: readonly string[] }> {
  const dir = await mkdtemp(join(tmpdir(), 'haptic-run-tests-'));
  onTestFinished(() => rm(dir, { recursive: true }));
  await symlink(join(root, 'node_modules'), join(dir, 'node_modules'));
  for (const [name, text] of Object.entries(files)) await writeFile(join(dir, `${name}.test.ts`), text);
  const { PATH } = process.env;
  const { stdout, exitCode } = await execa(process.execPath, [join(root, 'tools/run-tests.ts')], {
    cwd: dir,
    env: { PATH, NO_COLOR: '1' },
    extendEnv: false,
    reject: false,
  });
  const closing = stdout.split('\n').filter((line) => wanted.test(line));
  return { exitCode, closing };
}

test('a file that passes when it runs alone is unsteady, and does not fail the run', async () => {
  expect(await runTests({ once: failsOnce, outside: failsOutsideOnce, passes })).toEqual({
    exitCode: 0,
    closing: [
      expect.stringMatching(/^unsteady: once\.test\.ts: a mark is there: no mark/),
      'unsteady: outside.test.ts: nobody waits',
      'skipped 1: passes.test.ts: skipped',
      '4 passed, 0 failed, 1 skipped',
    ],
  });
});

test('a file that fails twice fails the run', async () => {
  expect(await runTests({ once: failsOnce, fails, load: cannotLoad })).toEqual({
    exitCode: 1,
    closing: [expect.stringContaining('unsteady: once.test.ts'), '2 passed, 2 failed, 0 skipped'],
  });
});

test('more than three unsteady files fail the run', async () => {
  const files = { a: failsOnce, b: failsOnce, c: failsOnce, d: failsOnce };
  const { exitCode, closing } = await runTests(files);
  expect(exitCode).toBe(1);
  expect(closing.slice(-2)).toEqual([
    'more than 3 unsteady files count as one failure',
    '8 passed, 1 failed, 0 skipped',
  ]);
});

test('the slowest files are listed first', async () => {
  const slow = `import { test } from 'vitest'; test('waits', () => new Promise((done) => setTimeout(done, 3000)));`;
  const { closing } = await runTests({ passes, slow }, /^the slowest|^ +\d+ s {2}/);
  expect(closing).toEqual([
    expect.stringContaining('the slowest of 2 files'),
    expect.stringMatching(/[1-9]\d* s {2}slow\.test\.ts$/),
    expect.stringMatching(/ s {2}passes\.test\.ts$/),
  ]);
});
