import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { up } from '../e2e/haptic-process.ts';
import { freePort } from '../haproxy/free-port.ts';
import { rawRequest } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { command } from '../inspect/shop.ts';
import { leanCommand } from '../program/index.ts';
import { asYaml, ingress, service } from '../support/objects.ts';
import { promise } from './promise-site.ts';

test('haptic promises suggest says that the plugin may be off', async () => {
  await using server = createServer((_request, response) =>
    response.writeHead(404, { 'content-type': 'application/json' }).end('{}'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const { err } = await command('promises', 'suggest', `--controller=http://127.0.0.1:${port}`);
  expect(err).toContain('its plugin "impact"');
});

forEachVersion(({ binary }) => {
  test('haptic validate keeps the promises that haptic promises suggest has written', async () => {
    const dir = await tempDir();
    const haptic = async (...args: readonly string[]) => {
      const [node, ...program] = leanCommand;
      return await execa(node, [...program, ...args, `--resources=${dir}`, `--haproxy=${binary}`], {
        reject: false,
      });
    };
    const save = (annotations: object) =>
      writeFile(
        join(dir, 'app.yaml'),
        asYaml([
          service('web'),
          ingress('web'),
          ingress('admin', { host: 'web.test', paths: { '/admin': 'web' }, annotations }),
        ]),
      );
    await save({ 'haproxy-haptic.org/allow-list': '10.0.0.0/8' });
    await writeFile(join(dir, 'promises.yaml'), (await haptic('promises', 'suggest')).stdout);
    expect(await haptic('validate')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^passed HAProxyPromise default\/web\.test \(.*promises\.yaml\)$/m),
    });
    await save({});
    expect(await haptic('validate', '--output=junit')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('expected a refusal, found Service web'),
    });
  });

  test('haptic diff of two folders names the promises that objects or a config would break', async () => {
    const folder = async (file: string, text: string): Promise<string> => {
      const dir = await tempDir();
      await writeFile(join(dir, file), text);
      return dir;
    };
    const promised = promise('default/cart', { 'http://web.test/cart': { service: 'web' } });
    const site = (path: string) =>
      folder('app.yaml', asYaml([service('web'), ingress('web', { paths: { [path]: 'web' } }), promised]));
    const old = await site('/cart');
    const diff = async (next: string, ...flags: string[]) =>
      (await command('diff', old, next, `--haproxy=${binary}`, ...flags)).out;
    expect(await diff(await site('/basket'))).toMatch(/PromiseBroken.*default\/cart.*no route/s);
    expect(await diff(await site('/'))).not.toContain('Promise');
    const templateSnippets = { 'frontend-before-own': { template: 'http-request deny if { path /cart }\n' } };
    const config = await folder('config.yaml', JSON.stringify({ templateSnippets }));
    expect(await diff(old, `--new-config=${config}`)).toMatch(/PromiseBroken.*found status 403/s);
  });

  test('a running controller suggests the methods that clients use, and tells diff and doctor of broken promises', async () => {
    const resources = await tempDir();
    await writeFile(
      join(resources, 'app.yaml'),
      asYaml([service('web'), ingress('web', { paths: { '/cart': 'web' } })]),
    );
    const promised = promise('default/cart', { 'http://web.test/cart?key=1': { service: 'web' } });
    await writeFile(join(resources, 'promise.yaml'), asYaml([promised]));
    const run = await up({ haproxy: binary, resources: [resources], port: await freePort() });
    const suggested = async (): Promise<string> => {
      for (const method of ['UNUSUAL', 'DELETE'])
        await rawRequest(
          run.port,
          `${method} /cart/17 HTTP/1.1\r\nhost: web.test\r\nconnection: close\r\n\r\n`,
        );
      const [node, ...program] = leanCommand;
      const options = {
        env: { ...run.env, KUBECONFIG: '/dev/null' },
        extendEnv: false,
        reject: false,
        all: true,
      } as const;
      return (await execa(node, [...program, 'promises', 'suggest', 'default', '--output=json'], options))
        .all;
    };
    await expect
      .poll(suggested, { timeout: 60_000, interval: 1_000 })
      .toContain('{"url":"http://web.test/cart","method":"DELETE","expect":{"service":"web"}}');
    expect(await suggested()).not.toContain('OTHER');

    const controller = `--controller=${String(run.events().find(({ event }) => event === 'serving')!['page'])}`;
    const ask = async (name: string, ...args: string[]) => (await command(name, controller, ...args)).out;
    const [next, moved] = [
      await tempDir(),
      asYaml([service('web'), ingress('web', { paths: { '/basket': 'web' } })]),
    ];
    await writeFile(join(next, 'app.yaml'), moved);
    const broken = /PromiseBroken.*HAProxyPromise default\/cart.*GET http:\/\/web\.test\/cart\S*: no route/s;
    expect(await ask('diff', next)).toMatch(broken);
    expect(await ask('diff', resources)).not.toContain('Promise');
    expect(await ask('doctor')).not.toContain('Promise');
    const before = new Date().toISOString();
    await renameIntoPlace(resources, 'app.yaml', moved);
    await expect.poll(() => ask('doctor'), { timeout: 60_000, interval: 500 }).toMatch(broken);
    // The file has the present text, so none of its lines is that of the former rule.
    expect(await ask('why', `--at=${before}`, 'web.test/cart')).toMatch(/Ingress default\/web rule 0, maps/);
  });
}, versionsOfOwnLogic);
