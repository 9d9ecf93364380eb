import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, up } from '../e2e/haptic-process.ts';
import { HOST, site } from '../e2e/site.ts';
import { seenBy } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { command } from '../inspect/shop.ts';
import { example, exampleFlags, guarded, secret } from './bearer-token.ts';

const [FIRST, SECOND] = ['first-token-0123456789', 'second-token-0123456789'];

test.each([
  ['js', 'mjs'],
  ['lua', 'lua'],
  ['yaml', 'yaml'],
])('the page shows a %s block that is the example', async (language, ending) => {
  const page = await readFile(join(root, 'docs/own-features.md'), 'utf8');
  expect(page).toContain(`\`\`\`${language}\n${await readFile(example(ending), 'utf8')}\`\`\``);
});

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
      const args = await exampleFlags(await tempDir());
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
      expect(seenBy(await ask('/admin', FIRST)).headers).toContainEqual(['x-token-name', 'ci']);
      // HAProxy cannot check the requests of a host that it passes through.
      expect(await statusOf('/admin', FIRST, 'passed.example')).toBe(503);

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
