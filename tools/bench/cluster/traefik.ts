import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { place, start, type Running } from '../../../test/e2e/haptic-process.ts';
import { cacheDirectory } from '../../cache/cache-directory.ts';
import { unpackCondaPackage } from '../../nodes/conda.ts';

export const TRAEFIK_VERSION = '3.7.1';

const condaPackage = {
  file: `traefik-${TRAEFIK_VERSION}-h1266ff2_0.conda`,
  sha256: '3b807f754028a8c3df7e3f3abc88c441b33dc6d85601ec14faaca91b106a448a',
  programs: ['traefik'],
};

/** Returns Traefik from the cache, or downloads it from conda-forge. */
export async function traefikBinary(): Promise<string> {
  const folder = join(cacheDirectory(), `traefik-${TRAEFIK_VERSION}`);
  if (!existsSync(folder)) {
    await mkdir(cacheDirectory(), { recursive: true });
    const partial = await mkdtemp(`${folder}.partial-`);
    await unpackCondaPackage({ log: console.error, signal: undefined }, condaPackage, partial);
    await rename(partial, folder);
  }
  return join(folder, 'bin/traefik');
}

/** Starts Traefik without its default pause of two seconds between configurations, which would be most of each measurement. */
export async function startTraefik(binary: string, kubeconfig: string, port: number): Promise<Running> {
  const { dir, env } = await place();
  const flags = [
    `--entrypoints.web.address=127.0.0.1:${port}`,
    '--providers.kubernetesingress',
    '--providers.providersthrottleduration=0',
    '--global.checknewversion=false',
    '--global.sendanonymoususage=false',
  ];
  // With this variable, Traefik would ignore the kubeconfig.
  return start(binary, flags, { dir, env: { ...env, KUBECONFIG: kubeconfig, KUBERNETES_SERVICE_HOST: '' } });
}
