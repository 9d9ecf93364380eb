import { describe, test } from 'vitest';
import { withOwnClusters } from '../../cluster/index.ts';
import { seeded } from '../../random.ts';
import { whyNoOrigins } from '../e2e/origins.ts';
import { inShortRun, isSoak } from '../../support/soak.ts';
import { faults } from './faults.ts';
import { outlive } from './outlive.ts';
import { ChaosHarness } from './harness.ts';

/** How often each fault is tried. */
const rounds = isSoak ? 5 : 1;
const LONG = isSoak ? 3_600_000 : 600_000;

/** The short run has some faults of the API server, of connections, of the leader, of the Lease and of the configuration. */
const SHORT_RUN = [
  'the API server is killed',
  'history is forgotten while nobody watches',
  'nothing passes between the leader and the API server',
  'the leader is killed, and another one joins',
  'the Lease is stolen in the middle of an apply',
  'a configuration is written while connections are cut',
];

const noOrigins = await whyNoOrigins();

withOwnClusters((start) => {
  describe.skipIf(noOrigins !== undefined)(
    `an installation${noOrigins === undefined ? '' : ` (${noOrigins})`}`,
    () => {
      test.each(isSoak ? [1, 2, 3] : [2])(
        'with %d controllers outlives faults',
        { timeout: LONG },
        async (count) => {
          const random = seeded();
          const places = seeded();
          const cluster = await start({ controllers: false });
          const harness = await ChaosHarness.open(cluster, count, random);
          const prober = harness.probe();
          const only = process.env['HAPTIC_FAULT'];
          const chosen =
            only === undefined
              ? inShortRun(Object.entries(faults), ([words]) => SHORT_RUN.includes(words))
              : Object.entries(faults).filter(([words]) => words.includes(only));
          let slowest = 0;
          for (let round = 0; round < rounds; round += 1) {
            const shuffled = chosen
              .map((fault) => ({ fault, place: places() }))
              .toSorted((a, b) => a.place - b.place);
            for (const { fault } of shuffled) {
              slowest = Math.max(slowest, await outlive(harness, prober, fault));
            }
          }
          console.log(
            `${count} controllers: slowest to catch up ${Math.round(slowest)} ms, ${prober.answers} answers, ${harness.ledger.size} applies, ${harness.highestEpoch} terms`,
          );
        },
      );
    },
  );
});
