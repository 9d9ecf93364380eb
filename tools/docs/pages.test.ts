import { existsSync, globSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { REASONS_BY_TOPIC } from '../../plugins/inspect/src/doctor/reasons.ts';
import { productSources, root } from './declarations.ts';
import { pages } from './pages.ts';
import { shippedSettings } from './settings.ts';

test('the generated pages are those that their sources give (npm run docs writes them)', async () => {
  for (const [path, text] of Object.entries(await pages())) expect(await readFile(path, 'utf8')).toBe(text);
});

test('every page that the program, the chart or a released chart names exists', () => {
  const charts = globSync(['chart/**/*.*', 'test/releases/*/**/*.*', 'Dockerfile'], {
    cwd: root,
    withFileTypes: true,
  })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'));
  const texts = [...charts, ...productSources().map(({ text }) => text)];
  const named = new Set(texts.flatMap((text) => text.match(/(?<![\w/])docs\/[\w/-]+\.md/g) ?? []));
  expect([...named]).toContain('docs/upgrades.md');
  // Released programs print the first of these in their messages.
  expect(['docs/errors.md', ...named].filter((page) => !existsSync(join(root, page)))).toEqual([]);
});

test('every setting has a comment in its library, which the reference shows', () => {
  const settings = shippedSettings();
  expect(settings.length).toBeGreaterThan(50);
  expect(settings.filter(({ meaning }) => meaning === '').map(({ path }) => path.join('.'))).toEqual([]);
});

test('the reference of Events has the reasons that renders report, and no others', () => {
  const listed = Object.values(REASONS_BY_TOPIC).flatMap((reasons) => Object.keys(reasons));
  const source = productSources()
    .filter(({ path }) => /^plugins\/(?:routing|ingress|renderer)\/|^core\/src\/contract\//.test(path))
    .map(({ text }) => text)
    .join('\n');
  const reported = Array.from(source.matchAll(/\breason: '([A-Z]\w+)'/g), ([, reason]) => reason!);
  expect(reported.filter((reason) => !listed.includes(reason))).toEqual([]);
  expect(listed.filter((reason) => !source.includes(`'${reason}'`))).toEqual([]);
});
