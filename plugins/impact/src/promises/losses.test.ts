import type { KubeObject, Labels, Meter } from '@haptic/core/contract';
import { memoryLog } from '@haptic/core/testing';
import { expect, test } from 'vitest';
import type { Result } from './answers.ts';
import { Losses } from './losses.ts';
import { readPromise } from './promised.ts';

const promise = (...paths: readonly string[]): KubeObject => ({
  apiVersion: 'haproxy-haptic.org/v1alpha1',
  kind: 'HAProxyPromise',
  metadata: { namespace: 'shop', name: 'cart' },
  spec: { requests: paths.map((path) => ({ url: `http://shop.test/${path}`, expect: { service: 'web' } })) },
});

/** Each step has the state of each request, and then the metric and the number of Events so far. */
type Step = readonly [Record<string, Result['state']>, number | undefined, number];

test.for<[string, ...Step[]]>([
  ['a request that never held', [{ a: 'Broken' }, undefined, 0], [{ a: 'NotServed' }, undefined, 0]],
  [
    'lost, repaired and lost again',
    [{ a: 'Holds' }, undefined, 0],
    [{ a: 'Broken' }, 1, 1],
    [{ a: 'NotServed' }, 1, 1],
    [{ a: 'Holds' }, undefined, 1],
    [{ a: 'NotServed' }, 1, 2],
  ],
  [
    'a doubt in between',
    [{ a: 'Holds' }, undefined, 0],
    [{ a: 'Undecided' }, undefined, 0],
    [{ a: 'Broken' }, 1, 1],
    [{ a: 'Undecided' }, 1, 1],
  ],
  [
    'edits of the promise, and its end',
    [{ a: 'Holds', b: 'Holds' }, undefined, 0],
    [{ a: 'Broken', b: 'Broken' }, 2, 1],
    [{ c: 'Broken', b: 'Broken' }, 1, 1],
    [{}, undefined, 1],
  ],
])('%s', ([, ...steps]) => {
  const gauges = new Map<unknown, number>();
  const meter = {
    gauge: (_: unknown, value: number, labels: Labels) => gauges.set(labels['name'], value),
    remove: (_: unknown, labels: Labels) => gauges.delete(labels['name']),
  } as unknown as Meter;
  let events = 0;
  const losses = new Losses({ log: memoryLog(), meter, tryUse: () => ({ record: () => events++ }) as never });
  for (const [states, lost, count] of steps) {
    const paths = Object.keys(states);
    losses.update(paths.length > 0 ? [promise(...paths)] : [], ({ request }) => ({
      state: states[request.target.slice(1)]!,
      message: 'why',
    }));
    expect([gauges.get('cart'), events]).toEqual([lost, count]);
  }
});

test.for<['holding' | 'lost' | undefined, Result['state'], number[], number]>([
  ['lost', 'Broken', [0], 0],
  ['lost', 'Undecided', [0], 0],
  ['lost', 'Holds', [], 0],
  ['holding', 'Broken', [0], 1],
  ['holding', 'Undecided', [], 0],
  [undefined, 'Broken', [], 0],
])('a new leader reads %s and finds %s', ([written, state, lost, count]) => {
  const meter = { gauge() {}, remove() {} } as unknown as Meter;
  let events = 0;
  const losses = new Losses({ log: memoryLog(), meter, tryUse: () => ({ record: () => events++ }) as never });
  const object = promise('a');
  losses.resume(new Map(written && [[readPromise(object).requests[0]!, written]]));
  losses.update([object], () => ({ state, message: 'why' }));
  expect([losses.positionsIn(object), losses.problems.length, events]).toEqual([lost, lost.length, count]);
});
