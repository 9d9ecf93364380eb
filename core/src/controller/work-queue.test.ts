import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { Cancelled } from '../contract/index.ts';
import { fakeClock } from '../testing/index.ts';
import { sooner, WorkQueue, type Key } from './work-queue.ts';

const { signal } = new AbortController();

async function keysOf(queue: WorkQueue): Promise<readonly Key[]> {
  return [...(await queue.take(signal)).keys];
}

describe('the work queue', () => {
  it('gives all keys that are due, each once and in the order of the loop', async () => {
    const clock = fakeClock();
    const queue = new WorkQueue(clock);
    queue.add({ reconcile: 0, load: 0 });
    queue.add({ reconcile: 0, check: 10 });
    expect(await keysOf(queue)).toEqual(['load', 'reconcile']);
    const next = keysOf(queue);
    await clock.advance(10);
    expect(await next).toEqual(['check']);
  });

  it('keeps the earlier of two times', async () => {
    const clock = fakeClock();
    const queue = new WorkQueue(clock);
    queue.add({ pods: 10 });
    queue.add({ pods: 100 });
    const taken = keysOf(queue);
    await clock.advance(10);
    expect(await taken).toEqual(['pods']);
    expect(sooner({ pods: 3, load: 2 }, { pods: 1, check: 4 })).toEqual({ load: 2, pods: 1, check: 4 });
  });

  it('gives a result at once, in the middle of a wait', async () => {
    const clock = fakeClock();
    const queue = new WorkQueue(clock);
    queue.add({ pods: 1_000 });
    const taken = queue.take(signal);
    await clock.advance(1);
    const result = () => ({});
    queue.post(result);
    expect(await taken).toEqual({ results: [result], keys: new Set() });
    expect(clock.sleepers).toBe(0);
  });

  it('postpones a key up to a limit', async () => {
    const clock = fakeClock();
    const queue = new WorkQueue(clock);
    let isTaken = false;
    queue.postpone('load', 50, 120);
    void queue.take(signal).then(() => (isTaken = true));
    for (let passed = 0; passed < 120; passed += 40) {
      expect(isTaken).toBe(false);
      queue.postpone('load', 50, 120);
      await clock.advance(40);
    }
    expect(isTaken).toBe(true);
  });

  it.each<[string, (queue: WorkQueue) => void]>([
    ['a key is always due', (queue) => queue.add({ config: 0 })],
    ['jobs end without I/O', (queue) => queueMicrotask(() => queue.post(() => ({})))],
  ])('yields to the event loop after many rounds, but not after a few, when %s', async (_what, feed) => {
    const queue = new WorkQueue(fakeClock());
    for (let repeat = 0; repeat < 3; repeat++) {
      let rounds = 0;
      const turned = turn().then(() => rounds);
      for (; rounds < 1_000; rounds++) {
        feed(queue);
        await queue.take(signal);
      }
      expect(await turned).toBeGreaterThan(50);
      expect(await turned).toBeLessThan(1_000);
      await turn();
    }
  });

  it.each([0, 1_000])('ends with its signal while it waits (next key in %i ms)', async (delay) => {
    const clock = fakeClock();
    const queue = new WorkQueue(clock);
    if (delay > 0) queue.add({ load: delay });
    const abort = new AbortController();
    const taken = queue.take(abort.signal);
    abort.abort();
    await expect(taken).rejects.toThrow(Cancelled);
    expect(clock.sleepers).toBe(0);
  });
});
