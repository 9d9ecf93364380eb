import { join } from 'node:path';
import { expect, test } from 'vitest';
import { preflight } from '../kube/upgrade/command.ts';
import { chart } from './helm.ts';

test('preflight says when the release runs another HAProxy than the one that judged it', async () => {
  expect(await preflight({ haproxyVersion: '3.0' }, `--schema-dir=${join(chart, 'crds')}`)).toMatch(
    /^0: .*passed on HAProxy 3\.4.*not checked on HAProxy 3\.0/s,
  );
});

test('preflight stops with the difference when an internal snippet has changed below its override', async () => {
  const templateSnippets = { 'global-base-first-router': { replaces: 'former', template: '# mine\n' } };
  expect(await preflight({ config: { templateSnippets } }, `--schema-dir=${join(chart, 'crds')}`)).toMatch(
    /^1: .*has changed the text that this entry replaces.*replaces: "\w{12}".*-# mine.*\+ +lua-load-per-thread/s,
  );
});
