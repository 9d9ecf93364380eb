import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';
import released from './released-names.json' with { type: 'json' };

const paths = Object.keys(released) as (keyof typeof released)[];

/** Imports everything that the core offers, and writes down the names. */
const plugin = `import { writeFileSync } from 'node:fs';
import { definePlugin, z } from '@haptic/core/contract';
const names = {};
for (const path of ${JSON.stringify(paths)}) names[path] = Object.keys(await import('@haptic/core/' + path));
writeFileSync(new URL('names.json', import.meta.url), JSON.stringify(names));
export default definePlugin({
  name: 'importer', apiVersion: 1, options: z.strictObject({}), judge: 'custom',
  setup: ({ name, hooks }) => hooks.validate.tap(name, () => {}),
});
`;

test('a plugin on a mounted volume can import every name that was ever released', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'haptic-released-'));
  try {
    await writeFile(join(folder, 'importer.mjs'), plugin);
    await writeFile(join(folder, 'haptic.config.yaml'), 'plugins: [{ use: ./importer.mjs }]\n');
    const script = fileURLToPath(new URL('validate-hosts.ts', import.meta.url));
    const { stdout } = await execaNode(script, [join(folder, 'haptic.config.yaml')], {
      nodeOptions: ['--conditions=source', '--disable-warning=ExperimentalWarning'],
      cwd: folder,
      timeout: 50_000,
    });
    expect(JSON.parse(stdout)).toMatchObject({ verdict: { kind: 'passed' } });
    const found = JSON.parse(await readFile(join(folder, 'names.json'), 'utf8')) as typeof released;
    for (const path of paths) expect(found[path], path).toEqual(expect.arrayContaining(released[path]));
  } finally {
    await rm(folder, { recursive: true });
  }
});
