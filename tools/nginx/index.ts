import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cacheDirectory } from '../cache/cache-directory.ts';
import type { Run } from '../cache/command.ts';
import { withFileLock } from '../cache/file-lock.ts';
import { unpackPackages } from '../debian/unpack.ts';

const WANTED = { suite: 'trixie', packages: ['nginx'] };

const LAUNCHER = `#!/bin/sh
root=$(dirname "$(readlink -f "$0")")
lib=$(echo "$root"/usr/lib/*-linux-gnu)
exec "$lib"/ld-linux*.so.* --library-path "$lib" "$root/usr/sbin/nginx" "$@"
`;

/**
 * The path of Debian's nginx, which goes into the cache. Never the system's: tests compare with its answers, and these differ by version.
 * @throws Error when it cannot be had
 */
export async function nginxBinary(log: Run['log'] = () => undefined): Promise<string> {
  const root = join(cacheDirectory(), 'nginx', WANTED.suite);
  const launcher = join(root, 'nginx');
  await mkdir(dirname(root), { recursive: true });
  await withFileLock(`${root}.lock`, undefined, async (lock) => {
    if (existsSync(launcher)) return;
    await unpackPackages({ log, lock, signal: undefined }, WANTED, root);
    await writeFile(launcher, LAUNCHER, { mode: 0o755 });
  });
  return launcher;
}
