import { existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../cache/cache-directory.ts';
import { withFileLock } from '../cache/file-lock.ts';
import { unpackCondaPackage, type CondaPackage } from './conda.ts';

/** The path of a program in a folder of the cache. It is downloaded from conda-forge at its first use. */
export async function condaProgram(
  cacheFolder: string,
  name: string,
  pinned: Omit<CondaPackage, 'programs'>,
  log: (line: string) => void,
): Promise<string> {
  if (process.platform !== 'linux' || process.arch !== 'x64')
    throw new Error(`${name} is pinned for Linux on x64`);
  const base = join(cacheDirectory(), cacheFolder);
  const folder = join(base, pinned.file);
  await mkdir(base, { recursive: true });
  await withFileLock(`${folder}.lock`, undefined, async () => {
    if (existsSync(folder)) return;
    const partial = `${folder}.partial`;
    await rm(partial, { recursive: true, force: true });
    await mkdir(partial);
    await unpackCondaPackage({ log, signal: undefined }, { ...pinned, programs: [name] }, partial);
    await rename(partial, folder);
  });
  return join(folder, 'bin', name);
}
