import { setImmediate as turn } from 'node:timers/promises';
import { Cancelled } from '@haptic/core/contract';
import { unlessAborted } from '@haptic/core/tools';
import { expect, test } from 'vitest';
import { purposeOf, Slots, type Purpose } from './slots.ts';

/** Slots whose checks run until the test ends them. */
function slotsWith(timeout = 60_000) {
  const slots = new Slots({ concurrency: 1, timeout });
  const running = new Map<Purpose, () => void>();
  const start = (purpose: Purpose, signal = new AbortController().signal): Promise<void> =>
    slots.run(purpose, signal, async (stop) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      running.set(purpose, resolve);
      await unlessAborted(promise, stop).finally(() => running.delete(purpose));
    });
  const now = async (): Promise<readonly Purpose[]> => (await turn(), [...running.keys()].sort());
  return { start, now, end: (purpose: Purpose) => running.get(purpose)!() };
}

test.each([
  [{ caller: 'admission' }, 'request'],
  [{ caller: 'load-gate' }, 'request'],
  [{ caller: 'reconcile' }, 'gate'],
  [{ caller: 'reconcile', background: true }, 'background'],
  [{ caller: 'reconcile', background: true, recheck: true }, 'recheck'],
] as const)('the purpose of %j is %s', (context, purpose) => {
  expect(purposeOf(context)).toBe(purpose);
});

test('the render gate never waits for requests, nor requests for the gate', async () => {
  const { start, now } = slotsWith();
  for (const purpose of ['gate', 'request', 'request', 'background'] as const) void start(purpose);
  expect(await now()).toEqual(['background', 'gate', 'request']);
});

test('a recheck gives way to requests, and begins again after them', async () => {
  const { start, now, end } = slotsWith();
  const recheck = start('recheck');
  expect(await now()).toEqual(['recheck']);
  void start('request');
  expect(await now()).toEqual(['request']);
  end('request');
  expect(await now()).toEqual(['recheck']);
  end('recheck');
  await recheck;
});

test('a recheck runs beside requests that never pause', async () => {
  const { start, now, end } = slotsWith(20);
  void start('request');
  const recheck = start('recheck');
  await expect.poll(now).toEqual(['recheck', 'request']);
  void start('request');
  expect(await now()).toEqual(['recheck', 'request']);
  end('recheck');
  await recheck;
});

test('a waiting recheck can be cancelled', async () => {
  const { start } = slotsWith();
  void start('request');
  const stop = new AbortController();
  const recheck = start('recheck', stop.signal);
  await turn();
  stop.abort();
  await expect(recheck).rejects.toThrow(Cancelled);
});
