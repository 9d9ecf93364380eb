import { globSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { tempDir } from '../haproxy/temp-dir.ts';
import { haptic, root, type Result } from './haptic-process.ts';

const head = {
  apiVersion: 'haproxy-haptic.org/v1alpha1',
  kind: 'HAProxyTemplateConfig',
  metadata: { name: 'own' },
};

async function lint(
  snippets: Readonly<Record<string, string>>,
  ...flags: readonly string[]
): Promise<Result> {
  const folder = await tempDir();
  const parts = Object.entries(snippets).map(
    ([name, line]) => `  ${name}:\n    template: |\n      ${line}\n`,
  );
  await writeFile(join(folder, 'mine.yaml'), `templateSnippets:\n${parts.join('')}`);
  return haptic(['lint', `--config=${folder}`, ...flags]);
}

test('lint judges snippets at their places in the shipped libraries', async () => {
  const { exitCode, stdout } = await lint(
    {
      'frontend-before-a': 'http-request deny if { var(txn.t) -m str admin }',
      'frontend-before-b': 'http-request allow if { src 10.0.0.0/8 }',
      'frontend-before-c': 'http-request deny if { path /admin }',
      'profil-note': 'description {{ settings.hardStopAfter | raw }}',
    },
    '--output=json',
  );
  expect(exitCode).toBe(1);
  const { problems } = JSON.parse(stdout) as { problems: { rule: string; where: string }[] };
  expect(problems.map(({ rule, where }) => `${rule} ${/mine\.yaml:(\d+)/.exec(where)?.[1]}`)).toEqual([
    'unset-variable 4',
    'early-allow 7',
    'late-rule 10',
    'unused-snippet 13',
    'raw 13',
  ]);
  expect(stdout).toContain('did you mean \\"profile-note\\"');
});

test('lint refuses templates that do not compile', async () => {
  const { exitCode, stderr } = await lint({ 'global-a': 'maxconn {{ setings.most }}' });
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining('did you mean "settings"')]);
});

test("the reference has the names of an operator's plugins, and suggests the nearest name", async () => {
  const host = join(await tempDir(), 'haptic.config.yaml');
  const plugin = { use: join(root, 'examples/plugins/office-networks.mjs'), options: { offices: {} } };
  await writeFile(host, JSON.stringify({ plugins: [plugin] }));
  expect((await haptic(['docs', 'templates', `--host-config=${host}`])).stdout).toMatch(/office/i);
  const { exitCode, stderr } = await haptic(['docs', 'templates', 'sortby']);
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining('did you mean "sortBy"')]);
});

test('the schema for editors accepts all shipped files and finds mistakes', async () => {
  const schema = JSON.parse((await haptic(['docs', 'schema'])).stdout) as object;
  const isValid = new Ajv({ strict: false, validateFormats: false }).compile(schema);
  for (const file of globSync(['chart/libraries/*.yaml', 'examples/extension-points/*.yaml'], {
    cwd: root,
  })) {
    expect(
      isValid(parse(readFileSync(join(root, file), 'utf8'), { merge: true, maxAliasCount: -1 })) ||
        isValid.errors,
      file,
    ).toBe(true);
  }
  const wrong = [
    { templateSnipets: {} },
    { templateSnippets: { a: 'text' } },
    { maps: { a: { match: 'prefix' } } },
    { ...head, kind: 'Config' },
    { ...head, spec: { tenancy: { hosts: 'mine' } } },
  ];
  expect(wrong.filter((file) => isValid(file))).toEqual([]);
  expect(schema).toHaveProperty(
    'definitions.settings.properties.limits.properties.body.description',
    expect.stringMatching(/413.*Default: 0$/),
  );
});
