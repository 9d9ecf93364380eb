import { existsSync } from 'node:fs';
import { glob, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { cacheDirectory } from '../../tools/cache/cache-directory.ts';
import { withFileLock } from '../../tools/cache/file-lock.ts';
import { unpackPackages } from '../../tools/debian/unpack.ts';

/** testssl.sh starts only if there is a DNS client. */
const WANTED = { suite: 'trixie', packages: ['curl', 'testssl.sh', 'ldnsutils'] };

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

interface Scanned {
  readonly haproxy: string;
  readonly cwd: string;
  /** The port where the configuration expects its server. */
  readonly server: number;
}

/** testssl.sh also judges the headers of the application, and rates one without any security header "medium". */
const SCAN = `set -e
ip link set lo up
node -e 'http.createServer((_, response) => response.setHeader("x-content-type-options", "nosniff").end("hello")).listen(process.env.SERVER_PORT)' &
"$0" -D -f haproxy.cfg
testssl --nodns=none --ip=127.0.0.1 --warnings=off --color=0 "$@"`;

/**
 * Starts HAProxy on the files of a folder and scans it. testssl.sh also connects to other addresses to learn what `openssl` can do, so
 * all runs in a network namespace. It takes root and the system's `openssl`, `hexdump` and `ps`.
 */
export async function testssl(
  { haproxy, cwd, server }: Scanned,
  ...args: readonly string[]
): Promise<string> {
  const root = await unpacked();
  const env = {
    SERVER_PORT: String(server),
    TESTSSL_INSTALL_DIR: join(root, 'etc/testssl'),
    PATH: `${process.env['PATH']}:${root}/usr/bin`,
  };
  const apart = ['--net', '--pid', '--kill-child', '--mount-proc', 'sh', '-c', SCAN, haproxy, ...args];
  return (await execa('unshare', apart, { cwd, env, all: true, reject: false, stdin: 'ignore' })).all;
}
