import { expect, test } from 'vitest';
import { CheckedPlans } from './checked-plans.ts';
import type { Order } from './order.ts';

test('a pod that got a variant of a plan gets the verdict under the id of the variant', () => {
  const plans = new CheckedPlans();
  const send = (id: string, checks: Order['checks']) =>
    plans.of({ rendered: { plan: { id: `variant of ${id}` } }, variantOf: id, checks } as Order);
  expect(send('b', { passed: 'a' })).toEqual({ validated: 'a' });
  for (const id of ['c', 'd']) expect(send(id, { begun: 'b' })).toEqual({ checking: 'variant of b' });
  expect(send('e', { begun: 'd', passed: 'b' })).toEqual({
    checking: 'variant of d',
    validated: 'variant of b',
  });
});
