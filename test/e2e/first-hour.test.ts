import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { leanCommand } from '../program/index.ts';
import { root, up } from './haptic-process.ts';
import { documents, endpoints, ingress, service } from '../support/yaml-objects.ts';
import { answer, HOST, site } from './site.ts';

const soon = { deadlineMs: 20_000 };

forEachVersion(({ binary }) => {
  test('a first folder: no IngressClass, an access log, other commands, a removed site, an emptied config', async () => {
    const { dir, write, origin } = await site();
    await rm(join(dir, 'class.yaml'));
    const cart = ingress('cart', 'cart.example', { '/': 'cart' });
    await write('cart.yaml', documents(cart, service('cart'), endpoints('cart', origin.port)));
    const config = await tempDir();
    await writeFile(join(config, 'own.yaml'), 'settings: { accessLog: json }');
    const run = await up({ haproxy: binary, resources: [dir], args: [`--config=${config}`] });
    const requests = () =>
      run.events().flatMap(({ event, line }) => (event === 'request' ? String(line) : []));

    expect(await answer(run.port, HOST, '/seen')).toBe('app');
    await until(() => requests().length > 0, soon);
    expect(JSON.parse(requests()[0]!)).toMatchObject({ path: '/seen', status: 200 });

    const kubeconfig = join(await tempDir(), 'config');
    const cluster = { name: 'c', cluster: { server: `http://127.0.0.1:${origin.port}` } };
    const contexts = [{ name: 'c', context: { cluster: 'c' } }];
    await writeFile(kubeconfig, JSON.stringify({ clusters: [cluster], contexts, 'current-context': 'c' }));
    const findsUp = async (cwd: string, KUBECONFIG: string, ...flags: string[]): Promise<boolean> => {
      const [node, ...program] = leanCommand;
      const options = { cwd, env: { ...run.env, KUBECONFIG }, extendEnv: false, reject: false };
      return (await execa(node, [...program, 'routes', ...flags], options)).stdout.includes(HOST);
    };
    expect(await findsUp(root, kubeconfig)).toBe(true);
    expect(await findsUp(dir, '/dev/null')).toBe(true);
    expect(await findsUp(dir, kubeconfig)).toBe(false);
    expect(await findsUp(root, kubeconfig, '--context=c')).toBe(false);

    await rm(join(dir, 'cart.yaml'));
    await until(async () => (await answer(run.port, 'cart.example')) === 404, soon);
    await writeFile(join(config, 'own.yaml'), '# nothing\n');
    await until(() => run.log().some(({ msg }) => msg.includes('own.yaml is empty')), soon);
    await rm(join(config, 'own.yaml'));
    await until(() => run.log().some(({ msg }) => msg.includes('has no .yaml')), soon);
    expect(run.errors()).toEqual([]);
    expect(requests().filter((line) => !line.startsWith('{'))).toEqual([]);

    // A backend that is still wanted and loses its servers is a true alarm.
    await write(
      'backend.yaml',
      documents(service('app'), endpoints('app', origin.port).replace('ready: true', 'ready: false')),
    );
    await until(() => run.errors().some(({ line }) => String(line).includes('no server available')), soon);
  });
}, versionsOfOwnLogic);
