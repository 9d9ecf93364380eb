import { describe, test } from 'vitest';
import { withOwnClusters } from '../../cluster/index.ts';
import { whyNoOrigins } from '../e2e/origins.ts';
import { ScaleHarness, Webhook } from './harness.ts';
import { cpuSeconds, MIB, residentMemory, tell } from './measure.ts';
import {
  expectNotFarAbove,
  measureAdmission,
  measureChanges,
  measureForeign,
  measureHandOver,
} from './steps.ts';

const size = { sites: 3_000, changes: 50, writes: 100, ingresses: 40_000, releases: 500, bytes: 900_000 };

const noOrigins = await whyNoOrigins();

withOwnClusters((start) => {
  describe.skipIf(noOrigins !== undefined)(
    `${size.sites} sites${noOrigins === undefined ? '' : ` (${noOrigins})`}`,
    () => {
      test.each([
        ['without certificates', false],
        ['with one certificate each', true],
      ])('are served soon after a start, %s', async (_, certificates) => {
        const cluster = await start({ controllers: false });
        const harness = await ScaleHarness.open(cluster, { sites: size.sites, certificates });
        const webhook = await Webhook.prepare(harness);
        const { controller, ms } = await harness.coldStart([webhook.plugin]);
        const { peak } = await residentMemory(controller.pid);
        const { own, children } = await cpuSeconds(controller.pid);
        tell(`cold start with ${size.sites} sites`, {
          'ms to serving': ms,
          'peak RSS, MiB': peak / MIB,
          'CPU of the controller, s': own,
          'CPU of its validators, s': children,
        });
        expectNotFarAbove('seconds to serving', ms / 1_000, 8);
        expectNotFarAbove('peak RSS, MiB', peak / MIB, 400);

        await measureChanges(harness, size.changes);
        const goals = certificates ? { oneWriter: 1_000 } : { oneWriter: 300, eightWriters: 1_500 };
        await measureAdmission(harness, controller, { webhook, writes: size.writes, goals });
        const { peak: inAll } = await residentMemory(controller.pid);
        tell('after changes and admission', { 'peak RSS, MiB': inAll / MIB });
        // Without certificates no Secrets are watched.
        if (certificates) await measureForeign(harness, controller, size);
        await measureHandOver(harness, controller);
      });
    },
  );
});
