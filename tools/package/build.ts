import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rolldown, type Plugin, type RolldownOutput } from 'rolldown';
import { dts } from 'rolldown-plugin-dts';
import { common, forPlugins, writeProgram } from './bundle.ts';

const root = join(import.meta.dirname, '../..');

/** Its declarations cannot be bundled. An author who wants them installs the library; for all others its types are `any`. */
const OPTIONAL_TYPES = /^@kubernetes\/client-node/;

const optionalTypes: Plugin = {
  name: 'optional-types',
  generateBundle(_, files) {
    for (const file of Object.values(files))
      if (file.type === 'chunk')
        file.code = file.code.replaceAll(
          /^(?=(?:import|export) .*"@kubernetes\/client-node)/gm,
          '// @ts-ignore\n',
        );
  },
};

async function writeTypes(): Promise<void> {
  await using types = await rolldown({
    ...common,
    input: forPlugins,
    // No exported type needs these, but its neighbours in the same file do.
    external: ['fastify', 'undici', 'prom-client', OPTIONAL_TYPES],
    treeshake: { moduleSideEffects: false },
    plugins: [dts({ dtsOnly: true, tsconfig: join(import.meta.dirname, 'tsconfig.json') }), optionalTypes],
    onLog(level, log, print) {
      // Declarations of zod's translations cannot be bundled; plugins do not need them.
      if (!log.message.includes('/zod/v4/locales/')) print(level, log);
    },
  });
  await types.write({ dir: join(root, 'dist/types') });
}

/** The bundle holds code of other projects, whose licences ask to be shipped with it. */
async function writeLicences({ output }: RolldownOutput): Promise<void> {
  const modules = output.flatMap((file) => (file.type === 'chunk' ? Object.keys(file.modules) : []));
  const folders = modules.flatMap((path) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  const texts = await Promise.all([...new Set(folders)].toSorted().map(licenceOf));
  await writeFile(join(root, 'dist/LICENSES.txt'), texts.join(`\n${'-'.repeat(80)}\n\n`));
}

async function licenceOf(folder: string): Promise<string> {
  const { name, version, license } = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8')) as {
    readonly [key: string]: string;
  };
  const files = (await readdir(folder)).filter((file) => /^(?:licen[cs]e|notice|copying)/i.test(file));
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
  return [`${name} ${version} (${license})\n`, ...texts].join('\n');
}

/** Writes what `npm pack` ships: the program as one folder without dependencies, and the types for plugins. */
async function main(): Promise<void> {
  await rm(join(root, 'dist'), { recursive: true, force: true });
  await Promise.all([writeProgram(join(root, 'dist/program')).then(writeLicences), writeTypes()]);
}

await main();
