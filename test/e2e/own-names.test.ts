import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { haptic } from './haptic-process.ts';

const plugin = (name: string): string => `
import { TEMPLATE_NAMES, z } from '@haptic/core/contract';
export default { name: '${name}', apiVersion: 1, options: z.strictObject({}), setup(context) {
  for (const name of ['gateway', 'byteCount']) context.use(TEMPLATE_NAMES).global({ name, doc: 'Mine.', members: [], build: () => 'mine' });
} };`;
const gateways = { apiVersion: 'networking.istio.io/v1', resources: 'gateways' };
const GLOBALS = '# {{ gateway }} {{ byteCount }}\n';
const LOCALS =
  '{% macro gateway() %}{% set byteCount = "mine" %}# mine {{ byteCount }}\n{% endmacro %}\n{{ gateway() }}\n';

forEachVersion(({ binary }) => {
  test.each([
    ['a plugin named gateway', 'gateway', GLOBALS, {}],
    ['globals of another plugin', 'other', GLOBALS, {}],
    ['a watch, a macro and a variable', undefined, LOCALS, { gateways }],
  ])("an operator's names win over shipped ones: %s", async (_, name, template, watchedResources) => {
    const [dir, config, objects] = [await tempDir(), await tempDir(), await tempDir()];
    const spec = { watchedResources, templateSnippets: { 'global-own': { template } } };
    const library = {
      apiVersion: 'haproxy-haptic.org/v1alpha1',
      kind: 'HAProxyTemplateLibrary',
      metadata: { name: 'own' },
      spec,
    };
    await writeFile(join(config, 'own.yaml'), JSON.stringify(library));
    if (name !== undefined) {
      await writeFile(join(dir, 'own.mjs'), plugin(name));
      await writeFile(join(dir, 'haptic.config.yaml'), 'plugins: [{ use: ./own.mjs }]');
    }
    const { stderr } = await haptic(
      ['render', '--out=out', `--haproxy=${binary}`, `--config=${config}`, `--resources=${objects}`],
      dir,
    );
    const text = await readFile(join(dir, 'out/haproxy.cfg'), 'utf8').catch(() => stderr);
    expect(text).toContain('# mine mine');
    expect(text).toContain('tune.bufsize 40960');
  });
}, versionsOfOwnLogic);
