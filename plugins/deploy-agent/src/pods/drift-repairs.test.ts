import { expect, test } from 'vitest';
import { DriftRepairs } from '../client/agent-poller.ts';

const MINUTE = 60_000;

/** Checks once a minute, and returns the minutes in which a repair is due. */
function repairs(minutes: number, drift: (minute: number) => readonly string[]): number[] {
  const repair = new DriftRepairs();
  return Array.from({ length: minutes }, (_, minute) => minute).filter((minute) =>
    repair.isDue(drift(minute), minute * MINUTE, MINUTE),
  );
}

test('a lost entry is repaired each time, also right after the last repair', () => {
  expect(repairs(6, (minute) => (minute < 2 || minute === 4 ? ['maps/a.map'] : []))).toEqual([0, 1, 4]);
});

test('a difference that no repair removes is repaired after growing pauses, of an hour at most', () => {
  const due = repairs(400, () => ['odd']);
  expect(due.slice(0, 8)).toEqual([0, 1, 2, 5, 12, 27, 58, 118]);
  expect(due.at(-1)! - due.at(-2)!).toBe(60);
});

test('a new difference does not wait for an old one', () => {
  expect(repairs(12, (minute) => (minute === 8 ? ['odd', 'maps/a.map'] : ['odd']))).toEqual([0, 1, 2, 5, 8]);
});
