import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { root, up } from '../e2e/haptic-process.ts';
import { HOST, site } from '../e2e/site.ts';
import { asYaml, gateway, object, route, to } from '../support/gateway-objects.ts';
import { seenBy } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { leanCommand } from '../program/index.ts';
import { example, exampleFlags, guarded, secret } from './bearer-token.ts';

const [FIRST, SECOND] = ['first-token-0123456789', 'second-token-0123456789'];

/** All that the program prints. */
async function command(...args: readonly string[]): Promise<string> {
  const [node, ...program] = leanCommand;
  return (await execa(node, [...program, ...args], { all: true, reject: false })).all;
}

test.each([
  ['js', 'mjs'],
  ['lua', 'lua'],
  ['yaml', 'yaml'],
])('the page shows a %s block that is the example', async (language, ending) => {
  const page = await readFile(join(root, 'docs/extend/own-features.md'), 'utf8');
  expect(page).toContain(`\`\`\`${language}\n${await readFile(example(ending), 'utf8')}\`\`\``);
});

forEachVersion(
  ({ binary }) => {
    test('a policy reaches the features of plugins, and no shipped one', async () => {
      const { dir, write } = await site();
      const extensions = {
        token: { bearerToken: { tokens: { ci: FIRST } } },
        typo: { bearerTokn: {} },
        shipped: { mirrors: [{ to: { url: 'http://app.other.svc/', byOperator: true } }] },
      };
      const objects = Object.entries(extensions).flatMap(([name, spec]) => {
        const extensionRef = { group: 'haproxy-haptic.org', kind: 'HAProxyRoutePolicy', name };
        const rule = { ...to('app'), filters: [{ type: 'ExtensionRef', extensionRef }] };
        return [
          object('HAProxyRoutePolicy', name, { extensions: spec }),
          route(name, [rule], { hostnames: [`${name}.test`] }),
        ];
      });
      await write('gateway.yaml', asYaml([gateway('main', [{}]), ...objects]));
      const [flags, out] = [await exampleFlags(await tempDir()), await tempDir()];
      const printed = await command(
        'render',
        `--resources=${dir}`,
        `--out=${out}`,
        `--haproxy=${binary}`,
        ...flags,
      );
      expect(printed).toContain('no plugin adds the feature "bearerTokn", did you mean "bearerToken"?');
      expect(printed).toContain('no plugin adds the feature "mirrors"');
      expect(await readFile(join(out, 'maps/features.map'), 'utf8')).toMatch(
        /^\w+ \{"bearerToken":\{\}\}\n$/,
      );
    });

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

      const out = await command('why', `${HOST}/admin`, `--resources=${dir}`, ...args);
      expect(out).toContain('bearerToken: requests without a known token get 401');
      expect(out + run.stdout() + run.stderr()).not.toContain(SECOND);
    });
  },
  ['3.4'],
);
