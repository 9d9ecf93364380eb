import { execa } from 'execa';
import { copyFile, mkdir, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../image/context.ts';
import { testImage } from '../image/index.ts';
import type { Publisher } from './chart.ts';

const PLATFORMS = 'linux/amd64,linux/arm64';

export interface ImageBuild extends Publisher {
  readonly version: string;
  readonly haproxy: string;
  /** Builds with buildah on the base images of the tests, for this machine's platform only. */
  readonly rehearsal: boolean;
}

/** Builds the image of one branch of HAProxy into an OCI archive. */
export async function buildImage(
  build: ImageBuild,
  archive: string,
  log: (line: string) => void,
): Promise<void> {
  const { repository, source, version, haproxy, rehearsal } = build;
  if (rehearsal) return await copyFile(await testImage({ haproxy, format: 'oci', log }), archive);
  const revision = (await execa('git', ['rev-parse', 'HEAD'], { cwd: root })).stdout;
  const args = { HAPROXY_BRANCH: haproxy, VERSION: version, REVISION: revision };
  const flags = [
    '--pull',
    `--platform=${PLATFORMS}`,
    ...Object.entries(args).map((arg) => `--build-arg=${arg.join('=')}`),
    `--label=org.opencontainers.image.source=${source}`,
    `--tag=${repository}:${version}-haproxy${haproxy}`,
    `--output=type=oci,dest=${archive}`,
  ];
  await execa('docker', ['buildx', 'build', ...flags, root], { stdio: ['ignore', 2, 2] });
}

interface Descriptor {
  readonly digest: string;
  readonly platform?: { readonly architecture: string };
}

/**
 * Calls `visit` with an OCI folder for each platform of an archive.
 * @returns the digest that the image has in a registry
 */
export async function readImage(
  archive: string,
  visit: (architecture: string, folder: string) => Promise<void>,
): Promise<string> {
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'haptic-image-'));
  const folder = join(temporary.path, 'image');
  await mkdir(folder);
  await execa('tar', ['-xf', archive, '-C', folder]);
  const json = async <T>(path: string): Promise<T> =>
    JSON.parse(await readFile(join(folder, path), 'utf8')) as T;
  const blob = <T>({ digest }: Descriptor): Promise<T> => json(join('blobs', ...digest.split(':')));
  const top = (await json<{ manifests: [Descriptor] }>('index.json')).manifests[0];
  const { manifests = [top] } = await blob<{ manifests?: Descriptor[] }>(top);
  for (const manifest of manifests) {
    // BuildKit stores the provenance of an image as a manifest of no platform.
    if (manifest.platform?.architecture === 'unknown') continue;
    const { config } = await blob<{ config: Descriptor }>(manifest);
    await writeFile(join(folder, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests: [manifest] }));
    await visit((await blob<{ architecture: string }>(config)).architecture, folder);
  }
  return top.digest;
}
