import { test } from 'vitest';
import { releases } from '../../releases/index.ts';
import { onNodes } from '../node-cluster.ts';
import { inShortRun } from '../../support/soak.ts';
import { byHelm } from './deliveries.ts';
import { UpgradeHarness, snippet } from './harness.ts';

// The long runs of test/releases have all faults and tools.
onNodes('an upgrade by Helm under traffic', (cluster) => {
  test.each(inShortRun(releases, (released) => released === releases.at(-1)))(
    'from $version fails without a change, and then succeeds without a rejection',
    async (released) => {
      const harness = new UpgradeHarness(cluster(), byHelm, 1);
      await harness.install(released);
      await harness.step('a broken snippet', () =>
        harness.expectRefusal(
          () => harness.apply(snippet('{{ nothing() }}')),
          /refused configuration: .*nothing/,
        ),
      );
      await harness.step('the retry', () => harness.expectQuietUpgrade());
    },
  );
});
