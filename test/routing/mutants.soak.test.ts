import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { PluginDefinition } from '@haptic/core/contract';
import { build } from 'rolldown';
import { expect, test } from 'vitest';
import { onCleanup } from '../haproxy/cleanup.ts';
import { forEachVersion, type Haproxy } from '../haproxy/versions.ts';
import { caseDifferences, caseRules } from './case-run.ts';
import { caseTable } from './case-table.ts';
import { replaceOnce } from './libraries.ts';
import { mutations, type Mutation } from './mutants.ts';
import { productionPlugins, type RoutingPlugins } from './plugin-globals.ts';
import { randomSet } from './random-run.ts';
import { ruleSource, servicesOf } from './rules.ts';
import { startSite, upstream } from '../support/proxy.ts';

const root = join(import.meta.dirname, '../..');
const randomSets = 10;

/** Loads a copy of the routing plugin with the mutation. One bundle loads faster than its many modules. */
async function mutant({ file, from, to }: Mutation): Promise<RoutingPlugins> {
  // In the work tree, because packages resolve from there. Git ignores the folder.
  const scratch = join(root, '.haptic');
  await mkdir(scratch, { recursive: true });
  const folder = await mkdtemp(join(scratch, 'mutant-'));
  onCleanup(() => rm(folder, { recursive: true, force: true }));
  const sources = join(root, 'plugins/routing/src');
  const path = join(sources, file);
  const mutated = replaceOnce(await readFile(path, 'utf8'), from, to);
  const bundle = join(folder, 'index.js');
  await build({
    input: join(sources, 'index.ts'),
    external: /^[^./]/,
    plugins: [{ name: 'mutation', load: (id) => (id === path ? mutated : undefined) }],
    output: { file: bundle },
  });
  const { default: routing } = (await import(bundle)) as { default: PluginDefinition };
  return { ...productionPlugins, routing };
}

async function tableDifference(haproxy: Haproxy, plugins: RoutingPlugins): Promise<string | undefined> {
  const { port: upstreamPort } = await upstream();
  const objects = servicesOf(caseRules, upstreamPort);
  const site = await startSite(haproxy, { sources: [ruleSource(caseRules)], objects, plugins });
  const [difference] = await caseDifferences(site, caseTable.cases);
  await site.stop();
  return difference;
}

/** The first difference from the expected answers, in the case table or a random rule set. */
async function firstDifference(haproxy: Haproxy, plugins: RoutingPlugins): Promise<string | undefined> {
  const { port: upstreamPort } = await upstream();
  const difference = await tableDifference(haproxy, plugins);
  if (difference !== undefined) return difference;
  for (let seed = 1; seed <= randomSets; seed += 1) {
    const [other] = await randomSet({ haproxy, upstreamPort, seed, plugins });
    if (other !== undefined) return other;
  }
  return undefined;
}

forEachVersion(
  (haproxy) => {
    test('a copy without a mutation gives the answers of the case table', async () => {
      const [first] = mutations;
      expect(await tableDifference(haproxy, await mutant({ ...first!, to: first!.from }))).toBeUndefined();
    });

    test.each(mutations)('noticed: $what', async (mutation) => {
      expect(await firstDifference(haproxy, await mutant(mutation))).toBeDefined();
    });
  },
  ['3.4'],
);
