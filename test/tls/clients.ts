import { existsSync } from 'node:fs';
import { glob, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { cacheDirectory } from '../../tools/cache/cache-directory.ts';
import { withFileLock } from '../../tools/cache/file-lock.ts';
import { unpackPackages } from '../../tools/debian/unpack.ts';

const WANTED = { suite: 'trixie', packages: ['curl', 'testssl.sh'] };

async function unpacked(): Promise<string> {
  const root = join(cacheDirectory(), 'tls-clients', WANTED.suite);
  await mkdir(dirname(root), { recursive: true });
  await withFileLock(`${root}.lock`, undefined, async (lock) => {
    if (!existsSync(root))
      await unpackPackages({ log: console.error, signal: undefined, lock }, WANTED, root);
  });
  return root;
}

/** Runs Debian's curl, which speaks HTTP/3, with its own libraries. */
export async function curl(...args: readonly string[]): Promise<string> {
  const root = await unpacked();
  const [loader = ''] = await Array.fromAsync(glob(join(root, 'usr/lib/*-linux-gnu/ld-linux*')));
  const program = ['--library-path', dirname(loader), join(root, 'usr/bin/curl')];
  return (await execa(loader, [...program, '--noproxy', '*', '-sS', ...args])).stdout;
}

/** Runs testssl.sh against the loopback interface. It takes the system's `openssl`, `hexdump` and `ps`. */
export async function testssl(...args: readonly string[]): Promise<string> {
  const root = await unpacked();
  const flags = ['--nodns=none', '--ip=127.0.0.1', '--warnings=off', '--color=0'];
  const env = { TESTSSL_INSTALL_DIR: join(root, 'etc/testssl') };
  return (await execa(join(root, 'usr/bin/testssl'), [...flags, ...args], { env, all: true, reject: false }))
    .all;
}
