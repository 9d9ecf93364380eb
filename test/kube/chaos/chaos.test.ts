import { describe, test } from 'vitest';
import { withOwnClusters } from '../../cluster/index.ts';
import { seeded } from '../../random.ts';
import { whyNoOrigins } from '../e2e/origins.ts';
import { faults } from './faults.ts';
import { outlive } from './outlive.ts';
import { ChaosHarness } from './harness.ts';

const soak = process.env['HAPTIC_SOAK'] === '1';
/** How often each fault is tried. The short run tries it once, with one, two or three controllers. */
const rounds = soak ? 5 : 1;
const LONG = soak ? 3_600_000 : 600_000;

const noOrigins = await whyNoOrigins();

withOwnClusters((start) => {
  describe.skipIf(noOrigins !== undefined)(
    `an installation${noOrigins === undefined ? '' : ` (${noOrigins})`}`,
    () => {
      test.each([1, 2, 3])('with %d controllers outlives every fault', { timeout: LONG }, async (count) => {
        const random = seeded();
        // The same order in all three tests, so that the short run can divide the faults among them.
        const places = seeded();
        const cluster = await start({ controllers: false });
        const harness = await ChaosHarness.open(cluster, count, random);
        const prober = harness.probe();
        const only = process.env['HAPTIC_FAULT'];
        const chosen = Object.entries(faults).filter(([words]) => only === undefined || words.includes(only));
        let slowest = 0;
        for (let round = 0; round < rounds; round += 1) {
          const shuffled = chosen
            .map((fault) => ({ fault, place: places() }))
            .toSorted((a, b) => a.place - b.place)
            .filter((_, index) => soak || only !== undefined || index % 3 === count - 1);
          for (const { fault } of shuffled) {
            slowest = Math.max(slowest, await outlive(harness, prober, fault));
          }
        }
        console.log(
          `${count} controllers: slowest to catch up ${Math.round(slowest)} ms, ${prober.answers} answers, ${harness.ledger.size} applies, ${harness.highestEpoch} terms`,
        );
      });
    },
  );
});
