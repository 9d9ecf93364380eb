import { describe, expect, it } from 'vitest';
import { Cancelled, Retry } from '../contract/index.ts';
import { controllerHarness, ingress } from '../../../test/core/controller-harness.ts';

/** A controller whose HAProxy answers a check of proposals only when the test says so. */
async function held() {
  const rig = await controllerHarness();
  const checks: { readonly names: string; readonly signal: AbortSignal; readonly pass: () => void }[] = [];
  rig.judge = async ({ rendered }, _findings, signal, { caller }) => {
    if (caller !== 'admission') return;
    const { promise, resolve } = Promise.withResolvers<void>();
    signal.addEventListener('abort', () => resolve());
    checks.push({ names: Object.keys(rendered.plan.backends).join(), signal, pass: resolve });
    await promise;
  };
  const propose = (name: string, signal = new AbortController().signal) =>
    rig.controller.validateProposal({ watch: 'ingresses', object: ingress(name) }, signal);
  const after = async (ms: number): Promise<readonly string[]> => {
    await rig.clock.advance(ms);
    await rig.settle();
    return checks.map(({ names }) => names);
  };
  return { rig, checks, propose, after, [Symbol.asyncDispose]: () => rig[Symbol.asyncDispose]() };
}

describe('proposals that arrive during a check', () => {
  it('get a second check when their burst pauses, and a third when one has ended', async () => {
    await using scene = await held();
    const { checks, propose, after } = scene;
    const answers = [propose('a'), propose('b')];
    expect(await after(60)).toEqual(['a']);
    answers.push(propose('c'));
    expect(await after(60)).toEqual(['a']);
    expect(await after(60)).toEqual(['a', 'b,c']);
    answers.push(propose('d'), propose('e'));
    expect(await after(2_000)).toEqual(['a', 'b,c']);
    checks[1]!.pass();
    expect(await after(0)).toEqual(['a', 'b,c', 'd,e']);
    for (const { pass } of checks) pass();
    expect(await Promise.all(answers)).toMatchObject(answers.map(() => ({ allowed: true })));
  });

  it('wait a second at most for a burst that never pauses', async () => {
    await using scene = await held();
    const stop = new AbortController();
    for (let count = 0; count < 13; count++) {
      scene.propose(`p${count}`, stop.signal).catch(() => undefined);
      await scene.after(90);
    }
    expect(scene.checks.at(-1)!.names).toMatch(/^p0,p1,.*,p11/);
    stop.abort();
  });

  it('take a young check into their burst, and leave an old one alone', async () => {
    await using scene = await held();
    const { checks, propose, after } = scene;
    const burst = (prefix: string) => Array.from({ length: 8 }, (_, index) => propose(prefix + index));
    const answers = [propose('a')];
    await after(900);
    answers.push(...burst('b'));
    expect(await after(100)).toEqual(['a', 'a,b0,b1,b2,b3,b4,b5,b6,b7']);
    expect(checks.map(({ signal }) => signal.aborted)).toEqual([true, false]);
    checks[1]!.pass();
    await Promise.all(answers);
    answers.push(propose('c'));
    await after(1_000);
    answers.push(...burst('d'));
    expect((await after(100)).slice(2)).toEqual(['c', 'd0,d1,d2,d3,d4,d5,d6,d7']);
    for (const { pass } of checks) pass();
    expect(await Promise.all(answers)).toMatchObject(answers.map(() => ({ allowed: true })));
  });

  it('keep their shared check until the last caller has gone', async () => {
    await using scene = await held();
    const { checks, propose, after } = scene;
    const stops = [1, 2, 3].map(() => new AbortController());
    const answers = stops.map(({ signal }, index) =>
      propose(`p${index}`, signal).catch((error: unknown) => error),
    );
    expect(await after(100)).toEqual(['p0', 'p1,p2']);
    stops[1]!.abort();
    expect(await answers[1]).toBeInstanceOf(Cancelled);
    expect(checks[1]!.signal.aborted).toBe(false);
    stops[2]!.abort();
    expect(checks[1]!.signal.aborted).toBe(true);
    checks[0]!.pass();
    expect(await answers[0]).toMatchObject({ allowed: true });
    expect(await after(0)).toHaveLength(2);
  });

  it('are denied beyond 250', async () => {
    await using scene = await held();
    const stops = Array.from({ length: 250 }, () => new AbortController());
    const waiting = Promise.allSettled(stops.map(({ signal }, index) => scene.propose(`p${index}`, signal)));
    await expect(scene.propose('late')).rejects.toThrow(Retry);
    for (const stop of stops) stop.abort();
    await waiting;
    scene.rig.judge = undefined;
    await scene.after(100);
    expect(await scene.propose('late')).toMatchObject({ allowed: true });
  });
});

it('a shared check without a verdict admits none of its proposals', async () => {
  await using rig = await controllerHarness();
  rig.judge = () => Promise.reject(new Error('away'));
  const { signal } = new AbortController();
  const asked = ['a', 'b', 'c'].map((name) =>
    rig.controller.validateProposal({ watch: 'ingresses', object: ingress(name) }, signal),
  );
  expect(await Promise.all(asked)).toEqual(
    asked.map(() => ({ allowed: false, error: expect.any(Retry) as Error })),
  );
});

it('two proposals that are valid alone and invalid together are both admitted: the render gate decides', async () => {
  await using rig = await controllerHarness();
  rig.judge = async ({ rendered: { plan } }, findings) => {
    if ('b' in plan.backends && 'c' in plan.backends) findings.add({ severity: 'error', message: 'no' });
  };
  const { signal } = new AbortController();
  const asked = ['a', 'b', 'c'].map((name) =>
    rig.controller.validateProposal({ watch: 'ingresses', object: ingress(name) }, signal),
  );
  expect(await Promise.all(asked)).toMatchObject(asked.map(() => ({ allowed: true })));
});
