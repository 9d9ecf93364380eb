import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import { root } from '../e2e/haptic-process.ts';
import { tempDir } from '../haproxy/temp-dir.ts';

const modules = join(root, 'node_modules');
const BUILD_MS = 300_000;

/** A folder of a plugin's author: outside the checkout, with links to the packages. */
async function authorsFolder(): Promise<string> {
  const folder = await tempDir();
  await mkdir(join(folder, 'node_modules/@haptic'), { recursive: true });
  await symlink(join(root, 'core'), join(folder, 'node_modules/@haptic/core'));
  await mkdir(join(folder, 'node_modules/@types'));
  await symlink(join(modules, '@types/node'), join(folder, 'node_modules/@types/node'));
  return folder;
}

beforeAll(async () => {
  await execa(join(modules, '.bin/tsc'), ['-b', 'cli'], {
    cwd: root,
    timeout: BUILD_MS,
  });
}, BUILD_MS);

const PLUGIN = `import { definePlugin, refOf, TEMPLATE_NAMES, z } from '@haptic/core/contract';
import { askValidator, candidateOf, renderBody, templateNamesOf } from '@haptic/core/testing';

const plugin = definePlugin({
  name: 'typed',
  apiVersion: 1,
  validator: 'custom',
  options: z.strictObject({ most: z.number().default(3) }),
  setup({ name, hooks, use }, { most }) {
    const limit: number = most;
    hooks.validate.tap(name, ({ view }, findings) => {
      const objects = view.watch('ingresses').list().map(refOf);
      if (objects.length > limit) findings.add({ severity: 'error', message: 'too many', objects });
    });
    use(TEMPLATE_NAMES).helper({
      name: 'twice', signature: 'twice(text)', doc: '', minArgs: 1, maxArgs: 1, call: (text) => [text, text],
    });
  },
});
export default plugin;

const { kind } = await askValidator(plugin, candidateOf());
const passed: 'passed' | 'refused' | 'interrupted' = kind;
const text: string = await renderBody('{{ twice("a") }}', await templateNamesOf(plugin));
console.log(passed, text);
`;

test('a plugin in TypeScript finds the types, and a mistake in it is found', async () => {
  const folder = await authorsFolder();
  const compilerOptions = {
    module: 'nodenext',
    target: 'es2024',
    strict: true,
    noEmit: true,
    types: ['node'],
  };
  await writeFile(
    join(folder, 'tsconfig.json'),
    JSON.stringify({ compilerOptions: { ...compilerOptions, skipLibCheck: true }, files: ['plugin.ts'] }),
  );
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }');
  const check = async (text: string) => {
    await writeFile(join(folder, 'plugin.ts'), text);
    return await execa(join(modules, '.bin/tsc'), [], { cwd: folder, reject: false });
  };
  expect(await check(PLUGIN)).toMatchObject({ stdout: '', exitCode: 0 });
  const { stdout } = await check(PLUGIN.replace("severity: 'error'", "severity: 'fatal'"));
  expect(stdout).toContain(`'"fatal"' is not assignable`);
});
