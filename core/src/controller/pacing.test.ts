import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { controllerHarness, ingress, type Harness } from '../../../test/core/controller-harness.ts';
import { OPERATION_NAMES } from '../contract/index.ts';
import { after, MOST_CREDIT, nextTurn, NO_HISTORY, PATIENCE_MS, pauseAfter } from './pacing.ts';

/** The head start of an apply. Applies take no time here. */
const SLACK_MS = 50;
const CHECK_TIMES = [100, 300, 1_000, 3_000];

interface Scene {
  readonly harness: Harness;
  /** The checks in the background, by their start. */
  readonly checks: { readonly at: number; readonly backends: readonly string[] }[];
}

/** A controller that has rested. Its HAProxy takes `checkMs`, and refuses backends whose names begin with `bad`. */
async function rested(checkMs: number, pods = ['a']): Promise<Scene & AsyncDisposable> {
  const harness = await controllerHarness(({ fleet }) => {
    fleet.pods = pods.map((name) => ({ name, ops: OPERATION_NAMES, haproxyVersion: '3.4.7' }));
  });
  const checks: Scene['checks'] = [];
  harness.fleet.lastKnownGood = harness.fleet.deployments[0]!.rendered.plan;
  harness.judge = async ({ rendered }, findings, signal, { background }) => {
    const backends = Object.keys(rendered.plan.backends);
    if (background) checks.push({ at: harness.clock.now(), backends });
    await harness.clock.sleep(checkMs, signal);
    if (backends.some((name) => name.startsWith('bad'))) findings.add({ severity: 'error', message: 'no' });
  };
  harness.source.put('ingresses', ingress('first'));
  await harness.clock.advance(10 * checkMs);
  checks.length = 0;
  return { harness, checks, [Symbol.asyncDispose]: async () => await harness[Symbol.asyncDispose]() };
}

let changes = 0;

/** Replaces one good Ingress by another. */
function change({ source }: Harness): void {
  const deletes = [{ namespace: 'ns', name: `good-${changes}` }];
  source.watching.at(-1)!.sink.apply('ingresses', { upserts: [ingress(`good-${++changes}`)], deletes });
}

async function steadily(harness: Harness, ms: number, everyMs: number): Promise<void> {
  for (const end = harness.clock.now() + ms; harness.clock.now() < end; await harness.clock.advance(everyMs))
    change(harness);
}

/** Adds a refused Ingress, and returns for how long the pod served it. */
async function exposure(harness: Harness, stepMs: number, meanwhile = (): void => {}): Promise<number> {
  const isServed = (): boolean => 'bad' in (harness.fleet.pods[0]!.baseline?.backends ?? {});
  harness.source.put('ingresses', ingress('bad'));
  for (let waited = 0; waited < 100 && !isServed(); waited += 5) await harness.clock.advance(5);
  expect(isServed()).toBe(true);
  for (let served = 0; served < 60_000; served += stepMs) {
    await harness.clock.advance(stepMs);
    if (!isServed()) return served;
    meanwhile();
  }
  return Infinity;
}

describe.each(CHECK_TIMES)('with checks of %i ms', (checkMs) => {
  const step = checkMs / 5;

  it.each([0, 1, 2, 3])(
    'a refused plan serves for the running check and its own, after %i changes',
    async (count) => {
      await using scene = await rested(checkMs);
      for (let made = 0; made < count; made++) {
        change(scene.harness);
        await scene.harness.clock.advance(made === 0 ? 60 : checkMs);
      }
      expect(await exposure(scene.harness, step)).toBeLessThanOrEqual(
        (count === 0 ? 1 : 2) * checkMs + SLACK_MS,
      );
    },
  );

  it('a retry of quarantined objects does not lengthen that', async () => {
    await using scene = await rested(checkMs);
    const { harness, checks } = scene;
    const upserts = ['a', 'b', 'c'].map((namespace) => ({
      ...ingress('x'),
      metadata: { namespace, name: `bad-${namespace}` },
    }));
    harness.source.watching.at(-1)!.sink.apply('ingresses', { upserts, deletes: [] });
    while (checks.length < 2) await harness.clock.advance(step);
    expect(checks[1]!.backends.filter((name) => name.startsWith('bad')).length).toBeLessThan(3);
    expect(await exposure(harness, step)).toBeLessThanOrEqual(checkMs + SLACK_MS);
    await harness.clock.advance(30 * checkMs + 10_000);
    for (const { metadata } of upserts)
      expect(checks.slice(1).some(({ backends }) => backends.includes(metadata.name))).toBe(true);
  });

  it.each([0, 0.25, 0.5, 0.75])(
    'under steady changes it serves for three checks and a pause (phase %d)',
    async (phase) => {
      await using scene = await rested(checkMs);
      const { harness, checks } = scene;
      while (checks.length <= MOST_CREDIT) await steadily(harness, step, step);
      await steadily(harness, phase * (checkMs + pauseAfter(checkMs)), step);
      const bound = 3 * checkMs + pauseAfter(checkMs) + SLACK_MS;
      expect(await exposure(harness, step, () => change(harness))).toBeLessThanOrEqual(bound);
    },
  );

  it('steady changes get a pause after each check, once the credit is spent', async () => {
    await using scene = await rested(checkMs);
    const { harness, checks } = scene;
    await steadily(harness, 25 * checkMs, step);
    const starts = checks.slice(MOST_CREDIT).map(({ at }) => at);
    const gaps = starts.slice(1).map((at, index) => Math.round(at - starts[index]!));
    expect(new Set(gaps)).toEqual(new Set([checkMs + pauseAfter(checkMs)]));
  });
});

it('steady changes starve neither an older plan of a pod nor a retry', async () => {
  await using scene = await rested(300, ['a', 'b']);
  const { harness, checks } = scene;
  await steadily(harness, 2_000, 200);
  harness.source.put('ingresses', ingress('held'));
  await harness.clock.advance(20);
  const { deploy } = harness.fleet;
  const held = Object.keys(harness.fleet.pods[1]!.baseline!.backends);
  harness.fleet.deploy = async (deployment, outcomes) => harness.fleet.take(deployment, outcomes, ['a']);
  await steadily(harness, PATIENCE_MS + 2_000, 200);
  expect(checks.map(({ backends }) => backends)).toContainEqual(held);
  Object.assign(harness.fleet, { deploy });
  // It is blamed together with the good Ingresses of its time, so only retries can tell them apart.
  harness.source.put('ingresses', ingress('bad'));
  await steadily(harness, 4_000, 200);
  checks.length = 0;
  await steadily(harness, 2 * PATIENCE_MS, 200);
  expect(checks.filter(({ backends }) => backends.includes('bad'))).not.toEqual([]);
});

it('checks keep their share of the time, whenever plans arrive', () => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 8_000 }), fc.array(fc.nat(20_000)), (checkMs, idleTimes) => {
      let [history, now] = [NO_HISTORY, 0];
      const starts: number[] = [];
      for (const idle of [...idleTimes, ...Array<number>(10).fill(0)]) {
        now += idle;
        const pace = { ...history, now, waitingSince: now, isInDoubt: false };
        const { work, wait } = nextTurn([{ kind: 'newest', dueAt: now }], pace)!;
        expect(wait).toBeLessThanOrEqual(pauseAfter(checkMs) + 1e-6);
        starts.push(now + wait);
        history = after(history, work, now + wait, now + wait + checkMs);
        now = history.endedAt;
      }
      const idle = starts.at(-1)! - starts.at(-10)! - 9 * checkMs;
      expect(idle).toBeGreaterThanOrEqual((10 - MOST_CREDIT) * pauseAfter(checkMs) - 1e-6);
    }),
  );
});
