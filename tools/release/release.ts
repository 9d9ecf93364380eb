import { execa } from 'execa';
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { root } from '../image/context.ts';
import { packChart, type Publisher } from './chart.ts';
import { buildImage, readImage } from './images.ts';
import { packageSbom } from './package-sbom.ts';
import { releaseProgram } from './programs.ts';

export interface Release extends Publisher {
  /** An absolute path. */
  readonly out: string;
  readonly branches: readonly string[];
  readonly rehearsal: boolean;
  /** The git tag, which must name the version. */
  readonly tag?: string | undefined;
}

/** An image name with its registry, without a tag. */
const REPOSITORY = /^(?:localhost|[a-z0-9-]+(?:\.[a-z0-9-]+)+)(?::\d+)?(?:\/[a-z0-9]+(?:[._-]+[a-z0-9]+)*)+$/;

export async function packageVersion(): Promise<string> {
  return (JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as { version: string }).version;
}

/** Everything that rules a release out, before any work is done. */
export async function problemsOf({ repository, source, out, tag }: Release): Promise<readonly string[]> {
  const wanted = `v${await packageVersion()}`;
  const present = await readdir(out).catch(() => []);
  return [
    !REPOSITORY.test(repository) &&
      `--repository: expected a name such as ghcr.io/you/haptic, got "${repository}"`,
    repository.startsWith('ghcr.io/haproxy-haptic/') &&
      '--repository: that registry belongs to another project',
    !/^https:\/\/\S+$/.test(source) && `--source: expected the https address of the sources, got "${source}"`,
    tag !== undefined && tag !== wanted && `--tag: expected ${wanted}, as in package.json, got "${tag}"`,
    present.length > 0 && `--out: ${out} is not empty`,
  ].filter((problem) => problem !== false);
}

/** Writes all files of a release into its folder. Publishes nothing. */
export async function buildRelease(release: Release, log: (line: string) => void): Promise<void> {
  const { out, repository } = release;
  const version = await packageVersion();
  const syft = await releaseProgram('syft', log);
  await mkdir(out, { recursive: true });
  const digests: Record<string, string> = {};
  const images: string[] = [];
  for (const haproxy of release.branches) {
    const tag = `${version}-haproxy${haproxy}`;
    const archive = `haptic-${tag}.oci.tar`;
    await buildImage({ ...release, version, haproxy }, join(out, archive), log);
    digests[tag] = await readImage(join(out, archive), async (architecture, folder) => {
      const sbom = join(out, `haptic-${tag}-${architecture}.cdx.json`);
      const flags = [
        `--source-name=${repository}`,
        `--source-version=${tag}`,
        `--output=cyclonedx-json=${sbom}`,
      ];
      await execa(syft, ['scan', `oci-dir:${folder}`, ...flags], {
        env: { SYFT_CHECK_FOR_APP_UPDATE: 'false' },
      });
    });
    images.push(`${archive} ${repository} ${tag} ${digests[tag]}\n`);
  }
  await writeFile(join(out, 'images.txt'), images.join(''));
  // Helm and npm give their archives the same name.
  await packChart(release, digests, out);
  await rename(join(out, `haptic-${version}.tgz`), join(out, `haptic-chart-${version}.tgz`));
  await execa('npm', ['pack', `--pack-destination=${out}`], { cwd: root });
  await writeFile(join(out, `haptic-${version}.cdx.json`), await packageSbom());
  await writeChecksums(out);
}

/** In the format of `sha256sum --check`. */
export async function writeChecksums(folder: string): Promise<void> {
  const lines: string[] = [];
  for (const name of (await readdir(folder)).toSorted()) {
    const hash = createHash('sha256');
    await pipeline(createReadStream(join(folder, name)), hash);
    lines.push(`${hash.digest('hex')}  ${name}\n`);
  }
  await writeFile(join(folder, 'SHA256SUMS'), lines.join(''));
}
