import { expect, it } from 'vitest';
import type { Pod } from '../contract/index.ts';
import type { Evaluation } from '../pipeline/index.ts';
import { fakeClock } from '../testing/fake-clock.ts';
import { LateChecks, type Unvalidated } from './late-checks.ts';
import { nextTurn, NO_HISTORY } from './pacing.ts';

const release = (id: string): Unvalidated => ({ rendered: { plan: { id } } }) as unknown as Unvalidated;

it('forgets old plans that no pod has, and none that a pod has or is being sent', () => {
  let pods: readonly Pod[] = [{ name: 'a', ops: [], applied: 'reported' }];
  const checks = new LateChecks(fakeClock(), { pods: () => pods });
  for (const id of ['reported', 'sent', 'gone']) checks.add(release(id), ['sent']);
  for (let at = 0; at < 100; at += 1) checks.add(release(`newer ${at}`), ['sent']);
  expect(['reported', 'sent', 'gone'].map((id) => checks.get(id) !== undefined)).toEqual([true, true, false]);
  // The pod applied it late.
  pods = [{ name: 'a', ops: [], applied: 'sent' }];
  expect(checks.status.pending).toEqual(['sent', 'newer 99']);
});

it('keeps a plan until every pod has a later one', () => {
  const pods = ['a', 'b'].map((name) => ({ name, ops: [], applied: '0' }));
  const checks = new LateChecks(fakeClock(), { pods: () => pods });
  const ids = ['1', '2', '3', '4'];
  for (const id of ids) checks.add(release(id), []);
  [pods[0]!.applied, pods[1]!.applied] = ['2', '4'];
  checks.add(release('5'), []);
  expect(ids.filter((id) => checks.get(id) !== undefined)).toEqual(['2', '3', '4']);
});

it('asks about the newest plan first, and later each time while there is no verdict', async () => {
  const clock = fakeClock();
  const checks = new LateChecks(clock, { pods: () => [{ name: 'a', ops: [], applied: 'old' }] });
  checks.add(release('old'), []);
  checks.add(release('new'), []);
  const next = () => {
    const now = clock.now();
    const turn = nextTurn(checks.waiting, { ...NO_HISTORY, now, waitingSince: now, isInDoubt: false });
    return [turn?.work.release.rendered.plan.id, turn?.wait];
  };
  expect(next()).toEqual(['new', 0]);
  expect(checks.postpone('new')).toBe(true);
  expect(next()).toEqual(['old', 0]);
  checks.settle('old');
  expect(next()).toEqual(['new', 1_000]);
  await clock.advance(1_000);
  checks.postpone('new');
  expect(next()).toEqual(['new', 2_000]);
});

it('needs no verdict on an old plan once a validated one is deployed', () => {
  const checks = new LateChecks(fakeClock(), { pods: () => [{ name: 'a', ops: [], applied: 'old' }] });
  checks.add(release('old'), []);
  const passed = { kind: 'passed', findings: [] };
  checks.deployedValidated({ rendered: { plan: { id: 'new' } }, haproxy: passed } as unknown as Evaluation);
  expect(checks.postpone('old')).toBe(false);
  expect(checks.status).toMatchObject({ state: 'open', pending: ['old'] });
});
