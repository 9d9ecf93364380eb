import { execa } from 'execa';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { root } from '../image/context.ts';

interface Sbom {
  readonly components: readonly { readonly 'bom-ref': string }[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

interface Lock {
  readonly packages: Readonly<Record<string, { name?: string; version?: string; dev?: boolean }>>;
}

/** The dependencies that the package bundles, in CycloneDX. A scan of the package or of an image cannot see them. */
export async function packageSbom(): Promise<string> {
  const flags = ['--sbom-format=cyclonedx', '--sbom-type=application', '--package-lock-only'];
  const sbom = JSON.parse((await execa('npm', ['sbom', ...flags], { cwd: root })).stdout) as Sbom;
  // Not by `--omit=dev`, which also omits what both the program and the tests use.
  const { packages } = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8')) as Lock;
  const shipped = new Set(
    Object.entries(packages)
      .filter(([, { dev }]) => dev !== true)
      .map(([path, { name = path.split('node_modules/').at(-1), version }]) => `${name}@${version}`),
  );
  const components = sbom.components.filter((one) => shipped.has(one['bom-ref']));
  const dependencies = sbom.dependencies
    .filter(({ ref }) => shipped.has(ref))
    .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn.filter((one) => shipped.has(one)) }));
  return JSON.stringify({ ...sbom, components, dependencies }, undefined, 2);
}
