import { describe, expect, it } from 'vitest';
import type { Candidate } from '../contract/index.ts';
import { controllerRig, ingress, rigSpec, type ValidatorRun } from '../../../test/core/controller-rig.ts';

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

describe('a judge that changes its mind is heard although nothing changes', () => {
  it.each(['judge', 'external', 'custom'] as const)('about what serves (%s)', async (kind) => {
    await using rig = await controllerRig(({ source }) => {
      source.objects['ingresses'] = [ingress('one')];
    });
    rig[kind] = refusing;
    await rig.clock.advance(60_000);
    await rig.settle();
    expect(rig.controller.status().problem?.message).toBe(`${kind}: no`);
    for (let minute = 0; minute < 3; minute++) {
      await rig.clock.advance(60_000);
      await rig.settle();
    }
    // The same refusal is reported once, and what serves stays.
    expect(rig.told.filter((line) => line.startsWith('refused'))).toEqual(['refused validate']);
    expect(rig.fleet.deployments).toHaveLength(1);
    rig[kind] = undefined;
    await rig.clock.advance(60_000);
    await rig.settle();
    expect(rig.controller.status().problem).toBeUndefined();
  });

  it('and a slow recheck by HAProxy delays no change', async () => {
    await using rig = await controllerRig();
    let rechecks = 0;
    rig.judge = async (_candidate, _findings, signal, { recheck }) => {
      if (recheck) await rig.clock.sleep(8_000 * ++rechecks, signal);
    };
    await rig.clock.advance(61_000);
    for (const name of ['one', 'two', 'three']) {
      rig.source.put('ingresses', ingress(name));
      await rig.clock.advance(100);
      expect(rig.controller.status().plan?.backends).toHaveProperty(name);
    }
    expect(rechecks).toBe(1);
  });

  it('about a configuration that it refused', async () => {
    await using rig = await controllerRig((starting) => {
      starting.external = refusing;
    });
    for (let minute = 0; minute < 3; minute++) {
      await rig.clock.advance(60_000);
      await rig.settle();
    }
    expect(rig.told.filter((line) => line.startsWith('rejected'))).toEqual(['rejected external: no']);
    rig.external = undefined;
    // The pauses grow: one minute, two, four.
    await rig.clock.advance(240_000);
    await rig.settle();
    expect(rig.told).toContain('accepted x');
  });

  it('about a test that does not ask for a verdict', async () => {
    await using rig = await controllerRig((starting) => {
      starting.source.spec = testedSpec({ type: 'contains', target: 'haproxy.cfg', pattern: '^# x' });
      starting.external = refusing;
    });
    expect(rig.told).toContainEqual(expect.stringMatching(/^rejected .*external: no/s));
    rig.external = undefined;
    await rig.clock.advance(60_000);
    await rig.settle();
    expect(rig.told).toContain('accepted x');
  });

  it('but the own tests of the configuration run once', async () => {
    const tests = { runs: 0 };
    await using rig = await controllerRig((starting) => {
      starting.source.spec = testedSpec({ type: 'haproxy_valid' });
      starting.judge = countingTests(tests);
      starting.external = async (candidate, findings, ...more) => {
        if (!isTest(candidate)) await refusing(candidate, findings, ...more);
      };
    });
    for (let minute = 0; minute < 3; minute++) {
      await rig.clock.advance(60_000);
      await rig.settle();
    }
    expect(tests.runs).toBe(1);
  });

  it('and failed tests do not run again because objects change', async () => {
    const tests = { runs: 0 };
    await using rig = await controllerRig((starting) => {
      const missing = { type: 'contains', target: 'haproxy.cfg', pattern: 'no such words' };
      starting.source.spec = testedSpec({ type: 'haproxy_valid' }, missing);
      starting.judge = countingTests(tests);
    });
    for (const name of ['one', 'two', 'three']) {
      rig.source.put('ingresses', ingress(name));
      await rig.clock.advance(10_000);
      await rig.settle();
    }
    expect(rig.controller.status().phase).not.toBe('serving');
    expect(tests.runs).toBe(1);
  });

  it('and a process that does not lead asks nobody', async () => {
    await using rig = await controllerRig(({ term }) => {
      term.current = { ...term.current, leader: false };
    });
    const { length } = rig.told;
    await rig.clock.advance(600_000);
    await rig.settle();
    expect(rig.told.slice(length)).toEqual([]);
  });
});
