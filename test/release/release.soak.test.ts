import { execa } from 'execa';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../tools/image/context.ts';
import { packageVersion } from '../../tools/release/release.ts';
import { helm } from '../chart/helm.ts';
import { tempDir } from '../haproxy/temp-dir.ts';

test(
  'one command builds package, chart, image and SBOMs with checksums',
  { timeout: 1_800_000 },
  async () => {
    const [out, version] = [await tempDir(), await packageVersion()];
    const publisher = ['--repository=ghcr.io/you/haptic', '--source=https://github.com/you/haptic'];
    await execa(
      'npm',
      ['run', 'release', '--', ...publisher, '--rehearsal', '--haproxy=3.4', `--out=${out}`],
      { cwd: root },
    );
    const image = `haptic-${version}-haproxy3.4`;
    const chart = `haptic-chart-${version}.tgz`;
    const files = [
      `${image}-amd64.cdx.json`,
      `${image}.oci.tar`,
      `haptic-${version}.cdx.json`,
      `haptic-${version}.tgz`,
    ];
    expect(new Set(await readdir(out))).toEqual(new Set([...files, chart, 'images.txt', 'SHA256SUMS']));
    await execa('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: out });
    const [, repository, tag, digest] = (await readFile(join(out, 'images.txt'), 'utf8')).trim().split(' ');
    expect(await helm(['template', 'haptic', join(out, chart)])).toContain(`${repository}:${tag}@${digest}`);
    expect(await readFile(join(out, files[0]!), 'utf8')).toContain('pkg:golang/helm.sh/helm');
  },
);
