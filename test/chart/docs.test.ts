import { glob, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { tempDir } from '../haproxy/temp-dir.ts';
import { chart, render } from './helm.ts';
import { hapticCommand } from '../program/index.ts';
import { haproxyBinary } from '../../tools/haproxy/index.ts';

const root = join(import.meta.dirname, '../..');

/** Commands that need a release in a cluster: test/install runs them on a real node. */
const NEEDS_A_RELEASE = /^helm (?:test|rollback|uninstall|status|get)\b/;

interface Block {
  readonly page: string;
  readonly language: string;
  readonly text: string;
}

async function documented(): Promise<readonly Block[]> {
  const found: Block[] = [];
  for await (const page of glob(['README.md', 'docs/**/*.md'], { cwd: root })) {
    const text = await readFile(join(root, page), 'utf8');
    for (const [, language = '', block = ''] of text.matchAll(/^```(\w+).*\n([\s\S]*?)^```/gm))
      found.push({ page, language, text: block });
  }
  return found;
}

const blocks = await documented();
const isValues = ({ text }: Block): boolean => text.startsWith('# values.yaml\n');
const files = blocks.filter(isValues).map(({ page, text }, index) => ({ page, number: index + 1, text }));

const commands = blocks
  .filter(({ language }) => language === 'sh')
  .flatMap(({ page, text }) =>
    text.split('\n').map((line) => ({ page, line: line.replace(/\s#.*/, '').trim() })),
  )
  .filter(({ line }) => line.startsWith('helm ') && !NEEDS_A_RELEASE.test(line));

test('the pages show how to install the chart', () => {
  expect(commands.map(({ page }) => page)).toEqual(
    expect.arrayContaining(['README.md', 'docs/operate/install.md']),
  );
  expect(files.length).toBeGreaterThan(3);
});

test.each(commands)('$page: $line', async ({ page, line }) => {
  // `template` takes the flags of `install`, except those that are about a cluster.
  const [, verb, ...args] = line
    .replace(/ \|.*/, '')
    .split(' ')
    .filter((word) => !['--install', '--create-namespace', '--reset-then-reuse-values'].includes(word));
  expect(['install', 'upgrade', 'template']).toContain(verb);
  const folder = await tempDir();
  const values = files.find((file) => file.page === page)?.text;
  if (values !== undefined) await writeFile(join(folder, 'values.yaml'), values);
  const [release, path, ...flags] = args;
  expect([release, path]).toEqual(['haptic', './chart']);
  const local = flags.map((flag) => (flag === 'values.yaml' ? join(folder, flag) : flag));
  expect((await render({ args: local })).one('HAProxyTemplateConfig').metadata.name).toBe('haptic');
});

test.each(files)('the chart takes the values of $page, example $number', async ({ text }) => {
  const file = join(await tempDir(), 'values.yaml');
  await writeFile(file, text);
  await render({ args: [`--values=${file}`] });
});

interface Delivered {
  readonly kind: string;
  readonly spec: {
    readonly source?: { readonly path: string; readonly helm: { readonly valuesObject: object } };
    readonly chart?: { readonly spec: { readonly chart: string } };
    readonly values?: object;
  };
}

test('the objects for Argo CD and Flux name the chart and give it values that it takes', async () => {
  const objects = blocks
    .filter(
      (block) => block.page === 'docs/operate/install.md' && block.language === 'yaml' && !isValues(block),
    )
    .flatMap(({ text }) => parseAllDocuments(text).map((document) => document.toJS() as Delivered));
  const spec = (kind: string): Delivered['spec'] => objects.find((object) => object.kind === kind)!.spec;
  const application = spec('Application').source!;
  const release = spec('HelmRelease');
  for (const path of [application.path, release.chart!.spec.chart]) expect(join(root, path)).toBe(chart);
  for (const values of [application.helm.valuesObject, release.values!]) await render({ values });
});

test('the Ingress of the page is served', async () => {
  const folder = await tempDir();
  const ingress = blocks.find(
    ({ page, text }) => page === 'docs/operate/install.md' && /^kind: Ingress$/m.test(text),
  )!;
  const ingressClass = (await render()).one('IngressClass');
  await writeFile(join(folder, 'ingress.yaml'), `${ingress.text}---\n${stringify(ingressClass)}`);
  const [node, ...program] = hapticCommand;
  const out = join(folder, 'out');
  await execa(
    node,
    [
      ...program,
      'render',
      `--resources=${folder}`,
      `--out=${out}`,
      `--haproxy=${await haproxyBinary('3.4')}`,
    ],
    {
      cwd: root,
    },
  );
  expect(await readFile(join(out, 'maps/hosts.map'), 'utf8')).toContain('shop.example.com');
});
