import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, up } from '../e2e/haptic-process.ts';
import { ingress } from '../support/yaml-objects.ts';
import { answer, HOST, site } from '../e2e/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';

const examples = join(root, 'examples/plugins');
const page = await readFile(join(root, 'docs/extend/plugins.md'), 'utf8');

test.each([
  ['js', 'no-wildcard-hosts.mjs'],
  ['js', 'office-networks.mjs'],
  ['js', 'config-from-json.mjs'],
  ['js', 'no-wildcard-hosts.test.mjs'],
  ['yaml', 'haptic.config.yaml'],
])('the page shows a %s block that is examples/plugins/%s', async (language, name) => {
  expect(page).toContain(`\`\`\`${language}\n${await readFile(join(examples, name), 'utf8')}\`\`\``);
});

test('the page shows the template of the configuration that the example serves', async () => {
  const { templateSnippets } = JSON.parse(await readFile(join(examples, 'config.json'), 'utf8')) as {
    readonly templateSnippets: Readonly<Record<string, { readonly template: string }>>;
  };
  const { template } = templateSnippets['frontend-before-admin']!;
  expect(page).toContain(`    template: |\n${template.replaceAll(/^(?=.)/gm, '      ')}\`\`\``);
});

/** The example's host configuration, whose HAProxy listens on a free port. */
async function hostConfig(port: number): Promise<string> {
  const folder = await tempDir();
  const config = JSON.parse(await readFile(join(examples, 'config.json'), 'utf8')) as object;
  const settings = { listeners: { i80: { bind: `127.0.0.1:${port}` } } };
  await writeFile(join(folder, 'config.json'), JSON.stringify({ ...config, settings }));
  const text = await readFile(join(examples, 'haptic.config.yaml'), 'utf8');
  const own = text
    .replaceAll('use: ./', `use: ${examples}/`)
    .replace('examples/plugins/config.json', join(folder, 'config.json'));
  await writeFile(join(folder, 'haptic.config.yaml'), own);
  return join(folder, 'haptic.config.yaml');
}

forEachVersion(
  ({ binary }) => {
    test('HAPTIC serves with the example judge, template function and config source', async () => {
      const { dir, write } = await site();
      await write('wildcard.yaml', ingress('wildcard', "'*.wild.example'", { '/': 'app' }));
      const port = await freePort();
      const args = [`--host-config=${await hostConfig(port)}`];
      await up({ haproxy: binary, resources: [dir], args, port });
      expect(await answer(port)).toBe('app');
      expect(await answer(port, HOST, '/admin')).toBe(403);
      expect(await answer(port, 'a.wild.example')).toBe(503);
    });
  },
  ['3.4'],
);
