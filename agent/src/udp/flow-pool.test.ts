import { expect, test } from 'vitest';
import { FlowPool } from './flow-pool.ts';

/** The sessions of each port after new clients have come to these ports, one digit each. */
function sessionsAfter(clients: string, flows: number): readonly number[] {
  const pool = new FlowPool({ idleMs: 1, flows });
  const ports = [0, 1, 2].map(() => ({
    sessions: 0,
    endIdlest() {
      this.sessions -= 1;
      pool.release(this);
    },
  }));
  for (const digit of clients) {
    const port = ports[Number(digit)]!;
    pool.take(port);
    port.sessions += 1;
  }
  return ports.map(({ sessions }) => sessions);
}

test.each([
  ['idle ports take nothing', '000000', [6, 0, 0]],
  ['a flood replaces its own sessions', '11000000000000', [4, 2, 0]],
  ['a newcomer takes from the largest', '0000012', [4, 1, 1]],
  ['busy ports end up with equal shares', '000000111111222222', [2, 2, 2]],
])('%s', (_, clients, sessions) => {
  expect(sessionsAfter(clients, 6)).toEqual(sessions);
});
