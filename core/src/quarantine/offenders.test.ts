import { describe, expect, it } from 'vitest';
import { crowd, quarantineHarness, served, watchedIngress } from '../../../test/core/quarantine-harness.ts';
import { Offenders } from './offenders.ts';

describe('a namespace with repeated refusals', () => {
  it('is validated apart from others, with a longer wait after each refusal', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('flap', { version: 0 }, 'noisy'));
    await harness.reconcile();
    for (let turn = 1; turn <= 3; turn++) {
      harness.put(watchedIngress('flap', { bad: `x${turn}` }, 'noisy'));
      await harness.reconcile();
    }
    const { attempts } = harness;
    harness.put(watchedIngress('flap', { bad: 'x5' }, 'noisy'), watchedIngress('good-1', { version: 2 }));
    await harness.reconcile();
    expect(harness.attempts - attempts, 'others take no longer').toBe(1);
    expect(await harness.onTheSide(), 'it waits').toBe(false);
    expect(harness.quarantine.nextRetry(harness.subject())).toBe(1_000);
    await harness.clock.advance(1_000);
    expect(await harness.onTheSide()).toBe(true);
    expect(harness.quarantine.held).toMatchObject([{ reason: "unknown keyword 'x5'" }]);
    harness.put(watchedIngress('flap', { version: 2 }, 'noisy'));
    expect(harness.quarantine.nextRetry(harness.subject())).toBe(2_000);
    await harness.clock.advance(2_000);
    expect(await harness.onTheSide()).toBe(true);
    expect(harness.held()).toEqual([]);
    await harness.reconcile();
    expect(
      harness.quarantine.effective(harness.subject()).watch('ingresses').get('noisy', 'flap')?.['spec'],
    ).toEqual({
      version: 2,
    });
  });

  it('does not serve a deleted object while a new one of that name waits', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('flap', { version: 0 }, 'noisy'));
    await harness.reconcile();
    for (let turn = 1; turn <= 3; turn++) {
      harness.put(watchedIngress('flap', { bad: `x${turn}` }, 'noisy'));
      await harness.reconcile();
    }
    const shown = () =>
      harness.quarantine.effective(harness.subject()).watch('ingresses').get('noisy', 'flap');
    expect(shown()?.['spec']).toEqual({ version: 0 });
    harness.put(watchedIngress('flap', { version: 1 }, 'noisy', 'another'));
    await harness.reconcile();
    expect(shown()).toBeUndefined();
    await harness.clock.advance(1_000);
    await harness.onTheSide();
    expect(served(await harness.reconcile())).toContain('flap');
    expect(harness.held()).toEqual([]);
  });

  it('has all changes of that kind validated apart, until it had no refusal for some time', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd());
    await harness.reconcile();
    for (let turn = 1; turn <= 3; turn++) {
      harness.put(watchedIngress(`new-${turn}`, { bad: 'x' }, 'noisy'));
      await harness.reconcile();
    }
    const { attempts } = harness;
    harness.put(watchedIngress('new-5', { bad: 'x' }, 'noisy'), watchedIngress('fine', {}, 'noisy'));
    expect(served(await harness.reconcile())).toHaveLength(100);
    expect(harness.attempts - attempts).toBe(1);
    await harness.clock.advance(1_000);
    await harness.onTheSide();
    expect(served(await harness.reconcile())).toContain('fine');
    expect(harness.held()).toContain('new-5 unavailable');
    await harness.clock.advance(20 * 60_000);
    harness.put(watchedIngress('late', {}, 'noisy'));
    expect(served(await harness.reconcile())).toContain('late');
  });

  it.each([
    [
      'one object that flaps',
      (turn: number) => watchedIngress('flap', turn % 2 === 0 ? {} : { bad: `x${turn}` }, 'noisy'),
    ],
    ['ever new objects', (turn: number) => watchedIngress(`new-${turn}`, { bad: `x${turn}` }, 'noisy')],
    [
      'edits that the template refuses',
      (turn: number) => watchedIngress('flap', { fail: String(turn) }, 'noisy'),
    ],
  ])('does not slow down others with %s', async (_what, next) => {
    const harness = quarantineHarness();
    harness.put(...crowd());
    await harness.reconcile();
    const rounds: number[] = [];
    for (let turn = 1; turn <= 300; turn++) {
      const { attempts } = harness;
      harness.put(next(turn), watchedIngress(`good-${turn % 100}`, { version: turn }));
      expect(served(await harness.reconcile())).toContain(`good-${turn % 100}`);
      rounds.push(harness.attempts - attempts);
      await harness.clock.advance(500);
      await harness.onTheSide();
    }
    const sorted = rounds.toSorted((a, b) => a - b);
    expect(sorted[Math.floor(sorted.length * 0.99) - 1]).toBeLessThanOrEqual(2);
    expect(rounds.filter((count) => count > 1).length).toBeLessThanOrEqual(3);
    expect(
      harness.quarantine.effective(harness.subject()).watch('ingresses').get('shop', 'good-0')?.['spec'],
    ).toEqual({
      version: 300,
    });
  });
});

it('a clock that is set back makes no wait longer', () => {
  let now = 10_000_000;
  const offenders = new Offenders({ wall: () => now });
  for (let turn = 1; turn <= 4; turn++) offenders.add('noisy', ['ingresses']);
  expect(offenders.notBefore('noisy')).toBe(now + 2_000);
  now -= 3_600_000;
  expect(offenders.notBefore('noisy')).toBe(now + 2_000);
  now += 2_000;
  expect(offenders.notBefore('noisy')).toBe(now);
});
