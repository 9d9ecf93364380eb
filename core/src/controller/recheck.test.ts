import { describe, expect, it } from 'vitest';
import type { Candidate } from '../contract/index.ts';
import {
  controllerHarness,
  ingress,
  rigSpec,
  type ValidatorRun,
} from '../../../test/core/controller-harness.ts';

const refusing: ValidatorRun = async (_candidate, findings) =>
  findings.add({ severity: 'error', message: 'no' });

/** A configuration with a test that renders the Ingress `tested`. */
function testedSpec(...assertions: readonly object[]): object {
  const test = { fixtures: { ingresses: [ingress('tested')] }, assertions };
  return rigSpec('x', { validationTests: { test } });
}

function isTest({ rendered }: Candidate): boolean {
  return 'tested' in rendered.plan.backends;
}

function countingTests(tests: { runs: number }): ValidatorRun {
  return async (candidate) => void (tests.runs += Number(isTest(candidate)));
}

describe('a validator that changes its mind is heard although nothing changes', () => {
  it.each(['judge', 'external', 'custom'] as const)('about what serves (%s)', async (kind) => {
    await using harness = await controllerHarness(({ source }) => {
      source.objects['ingresses'] = [ingress('one')];
    });
    harness[kind] = refusing;
    await harness.clock.advance(60_000);
    await harness.settle();
    expect(harness.controller.status().problem?.message).toBe(`${kind}: no`);
    for (let minute = 0; minute < 3; minute++) {
      await harness.clock.advance(60_000);
      await harness.settle();
    }
    // The same refusal is reported once, and what serves stays.
    expect(harness.told.filter((line) => line.startsWith('refused'))).toEqual(['refused validate']);
    expect(harness.fleet.deployments).toHaveLength(1);
    harness[kind] = undefined;
    await harness.clock.advance(60_000);
    await harness.settle();
    expect(harness.controller.status().problem).toBeUndefined();
  });

  it('and a slow recheck by HAProxy delays no change', async () => {
    await using harness = await controllerHarness();
    let rechecks = 0;
    harness.judge = async (_candidate, _findings, signal, { recheck }) => {
      if (recheck) await harness.clock.sleep(8_000 * ++rechecks, signal);
    };
    await harness.clock.advance(61_000);
    for (const name of ['one', 'two', 'three']) {
      harness.source.put('ingresses', ingress(name));
      await harness.clock.advance(100);
      expect(harness.controller.status().plan?.backends).toHaveProperty(name);
    }
    expect(rechecks).toBe(1);
  });

  it('about a configuration that it refused', async () => {
    await using harness = await controllerHarness((starting) => {
      starting.external = refusing;
    });
    for (let minute = 0; minute < 3; minute++) {
      await harness.clock.advance(60_000);
      await harness.settle();
    }
    expect(harness.told.filter((line) => line.startsWith('rejected'))).toEqual(['rejected external: no']);
    harness.external = undefined;
    // The pauses grow: one minute, two, four.
    await harness.clock.advance(240_000);
    await harness.settle();
    expect(harness.told).toContain('accepted x');
  });

  it('about a test that does not ask for a verdict', async () => {
    await using harness = await controllerHarness((starting) => {
      starting.source.spec = testedSpec({ type: 'contains', target: 'haproxy.cfg', pattern: '^# x' });
      starting.external = refusing;
    });
    expect(harness.told).toContainEqual(expect.stringMatching(/^rejected .*external: no/s));
    harness.external = undefined;
    await harness.clock.advance(60_000);
    await harness.settle();
    expect(harness.told).toContain('accepted x');
  });

  it('but the own tests of the configuration run once', async () => {
    const tests = { runs: 0 };
    await using harness = await controllerHarness((starting) => {
      starting.source.spec = testedSpec({ type: 'haproxy_valid' });
      starting.judge = countingTests(tests);
      starting.external = async (candidate, findings, ...more) => {
        if (!isTest(candidate)) await refusing(candidate, findings, ...more);
      };
    });
    for (let minute = 0; minute < 3; minute++) {
      await harness.clock.advance(60_000);
      await harness.settle();
    }
    expect(tests.runs).toBe(1);
  });

  it('and failed tests do not run again because objects change', async () => {
    const tests = { runs: 0 };
    await using harness = await controllerHarness((starting) => {
      const missing = { type: 'contains', target: 'haproxy.cfg', pattern: 'no such words' };
      starting.source.spec = testedSpec({ type: 'haproxy_valid' }, missing);
      starting.judge = countingTests(tests);
    });
    for (const name of ['one', 'two', 'three']) {
      harness.source.put('ingresses', ingress(name));
      await harness.clock.advance(10_000);
      await harness.settle();
    }
    expect(harness.controller.status().phase).not.toBe('serving');
    expect(tests.runs).toBe(1);
  });

  it('and a process that does not lead asks nobody', async () => {
    await using harness = await controllerHarness(({ term }) => {
      term.current = { ...term.current, leader: false };
    });
    const { length } = harness.told;
    await harness.clock.advance(600_000);
    await harness.settle();
    expect(harness.told.slice(length)).toEqual([]);
  });
});
