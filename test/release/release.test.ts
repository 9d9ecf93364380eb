import { execa } from 'execa';
import { createHash } from 'node:crypto';
import { globSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../tools/image/context.ts';
import { packChart } from '../../tools/release/chart.ts';
import { readImage } from '../../tools/release/images.ts';
import { packageSbom } from '../../tools/release/package-sbom.ts';
import { releaseProgram } from '../../tools/release/programs.ts';
import { packageVersion, problemsOf, writeChecksums } from '../../tools/release/release.ts';
import { helm } from '../chart/helm.ts';
import { tempDir } from '../haproxy/temp-dir.ts';

const publisher = { repository: 'registry.example/you/haptic', source: 'https://code.example/you/haptic' };
const version = await packageVersion();

test('actionlint accepts the workflows, and their actions are pinned to commits', async ({ skip }) => {
  const actionlint = await releaseProgram('actionlint', () => undefined).catch((error: Error) => {
    if (process.env['CI'] === 'true') throw error;
    return skip(error.message);
  });
  const files = globSync('.github/workflows/*', { cwd: root });
  expect(files).not.toEqual([]);
  await execa(actionlint, files, { cwd: root });
  for (const file of files) {
    for (const [line] of (await readFile(join(root, file), 'utf8')).matchAll(/uses: .*/g))
      expect(line).toMatch(/@[0-9a-f]{40} # v/);
  }
});

test("every pod of a published chart has the publisher's image, by digest", async () => {
  const out = await tempDir();
  const digests = { '3.0': `sha256:${'0'.repeat(64)}`, '3.4': `sha256:${'4'.repeat(64)}` };
  const byTag = Object.entries(digests).map(([branch, sum]) => [`${version}-haproxy${branch}`, sum] as const);
  await packChart(publisher, Object.fromEntries(byTag), out);
  const chart = join(out, `haptic-${version}.tgz`);
  for (const [haproxyVersion, digest] of Object.entries(digests)) {
    const text = await helm(['template', 'haptic', chart], { values: { haproxyVersion } });
    expect(new Set(text.match(/(?<=^ +(?:- )?image: "?)[^"\s]+/gm))).toEqual(
      new Set([`${publisher.repository}:${version}-haproxy${haproxyVersion}@${digest}`]),
    );
    expect(text).not.toMatch(/imagePullPolicy: "?Never/);
  }
  expect(await helm(['show', 'chart', chart])).not.toContain('github.com');
  await writeChecksums(out);
  await execa('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: out });
});

test('an archive for several platforms has the digest of its index, and an SBOM for each platform', async () => {
  const dir = await tempDir();
  await mkdir(join(dir, 'blobs/sha256'), { recursive: true });
  const blob = async (content: object): Promise<{ digest: string }> => {
    const sum = createHash('sha256').update(JSON.stringify(content)).digest('hex');
    await writeFile(join(dir, 'blobs/sha256', sum), JSON.stringify(content));
    return { digest: `sha256:${sum}` };
  };
  const manifests = ['amd64', 'arm64', 'unknown'].map(async (architecture) => ({
    ...(await blob({ config: await blob({ architecture }) })),
    platform: { architecture },
  }));
  const index = await blob({ manifests: await Promise.all(manifests) });
  await writeFile(join(dir, 'index.json'), JSON.stringify({ manifests: [index] }));
  await execa('tar', ['-cf', 'image.tar', 'index.json', 'blobs'], { cwd: dir });
  const seen: string[] = [];
  expect(await readImage(join(dir, 'image.tar'), async (one) => void seen.push(one))).toBe(index.digest);
  expect(seen).toEqual(['amd64', 'arm64']);
});

test('the SBOM of the package has what it bundles, and no tool', async () => {
  const { components } = JSON.parse(await packageSbom()) as { components: { name: string }[] };
  const names = components.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['zod', 'fastify', 'undici', 'yaml', '@peculiar/x509']));
  expect(names).not.toContain('vitest');
});

test.each([
  [{}, []],
  [{ tag: `v${version}`, repository: 'localhost:5000/haptic' }, []],
  [{ repository: 'ghcr.io/haproxy-haptic/haptic' }, ['--repository']],
  [{ repository: 'ghcr.io/You/haptic:1', source: '' }, ['--repository', '--source']],
  [{ tag: 'v99.0.0', out: root }, ['--tag', '--out']],
])('a release with %j is refused for %j', async (given, flags) => {
  const problems = await problemsOf({
    ...publisher,
    out: await tempDir(),
    branches: [],
    rehearsal: true,
    ...given,
  });
  expect(problems.map((problem) => problem.split(':')[0])).toEqual(flags);
});
