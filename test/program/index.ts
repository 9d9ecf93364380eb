import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readdir, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { withFileLock } from '../../tools/cache/file-lock.ts';
import { isSoak } from '../support/soak.ts';
import { writeLeanCopy } from './lean-copy.ts';

/**
 * The programs that tests start, bundled as in the released package. Tests start them hundreds of times, and a bundle starts several
 * times faster than the sources. The first test that needs them bundles the present sources.
 */

const root = join(import.meta.dirname, '../..');
const cache = join(root, 'node_modules/.cache/programs');

/**
 * Runs the command line without a restart of Node.js for settings that reduce memory, which cost
 * processor time. Children of `haptic up` have these settings.
 */
const START = `#!/usr/bin/env node
import { flushCompileCache } from 'node:module';
import { main } from './main.js';
// A killed process does not write its compile cache.
setTimeout(flushCompileCache, 3000).unref();
await main(process.argv.slice(2));
`;
const COMMAND = 'dist/program/command.js';

/** The files from which the programs are made. */
const SOURCES = [
  'chart/**/*.*',
  'package.json',
  'package-lock.json',
  '{core,agent,cli,lib/*,plugins/*}/package.json',
  '{core,agent,cli,lib/*,plugins/*}/src/**/*.ts',
  'test/agent/**/*.ts',
  'tools/package/*.ts',
  'test/program/*.ts',
];

function digest(): string {
  const hash = createHash('sha256');
  const paths = globSync(SOURCES, { cwd: root }).filter((path) => !path.endsWith('.test.ts'));
  for (const path of paths.toSorted()) hash.update(`${path}\0`).update(readFileSync(join(root, path)));
  return hash.digest('hex').slice(0, 16);
}

/** The folder of the bundle. It has the layout of the package, because the program reads files beside itself. */
async function bundled(): Promise<string> {
  const folder = join(cache, digest());
  if (existsSync(folder)) return folder;
  await mkdir(cache, { recursive: true });
  await withFileLock(join(cache, 'lock'), undefined, async () => {
    if (existsSync(folder)) return;
    const { writeProgram } = await import('../../tools/package/bundle.ts');
    const unfinished = await mkdtemp(join(cache, 'unfinished-'));
    const own = globSync('test/agent/programs/*.ts', { cwd: root });
    const named = own.map((path) => [basename(path, '.ts'), join(root, path)]);
    await writeProgram(join(unfinished, 'dist/program'), Object.fromEntries(named) as Record<string, string>);
    await writeFile(join(unfinished, COMMAND), START, { mode: 0o755 });
    for (const name of ['chart', 'package.json']) await symlink(join(root, name), join(unfinished, name));
    await writeLeanCopy(unfinished, join(unfinished, 'lean'));
    // Some tests start the programs as another user.
    await chmod(unfinished, 0o755);
    await rename(unfinished, folder);
    await removeOld();
  });
  return folder;
}

/** Keeps the bundles of the last day, since another run may use them. */
async function removeOld(): Promise<void> {
  for (const name of await readdir(cache)) {
    const { mtimeMs } = await stat(join(cache, name));
    if (name !== 'lock' && mtimeMs < Date.now() - 86_400_000)
      await rm(join(cache, name), { recursive: true });
  }
}

const folder = await bundled();

/** The command `haptic`, to which a test adds arguments. */
export const hapticCommand: readonly [string, ...string[]] = [process.execPath, join(folder, COMMAND)];

/**
 * The same command with libraries that have no validation tests, which take three seconds of processor time for each configuration.
 * For tests of other things. The long run keeps the validation tests.
 */
export const leanCommand: typeof hapticCommand = isSoak
  ? hapticCommand
  : [process.execPath, join(folder, 'lean', COMMAND)];

/** The command as it is installed, with the restart of Node.js for memory settings. For measurements. */
export const installedCommand: typeof hapticCommand = [
  process.execPath,
  join(folder, 'dist/program/main.js'),
];

/** The command that starts a program of `test/agent/programs`. */
export function agentProgram(name: string): readonly [string, ...string[]] {
  return [process.execPath, join(folder, 'dist/program', `${name}.js`)];
}
