import { expect, test } from 'vitest';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { applyOf, planIdOf, type Files } from './plan.ts';
import { Pod } from './pod.ts';

interface Accepted {
  readonly epoch: number;
  readonly expect: string | null;
  readonly planId: string;
  readonly generation: number;
}

/** Writes as fast as possible, each time based on the current state, until all writes are done or a newer controller exists. */
async function controller(
  pod: Pod,
  { name, epoch }: { name: string; epoch: number },
): Promise<readonly Accepted[]> {
  const accepted: Accepted[] = [];
  for (let seq = 1; accepted.length < 20; seq += 1) {
    const { applied } = await pod.state('plan=0');
    const files: Files = pod.site('shared', { map: `${name}-${seq}` });
    const message = applyOf(files, {
      token: { epoch, seq },
      expect: applied,
      mode: seq % 4 === 0 ? 'reload' : 'auto',
    });
    const { status, body } = await pod.apply(message);
    if (status === 409 && body.reason === 'stale_epoch') return accepted;
    if (status === 409) continue;
    expect(status, JSON.stringify(body)).toBe(200);
    accepted.push({ epoch, expect: applied, planId: planIdOf(files), generation: body.generation });
  }
  return accepted;
}

forEachVersion(({ binary }) => {
  test('applies of concurrent controllers are carried out one after the other, and older controllers stop', async () => {
    const pod = await Pod.create(binary);
    await pod.startHaproxy();
    await pod.startAgent();
    const first = pod.site('shared', { map: 'first' });
    await pod.apply(applyOf(first, { token: { epoch: 1, seq: 1 } }));
    const all = await Promise.all([
      controller(pod, { name: 'a', epoch: 2 }),
      controller(pod, { name: 'b', epoch: 3 }),
      controller(pod, { name: 'c', epoch: 3 }),
    ]);
    const chain = all.flat().toSorted((a, b) => a.generation - b.generation);
    let [before, epoch]: [string, number] = [planIdOf(first), 1];
    for (const { expect: from, ...link } of chain) {
      // Each accepted apply expected the files of the apply before it.
      expect([from, link.epoch >= epoch], JSON.stringify(chain)).toEqual([before, true]);
      [before, epoch] = [link.planId, link.epoch];
    }
    expect(new Set(chain.map(({ generation }) => generation)).size).toBe(chain.length);
    expect(all[1].length + all[2].length).toBeGreaterThanOrEqual(20);
    expect(await pod.state('verify=1')).toMatchObject({ applied: before, inStep: true, drift: [] });
  });
}, versionsOfOwnLogic);
