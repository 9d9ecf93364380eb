import { describe, expect, test } from 'vitest';
import { withOwnClusters } from '../../cluster/index.ts';
import { seeded } from '../../random.ts';
import { whyNoOrigins } from '../e2e/origins.ts';
import { faults } from './faults.ts';
import { outlive } from './outlive.ts';
import { ChaosHarness } from './harness.ts';

const rounds = 30;
const MIB = 1024 * 1024;
const noOrigins = await whyNoOrigins();

/** These faults do not restart the process, but force new watches, connections, configurations and plans. */
const names = [
  'every connection is cut',
  'a configuration is written object by object',
  'a broken configuration is written, and mended',
  'history is forgotten while nobody watches',
  'the API server is killed',
] as const;

function mean(numbers: readonly number[]): number {
  return numbers.reduce((sum, number) => sum + number, 0) / numbers.length;
}

withOwnClusters((start) => {
  describe.skipIf(noOrigins !== undefined)(
    `memory${noOrigins === undefined ? '' : ` (${noOrigins})`}`,
    () => {
      test(`of one process is the same after ${rounds} rounds of faults`, async () => {
        const cluster = await start({ controllers: false });
        const harness = await ChaosHarness.open(cluster, 1, seeded(1));
        const prober = harness.probe();
        const [replica] = harness.replicas;
        const heaps: number[] = [];
        for (let round = 0; round < rounds; round += 1) {
          for (const name of names) await outlive(harness, prober, [name, faults[name]!]);
          heaps.push(await replica!.heap());
        }
        expect(harness.replicas).toEqual([replica]);
        console.log(`heap MiB after each round: ${heaps.map((bytes) => (bytes / MIB).toFixed(1)).join(' ')}`);
        // The first round is left out: it fills caches.
        const [, ...warm] = heaps;
        const third = Math.ceil(warm.length / 3);
        const grown = mean(warm.slice(-third)) - mean(warm.slice(0, third));
        expect(grown / MIB, 'MiB more in the last rounds than in the first').toBeLessThan(2);
      });
    },
  );
});
