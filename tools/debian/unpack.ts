import { mkdir, readdir, rename, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { command, type Run } from '../cache/command.ts';
import { PrivateApt } from './apt.ts';

interface Wanted {
  /** The Debian release. */
  readonly suite: string;
  /** Unpacked with the libraries that they need, but without other dependencies. */
  readonly packages: readonly string[];
}

/** Unpacks Debian packages into a folder that looks like a root file system. No package's script runs. */
export async function unpackPackages(run: Run, { suite, packages }: Wanted, folder: string): Promise<void> {
  const work = `${folder}.work`;
  const partial = join(work, 'root');
  await rm(partial, { recursive: true, force: true });
  await mkdir(partial, { recursive: true });
  const apt = await PrivateApt.open(run, join(work, 'apt'));
  await apt.select([suite]);
  const all = await apt.withLibraries(packages);
  run.log(
    `downloading ${packages.join(', ')} and their libraries (${all.length} packages of Debian ${suite})`,
  );
  await apt.download(all, join(work, 'packages'));
  for (const name of ['bin', 'lib', 'lib64', 'sbin']) {
    await mkdir(join(partial, 'usr', name), { recursive: true });
    await symlink(`usr/${name}`, join(partial, name));
  }
  for (const name of await readdir(join(work, 'packages'))) {
    if (name.endsWith('.deb')) await command(run, 'dpkg-deb', ['-x', join(work, 'packages', name), partial]);
  }
  for (const name of ['doc', 'info', 'locale', 'man']) {
    await rm(join(partial, 'usr/share', name), { recursive: true, force: true });
  }
  await rm(folder, { recursive: true, force: true });
  await rename(partial, folder);
  await rm(work, { recursive: true, force: true });
}
