import { chmod, copyFile, mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Run } from '../cache/command.ts';
import { unpackPackages } from '../debian/unpack.ts';
import { writeDockerArchive } from './docker-archive.ts';
import { debianPackages, debianSuite } from './packages.ts';

/** These run with the libraries of the machine. */
const programs = {
  containerd: 'usr/bin/containerd',
  'containerd-shim-runc-v2': 'usr/bin/containerd-shim-runc-v2',
  ctr: 'usr/bin/ctr',
  runc: 'usr/sbin/runc',
  cni: 'usr/lib/cni',
};
/** These need libraries that a machine may lack, so they run with the unpacked ones. */
const withLibraries = { nft: 'usr/sbin/nft', iptables: 'usr/sbin/iptables-nft' };

/** Unpacks containerd, runc, the CNI plugins and nft into `<folder>/debian`, with links in `<folder>/bin`, and makes the pause image. */
export async function unpackDebianPackages(run: Run, folder: string): Promise<void> {
  await unpackPackages(run, { suite: debianSuite, packages: debianPackages }, join(folder, 'debian'));
  for (const [name, path] of Object.entries(programs)) {
    await symlink(join('../debian', path), join(folder, 'bin', name));
  }
  for (const [name, path] of Object.entries(withLibraries)) {
    await writeFile(join(folder, 'bin', name), launcher(path));
    await chmod(join(folder, 'bin', name), 0o755);
  }
  await writePauseImage(run, folder);
}

function launcher(path: string): string {
  return `#!/bin/sh
root=$(dirname "$(readlink -f "$0")")/../debian
system=$(echo "$root"/lib/*-linux-gnu) lib=$(echo "$root"/usr/lib/*-linux-gnu)
XTABLES_LIBDIR=$lib/xtables exec "$system"/ld-linux-*.so.2 --library-path "$system:$lib" "$root/${path}" "$@"
`;
}

/** The image of the process that holds the namespaces of a pod. */
export const pauseImage = 'haptic.test/pause:1';

/** Writes the pause image, which runs BusyBox's `sleep`. Test pods use its other commands. */
async function writePauseImage(run: Run, folder: string): Promise<void> {
  const work = join(folder, 'work');
  const root = join(work, 'pause');
  for (const name of ['bin', 'tmp']) await mkdir(join(root, name), { recursive: true });
  await copyFile(join(folder, 'debian/bin/busybox'), join(root, 'bin/busybox'));
  const entrypoint = ['/bin/busybox', 'sleep', '2000000000'];
  const image = { name: pauseImage, root, work, entrypoint };
  await writeDockerArchive(run, image, join(folder, 'pause.tar'));
}
