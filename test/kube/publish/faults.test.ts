import { describe, expect, test } from 'vitest';
import { withOwnClusters } from '../../cluster/index.ts';
import { seeded } from '../../random.ts';
import { until } from '../../haproxy/until.ts';
import { isSoak } from '../../support/soak.ts';
import { Disturbed } from './disturbed.ts';
import { faults } from './faults.ts';

const rounds = isSoak ? 5 : 1;
const LONG = 600_000 * rounds;
/** Upper bound for the requests of a round. A loop without pauses would send thousands. */
const MOST_OF_A_ROUND = 250;
const MOST_A_SECOND = 20;
const only = process.env['HAPTIC_FAULT'] ?? '';

withOwnClusters((start) => {
  describe('what is published', () => {
    test('is written exactly once despite failures', { timeout: LONG }, async () => {
      const random = seeded();
      const harness = await Disturbed.open(await start({ controllers: false }));
      await harness.prepare();
      harness.tell();
      await harness.untilAsTold();
      const { sent } = harness.way;
      for (let round = 0; round < rounds; round += 1) {
        for (const [words, harm] of Object.entries(faults)) {
          if (!words.includes(only)) continue;
          harness.isolate();
          await harness.prepare();
          const [before, since] = [sent.tried, performance.now()];
          try {
            await harm(harness, random);
            sent.onWrite = {};
            await harness.way.publishing.clock.fastDuring(harness.untilAsTold());
          } catch (cause) {
            const log = harness.way.publishing.log.records.map(
              ({ message, fields }) => `${message} ${String(fields['err'])}`,
            );
            throw new Error(`after: ${words}\n${String(cause)}\n${log.slice(-40).join('\n')}`, { cause });
          }
          const seconds = (performance.now() - since) / 1_000;
          const tried = sent.tried - before;
          console.log(`${words}: ${tried} requests in ${seconds.toFixed(1)} s`);
          expect(tried, words).toBeLessThan(MOST_OF_A_ROUND + MOST_A_SECOND * seconds);
        }
      }
      expect((await harness.notes()).toSorted()).toEqual(harness.expectedNotes().toSorted());
    });

    test('is completed by the next leader after an interruption', { timeout: LONG }, async () => {
      const harness = await Disturbed.open(await start({ controllers: false }));
      await harness.prepare();
      harness.tell();
      await harness.untilAsTold();
      for (const changes of [1, 4, 8]) {
        harness.isolate();
        await harness.prepare();
        const { proxy, sent } = harness.way;
        let seen = 0;
        sent.onWrite = {
          written() {
            seen += 1;
            if (seen === changes) harness.isolate();
          },
        };
        proxy.refuse(false);
        harness.tell();
        await until(() => seen >= changes, { deadlineMs: 90_000, what: `${changes} changes` });
        // Objects that the first leader created must not remain.
        await harness.prepare();
        await harness.succeed();
        harness.tell();
        await harness.untilAsTold();
      }
    });
  });
});
