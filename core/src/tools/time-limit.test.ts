import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { queryObjects } from 'node:v8';
import { expect, test } from 'vitest';
import { TimeLimit } from './time-limit.ts';

test('aborts after its time', async () => {
  using limit = new TimeLimit(1, new AbortController().signal);
  await once(limit.signal, 'abort');
  expect([limit.expired, limit.signal.reason.name]).toEqual([true, 'TimeoutError']);
});

test('aborts with the reason of a source, also of one that has aborted before', () => {
  const source = new AbortController();
  using early = new TimeLimit(60_000, new AbortController().signal, source.signal);
  source.abort('stop');
  using late = new TimeLimit(60_000, source.signal);
  expect([early.signal.reason, late.signal.reason, early.expired]).toEqual(['stop', 'stop', false]);
});

test('nested limits leave no signals behind', async () => {
  const { signal } = new AbortController();
  const before = queryObjects(AbortSignal, { format: 'count' });
  for (let call = 0; call < 1_000; call++) {
    using outer = new TimeLimit(60_000, signal);
    using _inner = new TimeLimit(60_000, AbortSignal.any([outer.signal, signal]));
  }
  await setImmediate();
  expect(queryObjects(AbortSignal, { format: 'count' }) - before).toBeLessThan(10);
  expect(signal.aborted).toBe(false);
});
