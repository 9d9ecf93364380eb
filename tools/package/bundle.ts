import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { rolldown, type InputOptions, type RolldownOutput } from 'rolldown';
import { substitutes } from './substitutes.ts';

const root = join(import.meta.dirname, '../..');

const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  readonly exports: Readonly<Record<string, { readonly source: string; readonly default: string }>>;
};

/** Source files of the modules that plugins can import, by the name of the built file. */
export const forPlugins = Object.fromEntries(
  Object.values(exports).map((entry) => [basename(entry.default, '.js'), join(root, entry.source)]),
);

/** Programs that HAPTIC starts as processes or imports by path, by the names under which it looks for them. */
const programs = {
  main: join(root, 'cli/src/main.ts'),
  'launcher-program': join(root, 'plugins/validator-haproxy/src/process/launcher-program.ts'),
  'get-haproxy': join(root, 'tools/haproxy/main.ts'),
  'choose-haproxy': join(root, 'tools/haproxy/choose.ts'),
};

/** Plugins get all of zod, with sixty translations. In a file of their own, these modules are not loaded by the program. */
const ONLY_FOR_PLUGINS =
  /\/zod\/v4\/(?:locales\/(?!en\.js)|core\/index|classic\/(?:external|from-json-schema))/;

export const common: InputOptions = {
  cwd: root,
  platform: 'node',
  resolve: { conditionNames: ['source', 'node', 'import', 'default'] },
  checks: { pluginTimings: false },
};

/** Writes the program and what plugins import into a folder, as JavaScript without dependencies. */
export async function writeProgram(
  dir: string,
  more: Readonly<Record<string, string>> = {},
): Promise<RolldownOutput> {
  await using code = await rolldown({
    ...common,
    input: { ...programs, ...forPlugins, ...more },
    plugins: [substitutes],
    preserveEntrySignatures: 'allow-extension',
  });
  return await code.write({
    dir,
    entryFileNames: '[name].js',
    chunkFileNames: 'shared-[hash].js',
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [{ name: 'zod-for-plugins', test: ONLY_FOR_PLUGINS }],
    },
    comments: false,
    // V8 keeps the text of a module: with two bytes for each character if a single one is not Latin-1.
    charset: 'ascii',
  });
}
