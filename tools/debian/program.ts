import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { cacheDirectory } from '../cache/cache-directory.ts';
import type { Run } from '../cache/command.ts';
import { withFileLock } from '../cache/file-lock.ts';
import { unpackPackages } from './unpack.ts';

const SUITE = 'trixie';

const launcherOf = (path: string): string => `#!/bin/sh
root=$(dirname "$(readlink -f "$0")")
lib=$(echo "$root"/usr/lib/*-linux-gnu)
exec "$lib"/ld-linux*.so.* --library-path "$lib" "$root${path}" "$@"
`;

/**
 * Puts the Debian package of a program's name into the cache, and returns a script that runs the program with its own libraries.
 * @param path Where the package installs the program.
 * @throws Error when it cannot be had
 */
export async function debianProgram(path: string, log: Run['log'] = () => undefined): Promise<string> {
  const name = basename(path);
  const root = join(cacheDirectory(), name, SUITE);
  const launcher = join(root, name);
  await mkdir(dirname(root), { recursive: true });
  await withFileLock(`${root}.lock`, undefined, async (lock) => {
    if (existsSync(launcher)) return;
    await unpackPackages({ log, lock, signal: undefined }, { suite: SUITE, packages: [name] }, root);
    await writeFile(launcher, launcherOf(path), { mode: 0o755 });
  });
  return launcher;
}
