import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import type { Outcome } from '@haptic/core/contract';
import { SLOT_MS } from './reload-lane.ts';
import type { Trial, WaveOrder } from './wave-group.ts';
import { Waves, type Entry } from './waves.ts';

type Going = Extract<Entry, { kind: 'go' }>;

/** Pods by name, with their HAProxy versions. */
function stage(versions: Readonly<Record<string, string>>, { size = 1, soak = 1_000 } = {}) {
  const runs = new Map<string, string | undefined>(Object.keys(versions).map((name) => [name, undefined]));
  let now = 0;
  let releases = 0;
  const waves = new Waves({
    now: () => now,
    settings: () => ({ size, soak }),
    members: () =>
      [...runs].map(([name, planId]) => ({ id: name, name, version: versions[name], runs: planId })),
    released: () => (releases += 1),
  });
  const enter = (pod: string, planId: string, change: Partial<WaveOrder> = {}): Entry =>
    waves.enter({ pod, version: versions[pod], planId, loads: true, kinds: [], ...change });
  return {
    waves,
    runs,
    releases: () => releases,
    pass: (ms: number) => (now += ms),
    /** The place of a deployment that may begin, or why it is queued. */
    ask: (pod: string, planId: string, change?: Partial<WaveOrder>): string => {
      const entry = enter(pod, planId, change);
      return entry.kind === 'go' ? entry.place.kind : [entry.reason, entry.message ?? []].flat().join(' ');
    },
    go: (pod: string, planId: string, change?: Partial<WaveOrder>): Going => {
      const entry = enter(pod, planId, change);
      if (entry.kind !== 'go') throw new Error(`${pod} is queued: ${entry.reason}`);
      return entry;
    },
    end: (
      entry: Going,
      result: Outcome['result'] = 'reload',
      more: Partial<Outcome> = {},
    ): Trial | undefined => {
      const { pod, planId } = entry.order;
      if (result !== 'rejected' && result !== 'unreachable') runs.set(pod, planId);
      return waves.ended(entry, { result, ...more });
    },
    held: () => [...runs.keys()].filter((pod) => waves.queuedPlan(pod) !== undefined),
  };
}

const three = { a: '3.4', b: '3.4', c: '3.4' };
const adds = (profile: string): Partial<WaveOrder> => ({ loads: false, kinds: [`backend.add ${profile}`] });
const refused = { stage: 'reload', message: 'unknown keyword' };

describe('a reload', () => {
  test('goes to one pod, then to the others one by one', () => {
    const { waves, ask, go, end, held } = stage(three);
    const first = go('a', 'one');
    expect(first.place.kind).toBe('lead');
    expect([ask('b', 'one'), ask('c', 'one')]).toEqual(['wave_waits:a', 'wave_waits:a']);
    const trial = end(first)!;
    // The first pod has reloaded, and its health check is still running.
    expect(held()).toEqual(['b', 'c']);
    expect(ask('b', 'one')).toBe('wave_waits:a');
    waves.checked('3.4', trial);
    // One pod may reload, the other must wait.
    const second = go('c', 'one');
    expect(second.place.kind).toBe('follow');
    expect(ask('b', 'one')).toBe('wave_turn');
    expect(end(second)).toBeUndefined();
    expect(held()).toEqual([]);
    expect(ask('b', 'one')).toBe('follow');
  });

  test('never goes to all pods at once, whatever the size', () => {
    const { go, end, waves, ask } = stage(three, { size: 10 });
    waves.checked('3.4', end(go('a', 'one'))!);
    expect([ask('b', 'one'), ask('c', 'one')]).toEqual(['follow', 'follow']);
    const two = stage({ a: '3.4', b: '3.0' }, { size: 10 });
    expect([two.ask('a', 'one'), two.ask('b', 'one')]).toEqual(['alone', 'wave_turn']);
  });

  test('does not wait if there is only one pod', () => {
    const { go, end, ask } = stage({ a: '3.4' });
    const entry = go('a', 'one');
    expect(entry.place.kind).toBe('alone');
    expect(end(entry)).toBeUndefined();
    expect(ask('a', 'two')).toBe('alone');
  });

  test('forgets the least recently used kinds', () => {
    const { go, end, ask } = stage({ a: '3.4' });
    const of = (profile: number): Partial<WaveOrder> => ({
      loads: false,
      kinds: ['map.set', `server.add ${profile}`],
    });
    for (let profile = 0; profile < 4_200; profile += 1) end(go('a', `${profile}`, of(profile)));
    expect([ask('a', 'next', of(4_199)), ask('a', 'next', of(0))]).toEqual(['plain', 'alone']);
  });

  test('has a first pod for each version', () => {
    const { go, end, ask } = stage({ a: '3.4', b: '3.4', x: '3.0', y: '3.0' }, { size: 2 });
    const [one, other] = [go('a', 'one'), go('x', 'one')];
    expect([one.place.kind, other.place.kind]).toEqual(['lead', 'lead']);
    expect([ask('b', 'one'), ask('y', 'one')]).toEqual(['wave_waits:a', 'wave_waits:x']);
    end(one);
    expect(ask('y', 'one')).toBe('wave_waits:x');
  });

  test('needs no first pod if another pod already runs the plan', () => {
    const { runs, ask } = stage(three);
    runs.set('c', 'one');
    expect([ask('a', 'one'), ask('b', 'one')]).toEqual(['follow', 'wave_turn']);
  });

  test('needs no first pod if another pod got the plan by known changes', () => {
    const { waves, go, end, ask } = stage(three);
    waves.checked('3.4', end(go('a', 'one'))!);
    expect(ask('a', 'two', { loads: false })).toBe('plain');
    expect(ask('b', 'two')).toBe('follow');
  });

  test('occupies its slot until it ends, also when it is scheduled', () => {
    const { go, end, waves, ask } = stage({ a: '3.4', x: '3.0' });
    const entry = go('a', 'one');
    expect(ask('x', 'one')).toBe('wave_turn');
    expect(waves.queuedPlan('x')).toBe('one');
    end(entry);
    expect(waves.queuedPlan('x')).toBeUndefined();
    expect(ask('x', 'one')).toBe('alone');
  });

  test('releases a reserved slot that is not used', () => {
    const { waves, go, end, ask, held, pass } = stage(three);
    const first = go('a', 'one');
    ask('b', 'one');
    ask('c', 'one');
    waves.checked('3.4', end(first)!);
    expect(ask('c', 'one')).toBe('wave_turn');
    pass(5_000);
    waves.recheck();
    expect(held()).toEqual([]);
    expect(ask('c', 'one')).toBe('follow');
  });
});

describe('a change at run time', () => {
  test('goes to one pod first if its kind is new, and otherwise to all', () => {
    const { waves, go, end, ask } = stage(three);
    const first = go('a', 'one', adds('web'));
    expect(first.place.kind).toBe('lead');
    expect(ask('b', 'one', adds('web'))).toBe('wave_waits:a');
    expect(ask('b', 'one', { loads: false, kinds: [] })).toBe('plain');
    waves.checked('3.4', end(first, 'runtime')!);
    for (const pod of ['a', 'b', 'c']) expect(ask(pod, 'two', adds('web'))).toBe('plain');
    expect(ask('b', 'three', adds('api'))).toBe('lead');
  });

  test('is new again for another version and in another term', () => {
    const { waves, go, end, ask } = stage({ ...three, x: '3.0', y: '3.0' });
    waves.checked('3.4', end(go('a', 'one', adds('web')), 'runtime')!);
    expect(ask('x', 'two', adds('web'))).toBe('lead');
    waves.reset();
    expect(ask('a', 'two', adds('web'))).toBe('lead');
  });

  test('is known to later pods if a single pod had it', () => {
    const { runs, go, end, ask } = stage(three);
    runs.delete('b');
    runs.delete('c');
    expect(end(go('a', 'one', adds('web')), 'runtime')).toBeUndefined();
    runs.set('b', undefined);
    expect(ask('b', 'two', adds('web'))).toBe('plain');
  });
});

describe('the first pod', () => {
  test('blocks a plan that it refused, and goes first with the next plan', () => {
    const { waves, go, end, ask, held, releases } = stage(three);
    const first = go('a', 'bad');
    ask('b', 'bad');
    expect(end(first, 'rejected', refused)).toBeUndefined();
    // The other pods are planned once more, to report the reason.
    expect([held(), releases()]).toEqual([[], 1]);
    expect([ask('b', 'bad'), ask('c', 'bad')]).toEqual(
      Array.from({ length: 2 }, () => 'wave_halted:a unknown keyword'),
    );
    waves.recheck();
    expect(held()).toEqual(['b', 'c']);
    expect([ask('b', 'worse'), ask('a', 'worse')]).toEqual(['wave_waits:a', 'lead']);
  });

  test('blocks nothing after it accepted a newer plan', () => {
    const { go, end, ask } = stage(three);
    end(go('a', 'bad'), 'rejected', refused);
    end(go('a', 'good', { loads: false }), 'runtime');
    expect(ask('b', 'good')).toBe('follow');
  });

  test.each([
    ['rejected', { stage: 'stage', message: 'no space left' }],
    ['rejected', { stage: 'bind', message: 'cannot bind :80' }],
    ['unreachable', {}],
  ] as const)('is replaced if it cannot accept any plan (%s)', (result, more) => {
    const { go, end, ask, held } = stage(three);
    const first = go('a', 'one');
    ask('b', 'one');
    end(first, result, more);
    expect(held()).toEqual([]);
    expect(ask('b', 'one')).toBe('lead');
  });

  test.each(['before its reload', 'during its health check'])('is replaced if it disappears %s', (when) => {
    const { waves, runs, go, end, ask, held } = stage(three);
    const first = go('a', 'one');
    ask('b', 'one');
    const trial = when === 'during its health check' ? end(first) : undefined;
    runs.delete('a');
    if (trial === undefined) waves.ended(first, { result: 'unreachable' });
    else waves.recheck();
    expect(held()).toEqual([]);
    expect(ask('b', 'one')).toBe('lead');
    // The old health check has no effect any more.
    if (trial !== undefined) waves.checked('3.4', trial, 'dead');
    expect(ask('c', 'one')).toBe('wave_waits:b');
  });

  test('blocks all waves after a failed health check, until it runs another plan', () => {
    const { waves, go, end, ask, held } = stage(three);
    const trial = end(go('a', 'bad'))!;
    ask('b', 'bad');
    waves.checked('3.4', trial, 'HAProxy is gone');
    expect(waves.isUnhealthy('3.4', 'a')).toBe(true);
    expect(ask('b', 'bad')).toBe('wave_halted:a HAProxy is gone');
    expect(ask('a', 'other', { loads: false })).toBe('plain');
    expect(ask('b', 'other')).toBe('wave_halted:a HAProxy is gone');
    expect(ask('b', 'bad', { loads: false })).toBe('plain');
    const better = go('a', 'good');
    expect(better.place.kind).toBe('lead');
    ask('b', 'good');
    waves.checked('3.4', end(better)!);
    expect([held(), waves.isUnhealthy('3.4', 'a')]).toEqual([[], false]);
    expect(ask('b', 'good')).toBe('follow');
  });

  test('is not healthy just because it gets the same plan again', () => {
    const { waves, go, end, ask } = stage(three);
    const trial = end(go('a', 'bad'))!;
    expect(end(go('a', 'bad'))).toBe(trial);
    waves.checked('3.4', trial, 'HAProxy is gone');
    expect(end(go('a', 'bad'))).toBeUndefined();
    expect(ask('b', 'bad')).toBe('wave_halted:a HAProxy is gone');
  });

  test('blocks nothing after a later successful health check', () => {
    const { waves, go, end, ask } = stage(three);
    waves.checked('3.4', end(go('a', 'one'))!, 'too many errors');
    ask('b', 'one');
    waves.recovered('3.4', 'a');
    expect(ask('b', 'one')).toBe('follow');
  });

  test('gets a new health check for each newer plan, within a total limit', () => {
    const { waves, go, end, ask, pass } = stage(three);
    const trial = end(go('a', 'one'))!;
    expect(waves.soakOf(trial)).toBe(1_000);
    pass(900);
    const newer = end(go('a', 'two'))!;
    expect(waves.soakOf(newer)).toBe(1_000);
    waves.checked('3.4', trial);
    expect(ask('b', 'two')).toBe('wave_waits:a');
    pass(3_600);
    expect(waves.soakOf(end(go('a', 'three'))!)).toBe(500);
    pass(600);
    const last = end(go('a', 'four'))!;
    expect(waves.soakOf(last)).toBe(0);
    waves.checked('3.4', last);
    expect(ask('b', 'four')).toBe('follow');
  });

  test('accepts known changes during its health check, and the others follow with them', () => {
    const { waves, go, end, ask } = stage(three);
    const trial = end(go('a', 'one'))!;
    end(go('a', 'two', { loads: false }), 'runtime');
    expect(ask('b', 'two')).toBe('wave_waits:a');
    waves.checked('3.4', trial);
    expect(ask('b', 'two')).toBe('follow');
  });
});

test('a rolled back plan is not deployed any more', () => {
  const { waves, go, end, ask, held } = stage(three);
  const trial = end(go('a', 'bad', adds('web')), 'runtime')!;
  ask('b', 'bad', adds('web'));
  waves.rollBack('bad');
  expect(held()).toEqual([]);
  waves.checked('3.4', trial);
  expect(ask('b', 'good', adds('web'))).toBe('lead');
});

test('an unreachable pod leaves the queue', () => {
  const { waves, runs, go, ask, held } = stage(three);
  go('a', 'one');
  ask('b', 'one');
  runs.delete('b');
  waves.recheck();
  runs.set('b', undefined);
  expect(held()).toEqual([]);
});

test('a rollback gets the reload slot of a reservation that expires unused', async () => {
  let now = 0;
  const members = ['a', 'b'].map((name) => ({ id: name, name, version: '3.4', runs: undefined }));
  const waves = new Waves({
    now: () => now,
    settings: () => ({ size: 1, soak: 0 }),
    members: () => members,
    released: () => {},
  });
  waves.lane.reserve('a');
  const rollback = waves.lane.take('b', new AbortController().signal).then(() => 'entered');
  now = SLOT_MS;
  waves.recheck();
  expect(await Promise.race([rollback, turn('waits')])).toBe('entered');
});
