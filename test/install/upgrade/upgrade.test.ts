import { test } from 'vitest';
import { releases } from '../../releases/index.ts';
import { onNodes } from '../node-cluster.ts';
import { byHelm } from './deliveries.ts';
import { Scene, snippet } from './scene.ts';

// The long runs of test/releases have all faults and tools.
onNodes('an upgrade by Helm under traffic', (cluster) => {
  test.each(releases)(
    'from $version fails without a change, and then succeeds without a rejection',
    async (released) => {
      const scene = new Scene(cluster(), byHelm, 1);
      await scene.install(released);
      await scene.step('a broken snippet', () =>
        scene.expectRefusal(
          () => scene.apply(snippet('{{ nothing() }}')),
          /refused configuration: .*nothing/,
        ),
      );
      await scene.step('the retry', () => scene.expectQuietUpgrade());
    },
  );
});
