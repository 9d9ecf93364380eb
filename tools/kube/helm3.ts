import { existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cacheDirectory } from '../cache/cache-directory.ts';
import { withFileLock } from '../cache/file-lock.ts';
import { unpackCondaPackage, type CondaPackage } from '../nodes/conda.ts';
import type { ToolOptions } from './index.ts';

const helm3: CondaPackage = {
  file: 'kubernetes-helm-3.19.0-h519d9b9_0.conda',
  sha256: 'fe3c66055645592d83f85603ad03392cb1df5fa205786f6b3dd5e8548009a899',
  programs: ['helm'],
};

/** conda-forge's package is for this platform. */
export const hasHelm3 = process.platform === 'linux' && process.arch === 'x64';

/** Helm 3, which patches objects on the client, from the cache or from conda-forge. */
export async function helm3Binary({ log = () => undefined, signal }: ToolOptions = {}): Promise<string> {
  const folder = join(cacheDirectory(), 'helm3', helm3.sha256.slice(0, 12));
  const binary = join(folder, 'bin/helm');
  if (existsSync(binary)) return binary;
  await mkdir(dirname(folder), { recursive: true });
  await withFileLock(`${folder}.lock`, signal, async () => {
    if (existsSync(binary)) return;
    const partial = `${folder}.partial`;
    await rm(partial, { recursive: true, force: true });
    await mkdir(partial);
    await unpackCondaPackage({ log, signal }, helm3, partial);
    await rename(partial, folder);
  });
  return binary;
}
