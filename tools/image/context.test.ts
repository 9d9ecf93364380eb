import { mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { BuildContext } from './context.ts';

test('has the sources of the package and nothing else, the same each time', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'haptic-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const context = await BuildContext.read();
  await context.write(folder);
  // A new folder that the package is not built from belongs into .dockerignore, or each change of it builds a new image.
  expect((await readdir(folder)).toSorted()).toEqual([
    '.dockerignore',
    'Dockerfile',
    'LICENSE',
    'agent',
    'chart',
    'cli',
    'core',
    'lib',
    'package-lock.json',
    'package.json',
    'plugins',
    'tools',
    'tsconfig.base.json',
    'tsconfig.json',
  ]);
  expect(await readdir(join(folder, 'tools'))).toEqual([
    'cache',
    'debian',
    'haproxy',
    'kube',
    'package',
    'site',
  ]);
  const files = await readdir(folder, { recursive: true });
  expect(files.filter((path) => /node_modules|\.test\.ts$/.test(path))).toEqual([]);
  expect((await stat(join(folder, 'package.json'))).mtimeMs).toBe(0);
  expect((await BuildContext.read()).digest()).toBe(context.digest());
});
