import { execa } from 'execa';
import { cp, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { kubeMinors, kubePrograms, ToolUnavailable } from '../../tools/kube/index.ts';
import { freePort } from '../haproxy/free-port.ts';
import { origin } from '../haproxy/origin.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { exampleFlags, guarded, secret } from '../plugins/bearer-token.ts';
import { isSoak } from '../support/soak.ts';
import { place, root, start, untilServing } from './haptic-process.ts';
import { documents, endpoints, ingress, service } from '../support/yaml-objects.ts';
import { answer, site } from './site.ts';

/** A validator as an operator writes it, with both names under which the contract can be imported. */
const PLUGIN = `import { definePlugin, refOf, z } from 'haptic/contract';
import { Refused } from '@haptic/core/contract';
import * as contract from 'haptic/contract';

if (contract.Refused !== Refused) throw new Error('the plugin has a contract of its own');

export default definePlugin({
  name: 'no-admin',
  apiVersion: 1,
  validator: 'custom',
  options: z.strictObject({}),
  setup({ name, hooks }) {
    hooks.validate.tap(name, ({ view }, findings) => {
      const found = view.watch('ingresses').list().filter(({ metadata }) => metadata.name === 'admin');
      for (const object of found) findings.add({ severity: 'error', message: 'no admin pages', objects: [refOf(object)] });
    });
  },
});
`;

/** What is given to `npm install`. */
const ways: Readonly<Record<string, () => Promise<string>>> = {
  'npm pack': pack,
  // npm installs all development dependencies of the clone.
  ...(isSoak && { 'a git URL': async () => `git+file://${root}` }),
};

async function pack(): Promise<string> {
  const target = await tempDir();
  await execa('npm', ['pack', root, '--pack-destination', target], { cwd: target });
  const [file] = await readdir(target);
  return join(target, file!);
}

/** What the compiler says of a plugin in a folder with the package. */
async function typeErrors(folder: string, plugin: string): Promise<readonly string[]> {
  await writeFile(join(folder, 'plugin.mts'), plugin.replaceAll('@haptic/core/', 'haptic/'));
  const flags = ['--noEmit', '--strict', '--module', 'nodenext', '--types', 'node'];
  const types = ['--typeRoots', join(root, 'node_modules/@types')];
  const { stdout } = await execa(join(root, 'node_modules/.bin/tsc'), [...flags, ...types, 'plugin.mts'], {
    cwd: folder,
    reject: false,
  });
  return stdout.split('\n').filter((line) => line.includes('error TS'));
}

/** The examples work as they are copied, and each export of the package has its code and its types. */
async function expectExamples(folder: string): Promise<void> {
  await cp(join(root, 'examples/plugins'), join(folder, 'examples'), { recursive: true });
  const run = execa({ cwd: folder, extendEnv: false });
  expect((await run(process.execPath, ['--test', 'examples/no-wildcard-hosts.test.mjs'])).stdout).toMatch(
    /^ℹ pass 6$/m,
  );
  const all = Object.keys(manifest.exports).map(
    (entry, at) => `export * as e${at} from '${join('haptic', entry)}';`,
  );
  await run(process.execPath, ['--input-type=module', '--eval', all.join('\n')]);
  const server = await origin('api');
  const [cluster, context] = [{ server: `http://127.0.0.1:${server.port}` }, { cluster: 'c' }];
  const text = JSON.stringify({
    clusters: [{ name: 'c', cluster }],
    contexts: [{ name: 'c', context }],
    'current-context': 'c',
  });
  const asking = `import { KubeApi, loadKubeConfig } from 'haptic/kube';
    const api = new KubeApi(loadKubeConfig({ text: process.argv[1] }));
    const { kubeConfig, library } = await api.client();
    console.log((await kubeConfig.makeApiClient(library.VersionApi).getCodeWithHttpInfo()).httpStatusCode);
    await api.close();`;
  expect((await run(process.execPath, ['--input-type=module', '--eval', asking, text])).stdout).toBe('200');
  const misuse = [
    `import { ROUTES } from 'haptic/routing'; import { KUBE } from 'haptic/kube'; import { POD } from 'haptic/agent';`,
    'ROUTES._type?.misspelt; KUBE._type?.misspelt; POD._type?.misspelt;',
  ];
  expect(await typeErrors(folder, [...all, ...misuse].join('\n'))).toEqual(
    Array<unknown>(3).fill(expect.stringContaining("Property 'misspelt' does not exist")),
  );
}

/** kubectl finds the plugin and its completion in the PATH. */
async function expectKubectlPlugin(folder: string, page: string): Promise<void> {
  const programs = await kubePrograms(kubeMinors.at(-1)!).catch((error: unknown) => {
    if (!(error instanceof ToolUnavailable)) throw error;
  });
  if (programs === undefined) return;
  const kubectl = execa({
    env: { PATH: `${folder}/node_modules/.bin:${process.env['PATH']}`, KUBECONFIG: '/dev/null' },
  });
  expect((await kubectl`${programs.kubectl} haptic why shop.example --controller=${page}`).stdout).toContain(
    '→ served',
  );
  expect((await kubectl`${programs.kubectl} __complete haptic why --hea`).stdout).toMatch(/^--header$/m);
}

forEachVersion(
  ({ binary }) => {
    test.each(Object.entries(ways))(
      'the package by %s serves Ingresses and loads an own plugin in an empty folder',
      { timeout: 600_000 },
      async (_, source) => {
        const folder = await tempDir();
        await execa('npm', ['install', '--prefix', folder, await source()], { cwd: folder });
        const installed = await readdir(join(folder, 'node_modules'));
        expect(installed.filter((name) => !name.startsWith('.'))).toEqual(['haptic']);

        await writeFile(join(folder, 'no-admin.mjs'), PLUGIN);
        const flags = await exampleFlags(folder, './no-admin.mjs');
        const { dir, write } = await site();
        const other = await origin('other');
        await write('other.yaml', documents(service('other'), endpoints('other', other.port)));
        await write('shop.yaml', ingress('shop', 'shop.example', { '/': 'other' }));
        await write('guarded.yaml', guarded('guarded', 'shop.example'));
        await write('secret.yaml', secret('a-token-0123456789'));
        await write('admin.yaml', ingress('admin', 'admin.example', { '/': 'other' }));

        const port = await freePort();
        const program = join(folder, 'node_modules/.bin/haptic');
        const at = await place();
        const got = await execa(program, ['get-haproxy', '3.4'], { env: at.env, extendEnv: false });
        expect(got.stdout).toBe(binary);
        const args = ['up', `--http-port=${port}`, `--resources=${dir}`];
        const running = start(program, [...args, ...flags], at);
        await untilServing(running, () => running.stdout().includes('serving http://'));
        expect(await answer(port)).toBe('app');
        expect(await answer(port, 'shop.example')).toBe('other');
        expect(await answer(port, 'shop.example', '/admin')).toBe(401);
        expect(await answer(port, 'admin.example')).toBe(503);
        expect(running.stdout()).toContain('no admin pages');
        await expectExamples(folder);
        await expectKubectlPlugin(folder, /page: (\S+)/.exec(running.stdout())![1]!);
        expect(await typeErrors(folder, PLUGIN.replace("'error'", "'eror'"))).toEqual([
          expect.stringContaining(`Type '"eror"' is not assignable to type '"error" | "warning"'`) as string,
        ]);
      },
    );
  },
  ['3.4'],
);

test('an old Node.js is told what to install', async () => {
  const old = `data:text/javascript,Object.defineProperty(process,'versions',{value:{node:'20.1.0'}})`;
  const { exitCode, stderr } = await execa(
    process.execPath,
    ['--import', old, join(root, 'cli/bin/installed.mjs')],
    { reject: false },
  );
  expect(exitCode).toBe(2);
  expect(stderr).toBe(
    'haptic needs Node.js 24 or newer, this is 20.1.0. Install it, or run `npm install node@24` in the folder where you run `npx haptic`.',
  );
});
