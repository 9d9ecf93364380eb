import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };

const root = join(import.meta.dirname, '../..');

const KEY = /^export const (\w+): ServiceKey<(.+)> =\s+serviceKey\(/gm;

interface Source {
  readonly path: string;
  readonly text: string;
}

function sources(): readonly Source[] {
  return globSync(
    manifest.workspaces.map((folder) => `${folder}/src/**/*.ts`),
    { cwd: root },
  )
    .filter((path) => !/\.test\.ts$|\/testing\//.test(path))
    .toSorted()
    .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }));
}

/** The comment that ends right above a position, or an empty text. */
function commentAbove(text: string, at: number): string {
  const before = text.slice(0, at);
  return before.endsWith('*/\n') ? before.slice(before.lastIndexOf('/**')) : '';
}

/** The declaration of a service's interface, if it stands beside the key. */
function declarationOf(type: string, text: string): string {
  const found = new RegExp(`^export interface ${/^\w+$/.test(type) ? type : '-'}\\b[^]*?^}`, 'm').exec(text);
  return found === null ? '' : `${commentAbove(text, found.index)}${found[0].replace('export ', '')}\n`;
}

function providersOf(name: string, all: readonly Source[]): string {
  const providing = all.filter(({ text }) => new RegExp(`(?:provide|offer)\\(\\s*${name}\\b`).test(text));
  const names = providing.flatMap(({ path }) => {
    const [first, second] = path.split('/');
    return first === 'plugins' ? `\`${second}\`` : first === 'cli' ? [] : `the ${first}`;
  });
  return [...new Set(names)].join(', ') || 'a command';
}

/** By exported name, the import paths of the package that have it. */
async function importPaths(): Promise<ReadonlyMap<string, readonly string[]>> {
  const paths = new Map<string, readonly string[]>();
  for (const [entry, { source }] of Object.entries(manifest.exports))
    for (const name of Object.keys((await import(join(root, source))) as object))
      paths.set(name, [...(paths.get(name) ?? []), join('haptic', entry)]);
  return paths;
}

export async function servicesPage(): Promise<string> {
  const [all, paths] = [sources(), await importPaths()];
  const services = all
    .flatMap(({ path, text }) => [...text.matchAll(KEY)].map((key) => ({ path, text, key, name: key[1]! })))
    .filter(({ name }) => paths.has(name))
    .toSorted((one, other) => (one.name < other.name ? -1 : 1));
  const rows = services.map(({ name }) => {
    const from = paths.get(name)!.map((path) => `\`${path}\``);
    return `| [\`${name}\`](#${name.toLowerCase()}) | ${from.join(', ')} | ${providersOf(name, all)} |`;
  });
  const sections = services.map(({ path, text, key, name }) => {
    const code = `${commentAbove(text, key.index)}const ${name}: ServiceKey<${key[2]}>;\n\n${declarationOf(key[2]!, text)}`;
    return `## ${name}\n\nDeclared in [${path}](../../${path}).\n\n\`\`\`ts\n${code.trimEnd()}\n\`\`\`\n`;
  });
  return [
    '# Services',
    '',
    '<!-- Written by `npm run docs` from the declarations of the services. -->',
    '',
    'A [plugin](../extend/plugins.md) gets a service by `use(KEY)`, or by `tryUse(KEY)` if its provider may be absent: `haptic up` has no `kube-connection`, for example.',
    'Your plugins are set up after the shipped ones. Services of `haptic/agent` exist only [in the agent](../project/agent.md#plugins), and of the others only `METER` does.',
    '',
    '| key | import from | provided by |',
    '| --- | --- | --- |',
    ...rows,
    '',
    ...sections,
  ].join('\n');
}
