import { commentAbove, declarationOf, exportedNames, productSources, type Source } from './declarations.ts';

const KEY = /^export const (\w+): ServiceKey<(.+)> =\s+serviceKey\(/gm;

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
  for (const [path, names] of await exportedNames())
    for (const name of names) paths.set(name, [...(paths.get(name) ?? []), path]);
  return paths;
}

export async function servicesPage(): Promise<string> {
  const [all, paths] = [productSources(), await importPaths()];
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
    'Your plugins are set up after the shipped ones. Services of `haptic/agent` exist only [in the agent](../extend/agent-plugins.md), and of the others only `METER` does.',
    '',
    '| key | import from | provided by |',
    '| --- | --- | --- |',
    ...rows,
    '',
    ...sections,
  ].join('\n');
}
