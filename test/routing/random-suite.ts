import { expect, test } from 'vitest';
import { forNewestAnd, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { seed as first } from '../random.ts';
import { withoutFastPath } from './libraries.ts';
import { randomSet, requestsPerSet } from './random-run.ts';
import { upstream } from '../support/proxy.ts';

/** In the short run, older versions get fewer sets. */
const SETS_ON_OLDER = 4;

/** Declares tests that compare HAProxy with the oracle, for this many random rule sets and each version. */
export function compareWithOracle(most: number): void {
  forNewestAnd('3.0', (haproxy) => {
    const sets = versionsOfOwnLogic.includes(haproxy.minor) ? most : SETS_ON_OLDER;
    test(`${sets} random rule sets, ${sets * requestsPerSet} requests, are decided as the oracle does`, async () => {
      const { port: upstreamPort } = await upstream();
      for (let seed = first; seed < first + sets; seed += 1) {
        // Half of the sets test router.lua alone.
        const editBase = seed % 2 === 0 ? withoutFastPath : undefined;
        const differences = await randomSet({ haproxy, upstreamPort, seed, editBase });
        expect(differences, `HAPTIC_SEED=${seed}`).toEqual([]);
      }
    });
  });
}
