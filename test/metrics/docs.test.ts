import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { familiesOf } from '@haptic/prometheus/testing';
import { definedIn } from '../../tools/docs/metrics.ts';

const root = join(import.meta.dirname, '../..');
const golden = readFileSync(join(root, 'plugins/metrics/src/testing/golden-scrape.txt'), 'utf8');

const own = definedIn(/^plugins\/metrics\//);
const all = definedIn(/^/);

test('the definitions that the reference is made of give the golden scrape', () => {
  const scraped = familiesOf(golden)
    .filter(({ name }) => !name.startsWith('haptic_plugin_'))
    .map(({ name, help, samples }) => ({
      name,
      help,
      labels: [...new Set(samples.flatMap(({ labels }) => labels))].filter((label) => label !== 'le'),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  expect(scraped).toEqual(own);
});

test('the metrics that the manual speaks of exist', () => {
  const names = new Set(all.map(({ name }) => name));
  const pages = globSync('docs/{operate,concepts,reference,project}/*.md', { cwd: root });
  const spokenOf = pages
    .flatMap((page) => readFileSync(join(root, page), 'utf8').match(/\bhaptic_\w+[a-z]\b/g) ?? [])
    .map((name) => name.replace(/_bucket$/, ''));
  expect(spokenOf).toEqual(
    expect.arrayContaining(['haptic_quarantined_objects', 'haptic_plugin_errors_total']),
  );
  expect(spokenOf.filter((name) => !names.has(name))).toEqual([]);
});

test('only labels of the metrics by route, site and promise have as many values as there are objects, hosts, paths or plans', () => {
  const unbounded =
    /^(?:.*_)?(?:host|path|route|url|object|name|namespace|plan|digest|uid|revision|backend|server)$/;
  const labels = new Set(
    all.flatMap(({ name, labels }) => (/^haptic_(?:route|site|promise)_/.test(name) ? [] : labels)),
  );
  expect([...labels].filter((label) => unbounded.test(label))).toEqual([]);
});
