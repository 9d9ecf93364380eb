import { expect, test } from 'vitest';
import { condition } from './conditions.ts';
import { ownStatus, sharedStatus } from './merge.ts';

const object = { apiVersion: 'v1', kind: 'Gateway', metadata: { name: 'main' } };
const stamp = { generation: 7, time: 'now' };
const conditions = [condition('Accepted', undefined)];
const live = (type: string, observedGeneration: number) => ({ type, status: 'False', observedGeneration });

test('conditions of others keep their places, and an own one that has ended is removed', () => {
  const before = [live('Other', 9), live('Accepted', 6), live('PartiallyInvalid', 6), live('Last', 1)];
  expect(ownStatus(object, { conditions }).fields({ conditions: before }, stamp)).toEqual({
    conditions: [
      before[0],
      { ...conditions[0], observedGeneration: 7, lastTransitionTime: 'now' },
      before[3],
    ],
  });
});

test('a condition for a later generation stays', () => {
  const before = { conditions: [live('Accepted', 8)] };
  expect(ownStatus(object, { conditions }).fields(before, stamp)).toEqual(before);
});

test('a full list of ancestors gets no further entry', () => {
  const ancestors = Array.from({ length: 16 }, (_, index) => ({
    controllerName: 'other',
    ancestorRef: { index },
  }));
  const status = sharedStatus(object, 'ancestors', 'own', [{ ancestorRef: { name: 'main' }, conditions }]);
  expect(status.fields({ ancestors }, stamp)).toEqual({ ancestors });
});
