import { createHash } from 'node:crypto';
import { glob, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { testImage } from '../../tools/image/index.ts';
import type { ContainerRuntime } from '../cluster/nodes/container-runtime.ts';
import { tempDir } from '../haproxy/temp-dir.ts';

interface Manifest {
  readonly Config: string;
  readonly Layers: readonly string[];
}

const readJson = async (file: string): Promise<unknown> =>
  JSON.parse(await readFile(file, 'utf8')) as unknown;

/** Gives the nodes the image of a released version, or the one that stands for it (README.md). Returns its values for the chart. */
export async function importFormerImage(
  version: string,
  runtimes: readonly ContainerRuntime[],
): Promise<object> {
  const saved = process.env['HAPTIC_RELEASE_IMAGES'];
  const folder = await tempDir();
  await execa('tar', ['-C', folder, '-xf', saved ? join(saved, `${version}.tar`) : await testImage()]);
  const [original] = (await readJson(join(folder, 'manifest.json'))) as [Manifest];
  const { Config, Layers } = saved ? original : await withoutDate(folder, original);
  const repository = 'haptic.test/released';
  const manifest = [{ Config, Layers, RepoTags: [`${repository}:${version}`] }];
  await writeFile(join(folder, 'manifest.json'), JSON.stringify(manifest));
  await execa('tar', ['-cf', 'image.tar', 'manifest.json', Config, ...new Set(Layers)], { cwd: folder });
  for (const runtime of runtimes) await runtime.importImage(join(folder, 'image.tar'));
  return { repository, tag: version };
}

/** Adds a layer in which the program has another name for the function. */
async function withoutDate(folder: string, { Config, Layers }: Manifest): Promise<Manifest> {
  await execa('tar', ['-xf', Layers.at(-1)!], { cwd: folder });
  const changed: string[] = [];
  for await (const path of glob('usr/local/lib/haptic/dist/program/*.js', { cwd: folder })) {
    const code = await readFile(join(folder, path), 'utf8');
    if (!code.includes('"date(seconds)')) continue;
    await writeFile(join(folder, path), code.replace('"date(seconds)', '"formerDate(seconds)'));
    changed.push(path);
  }
  if (changed.length === 0) throw new Error('the program has no template function "date"');
  await execa('tar', ['-cf', 'former.tar', ...changed], { cwd: folder });
  const digest = createHash('sha256').update(await readFile(join(folder, 'former.tar')));
  const config = (await readJson(join(folder, Config))) as {
    readonly rootfs: { readonly diff_ids: string[] };
  };
  config.rootfs.diff_ids.push(`sha256:${digest.digest('hex')}`);
  await writeFile(join(folder, 'former.json'), JSON.stringify({ ...config, history: undefined }));
  return { Config: 'former.json', Layers: [...Layers, 'former.tar'] };
}
