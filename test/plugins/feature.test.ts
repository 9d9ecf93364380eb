import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { root, up } from '../e2e/haptic-process.ts';
import { ingress } from '../e2e/objects.ts';
import { HOST, site } from '../e2e/site.ts';
import { seenBy } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { command } from '../inspect/shop.ts';

const example = (ending: string): string => join(root, `examples/plugins/bearer-token.${ending}`);

test.each([
  ['js', 'mjs'],
  ['lua', 'lua'],
  ['yaml', 'yaml'],
])('the page shows a %s block that is the example', async (language, ending) => {
  const page = await readFile(join(root, 'docs/own-features.md'), 'utf8');
  expect(page).toContain(`\`\`\`${language}\n${await readFile(example(ending), 'utf8')}\`\`\``);
});

/** The flags for the example, copied into a folder outside the checkout. */
async function flags(): Promise<readonly string[]> {
  const folder = await tempDir();
  for (const ending of ['mjs', 'lua']) await cp(example(ending), join(folder, `bearer-token.${ending}`));
  await writeFile(join(folder, 'haptic.config.yaml'), 'plugins: [{ use: ./bearer-token.mjs }]\n');
  await mkdir(join(folder, 'config'));
  const spec = parse(await readFile(example('yaml'), 'utf8')) as object;
  const config = {
    apiVersion: 'haproxy-haptic.org/v1alpha1',
    kind: 'HAProxyTemplateConfig',
    metadata: { name: 'own' },
    spec,
  };
  await writeFile(join(folder, 'config/config.json'), JSON.stringify(config));
  return [`--host-config=${join(folder, 'haptic.config.yaml')}`, `--config=${join(folder, 'config')}`];
}

const [FIRST, SECOND] = ['first-token-0123456789', 'second-token-0123456789'];
const secret = (token: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'clients', namespace: 'default' },
    data: { ci: btoa(token) },
  });

function guarded(name: string, host: string, more: object = {}): string {
  const object = parse(ingress(name, host, { '/admin': 'app' })) as { metadata: object };
  const annotations = { 'haproxy-haptic.org/bearer-token-secret': 'clients', ...more };
  return JSON.stringify({ ...object, metadata: { ...object.metadata, annotations } });
}

forEachVersion(
  ({ binary }) => {
    test('the example guards a route, changes without a reload, and keeps its tokens secret', async () => {
      const { dir, write } = await site();
      await write('admin.yaml', guarded('admin', HOST));
      await write(
        'passed.yaml',
        guarded('passed', 'passed.example', { 'haproxy-haptic.org/ssl-passthrough': 'true' }),
      );
      await write('secret.yaml', secret(FIRST));
      const args = await flags();
      const run = await up({ haproxy: binary, resources: [dir], args });
      const ask = (path: string, token = '', host = HOST) =>
        request(run.port, {
          host,
          path,
          headers: { authorization: `Bearer ${token}`, 'x-token-name': 'forged' },
        });
      const statusOf = async (...question: Parameters<typeof ask>) => (await ask(...question)).status;

      expect([await statusOf('/'), await statusOf('/admin'), await statusOf('/admin;x')]).toEqual([
        200, 401, 400,
      ]);
      expect(seenBy(await ask('/admin', FIRST)).headers).toMatchObject({ 'x-token-name': 'ci' });
      expect(run.stdout()).toContain('HAProxy cannot check requests that it passes through encrypted');

      const reloads = () => run.events().filter((event) => event['result'] === 'reload');
      const before = reloads();
      await write('secret.yaml', secret(SECOND));
      await expect.poll(() => statusOf('/admin', SECOND), { timeout: 30_000 }).toBe(200);
      expect(await statusOf('/admin', FIRST)).toBe(401);
      expect(reloads()).toEqual(before);

      const { out } = await command('why', `${HOST}/admin`, `--resources=${dir}`, ...args);
      expect(out).toContain('bearerToken: requests without a known token get 401');
      expect(out + run.stdout() + run.stderr()).not.toContain(SECOND);
    });
  },
  ['3.4'],
);
