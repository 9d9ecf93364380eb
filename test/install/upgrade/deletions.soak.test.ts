import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { releases } from '../../releases/index.ts';
import { onNodes } from '../node-cluster.ts';
import { byHelm } from './deliveries.ts';
import { marked, UpgradeHarness } from './harness.ts';

const POLL = { timeout: 120_000, interval: 500 };
const LONGEST_MS = 900_000;

onNodes('the last release without webhooks for deletions', (cluster) => {
  // The image that stands in for a release has the program of this checkout.
  test.runIf(process.env['HAPTIC_RELEASE_IMAGES'])(
    'admits all deletions during an upgrade and the way back',
    async () => {
      const harness = new UpgradeHarness(cluster(), byHelm, 2);
      await harness.install(releases.find(({ version }) => version === '0.6.0')!);
      const { namespace } = harness.release;
      const webhooks = () =>
        cluster().kubectl(['get', `validatingwebhookconfiguration/haptic-${namespace}`, '-o=yaml']);
      const path = `/apis/networking.k8s.io/v1/namespaces/${namespace}/ingresses/upgrade.test?dryRun=All`;
      const answers: string[] = [];
      const stop = new AbortController();
      const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(LONGEST_MS)]);
      const deleting = (async () => {
        while (!signal.aborted) {
          answers.push(
            await cluster()
              .access.api.json({ method: 'DELETE', path })
              .then(() => 'admitted', String),
          );
          await sleep(200);
        }
      })();
      try {
        await harness.apply(marked('new'));
        await harness.serves('new');
        await expect.poll(webhooks, POLL).toContain('DELETE');
        await harness.release.helm('rollback');
        await harness.serves('former');
        await expect.poll(webhooks, POLL).not.toContain('DELETE');
      } finally {
        stop.abort();
        await deleting;
      }
      console.log(`${answers.length} deletions`);
      expect(new Set(answers)).toEqual(new Set(['admitted']));
    },
  );
});
