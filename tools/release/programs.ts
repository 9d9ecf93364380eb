import { existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../cache/cache-directory.ts';
import { withFileLock } from '../cache/file-lock.ts';
import { unpackCondaPackage } from '../nodes/conda.ts';

const PACKAGES = {
  actionlint: {
    file: 'actionlint-1.7.12-h8bc977c_0.conda',
    sha256: '1fff5ee0d83045ef90104ca83f52b4c44feb4ab2036fc7903fe9733f50721209',
  },
  syft: {
    file: 'syft-1.44.0-hfc2019e_0.conda',
    sha256: '52dd0df33a38f6c4d226431bba6da36e6af9a7ed85d1f30c6909bb307bca5f90',
  },
};

/** The path of a program in the cache. It is downloaded from conda-forge at its first use. */
export async function releaseProgram(
  name: keyof typeof PACKAGES,
  log: (line: string) => void,
): Promise<string> {
  if (process.platform !== 'linux' || process.arch !== 'x64')
    throw new Error(`${name} is pinned for Linux on x64`);
  const base = join(cacheDirectory(), 'release');
  const folder = join(base, PACKAGES[name].file);
  await mkdir(base, { recursive: true });
  await withFileLock(`${folder}.lock`, undefined, async () => {
    if (existsSync(folder)) return;
    const partial = `${folder}.partial`;
    await rm(partial, { recursive: true, force: true });
    await mkdir(partial);
    await unpackCondaPackage({ log, signal: undefined }, { ...PACKAGES[name], programs: [name] }, partial);
    await rename(partial, folder);
  });
  return join(folder, 'bin', name);
}
