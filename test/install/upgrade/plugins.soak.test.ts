import { expect, test } from 'vitest';
import { releases } from '../../releases/index.ts';
import { onNodes } from '../node-cluster.ts';
import { byHelm } from './deliveries.ts';
import { marked, UpgradeHarness } from './harness.ts';

const plugin = `
import { definePlugin, TEMPLATE_NAMES, z } from '@haptic/core/contract';
const helper = { name: 'ownWord', signature: 'ownWord() → text', doc: 'A word.', minArgs: 0, maxArgs: 0, call: () => 'extended' };
const setup = ({ use }) => use(TEMPLATE_NAMES).helper(helper);
export default definePlugin({ name: 'own', apiVersion: 1, options: z.strictObject({}), setup });
`;
const controller = { plugins: [{ use: './own.mjs' }], pluginFiles: { 'own.mjs': plugin } };
/** No node has this label. Unlike a node selector, it does not apply to the Jobs. */
const nowhere = { topologyKey: 'nowhere', maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' };

onNodes('a release that changes plugins', (cluster) => {
  test('old controllers outlive a stuck rollout of a plugin and its template', async () => {
    const harness = new UpgradeHarness(cluster(), byHelm, 1);
    await harness.install(releases.at(-1)!);
    await harness.step('a restart with the own host configuration', async () => {
      await harness.apply({
        ...marked('former'),
        controller: { ...controller, topologySpreadConstraints: [nowhere] },
      });
      const old = (await harness.release.pods('controller')).find(
        ({ status }) => status.phase === 'Running',
      )!;
      await harness.release.killContainer(old, 'controller');
      const build = await fetch(`http://${old.status.podIP}:8080/build`);
      expect(await build.text()).not.toContain('own.mjs');
    });
    const next = { ...controller, pluginFiles: { 'own.mjs': `${plugin}// 2` } };
    await harness.step('a template that needs the plugin', () =>
      harness.expectQuietUpgrade({ ...marked('{{ ownWord() }}'), controller: next }, 'extended'),
    );
  });
});
