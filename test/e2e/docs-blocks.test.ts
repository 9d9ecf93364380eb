import { glob, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { ingress, ingressClass, service } from '../support/objects.ts';
import { hapticCommand } from '../program/index.ts';
import { place, root } from './haptic-process.ts';

/** Pages whose blocks are not run here, by the test that runs them. */
const runBy: Readonly<Record<string, string>> = {
  'docs/project/controller.md': 'test/agent/deploy-docs.test.ts',
  'docs/extend/agent-plugins.md': 'test/plugins/agent-plugin.test.ts',
  'docs/operate/image.md': 'test/image/image.test.ts',
  'docs/operate/install.md': 'test/chart/docs.test.ts',
  'docs/operate/kubernetes.md': 'plugins/publish/src/documentation.test.ts',
  'docs/extend/own-features.md': 'test/plugins/feature.test.ts',
  'docs/extend/templates.md': 'test/templates/documentation.test.ts',
  'docs/extend/validation-tests.md': 'test/validation-tests/docs.test.ts',
  'docs/extend/validators.md': 'test/validators/docs.test.ts',
};

/** Blocks that need more than one machine, by their first line or key. */
const notRun: Readonly<Record<string, string>> = {
  'docs/operate/admission.md': 'needs an API server that calls the webhook: test/kube/admission',
  'docs/project/agent.md':
    'names an agent on another machine: test/agent/tls.test.ts starts one with these options',
  'docs/extend/cases.md': 'the form of the tables that test/annotations/cases.test.ts runs',
  'docs/operate/certificates.md': 'needs an API server: test/kube/certificates',
  'docs/reference/services.md': 'declarations, generated from the source',
  'docs/reference/plugin-api.md': 'declarations, generated from the source',
  'docs/project/testing.md': 'shows how tests of this project begin',
};

interface Example {
  readonly page: string;
  readonly language: string;
  readonly text: string;
}

/** Blocks that a program reads. docs.test.ts runs commands, and test/chart/docs.test.ts values of the chart. */
const LANGUAGES = ['yaml', 'json', 'js', 'ts', 'jinja', 'haproxy'];

async function documented(): Promise<readonly Example[]> {
  const found: Example[] = [];
  for await (const page of glob('docs/{move,operate,extend,concepts,reference,project}/*.md', {
    cwd: root,
  })) {
    const text = await readFile(join(root, page), 'utf8');
    for (const [, language = '', block = ''] of text.matchAll(/^```(\w+).*\n([\s\S]*?)^```/gm))
      if (LANGUAGES.includes(language) && !block.startsWith('# values.yaml\n'))
        found.push({ page, language, text: block });
  }
  return found;
}

const examples = await documented();
const here = examples.filter(({ page }) => !(page in runBy) && !(page in notRun));
const blocks = here.filter(({ language }) => language === 'yaml');
const firstDocument = (text: string): object => parseAllDocuments(text)[0]!.toJS() as object;
const isHost = ({ text }: Example): boolean => 'plugins' in firstDocument(text);
/** A Kubernetes object for a folder of `haptic up`. */
const isObject = ({ text }: Example): boolean => 'kind' in firstDocument(text);
/** The annotations of an Ingress. */
const isMetadata = ({ text }: Example): boolean => text.startsWith('metadata:');

test('every code block of the documentation is run by a test', async () => {
  for (const [page, file] of Object.entries(runBy))
    expect(await readFile(join(root, file), 'utf8')).toContain(page.replace(/^docs\//, ''));
  const pages = new Set(examples.map(({ page }) => page));
  expect([...Object.keys(runBy), ...Object.keys(notRun)].filter((page) => !pages.has(page))).toEqual([]);
  const others = here.filter(({ language }) => language !== 'yaml');
  // test/plugins/examples.test.ts holds that these are the files that it runs.
  expect([...new Set(others.map(({ page }) => page))]).toEqual(['docs/extend/plugins.md']);
});

forEachVersion(
  ({ binary }) => {
    async function haptic(...args: readonly string[]) {
      const { env } = await place();
      const [node, ...program] = hapticCommand;
      const flags = [`--haproxy=${binary}`, '--output=json'];
      return await execa(node, [...program, ...args, ...flags], {
        cwd: root,
        env,
        extendEnv: false,
        reject: false,
      });
    }

    test.each(blocks.filter(isHost).map((example) => [example.page, example.text]))(
      'a host configuration of %s starts: %s',
      async (_page, text) => {
        const folder = await tempDir();
        const own = text
          .replace('/plugins/', join(root, 'examples/plugins/'))
          .replace('/var/lib/haptic', join(folder, 'state'))
          // Paths in this one are relative to the folder that it stands in.
          .replaceAll('use: ./', `use: ${join(root, 'examples/plugins/')}`);
        await mkdir(join(folder, 'state'));
        await writeFile(join(folder, 'haptic.config.yaml'), own);
        const host = `--host-config=${join(folder, 'haptic.config.yaml')}`;
        const { exitCode, stderr } = await haptic('plugins', '--preset=folders', host);
        expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
      },
    );

    test.each(blocks.filter(isObject).map((example) => [example.page, example.text]))(
      'an object of %s can be served from a folder: %s',
      async (_page, text) => {
        const folder = await tempDir();
        await writeFile(join(folder, 'object.yaml'), text);
        const { exitCode, stderr } = await haptic(
          'render',
          `--resources=${folder}`,
          `--out=${join(folder, 'out')}`,
        );
        expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
      },
    );

    test.each(blocks.filter(isMetadata))('the annotations of $page are known and valid', async ({ text }) => {
      const folder = await tempDir();
      const metadata = { name: 'app', ...(parse(text) as { metadata: object }).metadata };
      const objects = [ingressClass, service('app'), { ...ingress('app', { host: 'app.test' }), metadata }];
      await writeFile(join(folder, 'app.yaml'), objects.map((one) => JSON.stringify(one)).join('\n---\n'));
      const { stdout } = await haptic('render', `--resources=${folder}`, `--out=${join(folder, 'out')}`);
      expect(stdout).toMatch(/NoEndpoints|AnnotationObjectMissing/);
      expect(stdout).not.toMatch(/"Annotation(?!ObjectMissing)/);
    });

    const pages = Map.groupBy(
      blocks.filter((example) => !isHost(example) && !isObject(example) && !isMetadata(example)),
      ({ page }) => page,
    );
    test.each([...pages])('the configuration of %s is valid', async (_page, parts) => {
      const folder = await tempDir();
      const spec = Object.assign({}, ...parts.map(({ text }) => parse(text) as object)) as object;
      const config = {
        apiVersion: 'haproxy-haptic.org/v1alpha1',
        kind: 'HAProxyTemplateConfig',
        metadata: { name: 'page' },
        spec,
      };
      await writeFile(join(folder, 'config.yaml'), JSON.stringify(config));
      const host = join(await tempDir(), 'haptic.config.yaml');
      const use = join(root, 'examples/plugins/office-networks.mjs');
      const plugin = { use, options: { offices: { berlin: ['10.1.0.0/16'] } } };
      await writeFile(host, JSON.stringify({ plugins: [plugin] }));
      const flags = [`--config=${folder}`, `--host-config=${host}`, '--annotations=ingress-nginx'];
      const { exitCode, stdout, stderr } = await haptic('validate', ...flags);
      expect({ exitCode, stderr, stdout }).toMatchObject({ exitCode: 0, stderr: '' });
    });
  },
  ['3.4'],
);
