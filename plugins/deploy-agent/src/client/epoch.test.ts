import { Cancelled, type Term, type Terms } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { Epoch, Tokens } from './epoch.ts';

const { signal } = new AbortController();

/** A process that may lead, and a Lease that accepts every epoch. */
function terms(epoch: number, leader = true) {
  const raised: number[] = [];
  let term: Term = { leader, epoch, signal };
  const provider: Terms = {
    current: () => term,
    onChange: () => () => {},
    raise: (seen) => {
      raised.push(seen);
      if (!term.leader) return Promise.reject(new Cancelled('the term has ended'));
      term = { ...term, epoch: Math.max(term.epoch, seen + 1) };
      return Promise.resolve(term.epoch);
    },
  };
  const end = (): void => {
    term = { leader: false, epoch: 0, signal: AbortSignal.abort() };
  };
  return { epoch: new Epoch(() => provider), raised, end };
}

test('tokens rise across all pods, so that a returning pod has seen only lower ones', () => {
  const { epoch } = terms(3);
  const [one, other] = [new Tokens(epoch), new Tokens(epoch)];
  expect([
    one.next(null),
    other.next(null),
    one.next(null),
    new Tokens(epoch).next({ epoch: 3, seq: 3 }),
  ]).toEqual([
    { epoch: 3, seq: 1 },
    { epoch: 3, seq: 2 },
    { epoch: 3, seq: 3 },
    { epoch: 3, seq: 4 },
  ]);
});

test('with a Lease the epoch rises above one that a pod has seen', async () => {
  const { epoch, raised } = terms(2);
  const tokens = new Tokens(epoch);
  tokens.next({ epoch: 9, seq: 1 });
  expect(raised).toEqual([]);
  expect(await tokens.outbid({ epoch: 9, seq: 1 }, signal)).toBe(true);
  expect(raised).toEqual([9]);
  expect(tokens.next(null)).toMatchObject({ epoch: 10 });
});

test('the holder of the Lease also exceeds the epoch of a pod that it has written to', async () => {
  const { epoch } = terms(2);
  const tokens = new Tokens(epoch);
  tokens.next(null);
  tokens.accepted();
  expect(await tokens.outbid({ epoch: 5, seq: 1 }, signal)).toBe(true);
});

test('a token of this process is exceeded without a change of the Lease', async () => {
  const { epoch, raised } = terms(2);
  const tokens = new Tokens(epoch);
  const sent = tokens.next(null);
  expect(await tokens.outbid(sent, signal)).toBe(true);
  expect(raised).toEqual([]);
  // Another process has used the same epoch.
  expect(await tokens.outbid({ epoch: 2, seq: 50 }, signal)).toBe(true);
  expect(raised).toEqual([2]);
});

test('there are no tokens after the end of a term', async () => {
  const { epoch, end } = terms(2);
  const tokens = new Tokens(epoch);
  tokens.next(null);
  end();
  expect(() => tokens.next(null)).toThrow(Cancelled);
  expect(await tokens.outbid({ epoch: 3, seq: 1 }, signal)).toBe(false);
});

test('an epoch above the limit is ignored', async () => {
  const { epoch, raised } = terms(2);
  expect(await new Tokens(epoch).outbid({ epoch: 2 ** 53 - 1, seq: 1 }, signal)).toBe(false);
  expect(raised).toEqual([]);
  const alone = new Tokens(new Epoch(() => undefined));
  expect(alone.next({ epoch: 2 ** 53 - 1, seq: 1 })).toMatchObject({ epoch: 1 });
  // Agents refuse the next epoch.
  expect(alone.next({ epoch: 2 ** 40, seq: 1 })).toMatchObject({ epoch: 1 });
  expect(alone.next({ epoch: 2 ** 40 - 1, seq: 1 })).toMatchObject({ epoch: 2 ** 40 });
});

test('without terms the first write exceeds the epoch of a pod, and a later higher epoch means another controller', async () => {
  const tokens = new Tokens(new Epoch(() => undefined));
  expect(tokens.next({ epoch: 7, seq: 1 })).toMatchObject({ epoch: 8 });
  tokens.accepted();
  expect(await tokens.outbid({ epoch: 9, seq: 1 }, signal)).toBe(false);
});
