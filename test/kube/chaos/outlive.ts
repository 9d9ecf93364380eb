import { expect } from 'vitest';
import { until } from '../../haproxy/until.ts';
import type { faults } from './faults.ts';
import type { Prober } from './prober.ts';
import type { ChaosHarness } from './harness.ts';

export type Fault = readonly [words: string, harm: (typeof faults)[keyof typeof faults]];

/**
 * Runs a fault. All answers during it must be correct, and objects written during it must be served afterwards. Returns the time that this
 * took after the fault ended. Milliseconds.
 */
export async function outlive(harness: ChaosHarness, prober: Prober, [words, harm]: Fault): Promise<number> {
  let host = '';
  const write = async (): Promise<void> => {
    host = await harness.write();
  };
  try {
    await harm(harness, write);
    const mended = performance.now();
    await harness.untilServed(host);
    await until(() => prober.set === harness.set, { deadlineMs: 90_000, what: 'the last set serves' });
    const ms = performance.now() - mended;
    await harness.expectConsistent();
    expect(prober.wrong, 'answers to who asks all the time').toEqual([]);
    await harness.delete(host);
    await harness.untilGone(host);
    return ms;
  } catch (cause) {
    throw new Error(`after: ${words}\n${String(cause)}\n${harness.words()}`, { cause });
  }
}
