import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cacheDirectory } from '../cache/cache-directory.ts';
import type { Run } from '../cache/command.ts';
import { withFileLock } from '../cache/file-lock.ts';
import { unpackPackages } from '../debian/unpack.ts';

const WANTED = { suite: 'trixie', packages: ['lua5.1', 'lua-check', 'lua-argparse', 'lua-filesystem'] };

const LAUNCHER = `#!/bin/sh
root=$(dirname "$(readlink -f "$0")")
lib=$(echo "$root"/usr/lib/*-linux-gnu)
export LUA_PATH="$root/usr/share/lua/5.1/?.lua;$root/usr/share/lua/5.1/?/init.lua" LUA_CPATH="$lib/lua/5.1/?.so"
exec "$lib"/ld-linux*.so.* --library-path "$lib" "$root/usr/bin/lua5.1" "$root/usr/bin/luacheck" "$@"
`;

/**
 * The path of Debian's luacheck, which goes into the cache.
 * @throws Error when it cannot be had
 */
export async function luacheckBinary(log: Run['log'] = () => undefined): Promise<string> {
  const root = join(cacheDirectory(), 'luacheck', WANTED.suite);
  const launcher = join(root, 'luacheck');
  await mkdir(dirname(root), { recursive: true });
  await withFileLock(`${root}.lock`, undefined, async (lock) => {
    if (existsSync(launcher)) return;
    await unpackPackages({ log, lock, signal: undefined }, WANTED, root);
    await writeFile(launcher, LAUNCHER, { mode: 0o755 });
  });
  return launcher;
}
