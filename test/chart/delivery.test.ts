import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { chart, profiles, render, renderText } from './helm.ts';

const largest = [`--values=${profiles.find(({ name }) => name === 'everything')!.file}`];

// Argo CD and pipelines render the chart without a cluster, and compare the result with the last one.
test('the manifests depend on nothing but the values', async () => {
  expect(await renderText({ args: largest })).toBe(await renderText({ args: largest }));
  const templates = globSync('templates/**/*.{yaml,tpl,txt}', { cwd: chart });
  const asking = templates.filter((file) => /\blookup\b/.test(readFileSync(join(chart, file), 'utf8')));
  // It refuses upgrades that Helm would make by half, and finds nothing without a cluster.
  expect(asking).toEqual(['templates/_live.tpl']);
});

test('no object has an annotation by which Argo CD would leave out the hooks of Helm', async () => {
  const { all, hooks } = await render({ args: largest });
  const names = [...all, ...hooks].flatMap(({ metadata }) => Object.keys(metadata.annotations ?? {}));
  expect(names.filter((name) => name.startsWith('argocd.argoproj.io/'))).toEqual([]);
});

test('nothing runs after an installation or an upgrade but `helm test`', async () => {
  const { all } = await render({ args: largest });
  const hooks = all.flatMap(({ metadata }) => metadata.annotations?.['helm.sh/hook'] ?? []);
  expect(hooks.filter((hook) => hook.startsWith('post-'))).toEqual([]);
  expect(hooks).toContain('test');
});
