import type { KubeObject, Proposal, StoreView } from '@haptic/core/contract';
import { fakeClock } from '@haptic/core/testing';
import { expect, test } from 'vitest';
import { AdmittedChanges, UNSEEN_MS } from './admitted.ts';

const at = (resourceVersion: string, uid = 'u'): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Thing',
  metadata: { namespace: 'n', name: 'a', uid, resourceVersion },
});
const viewOf = (object: KubeObject | undefined) =>
  ({ watches: ['things'], watch: () => ({ get: () => object }) }) as unknown as StoreView;
const update = (version: string): Proposal => ({ watch: 'things', object: at(version) });
const deletion: Proposal = { watch: 'things', delete: { namespace: 'n', name: 'a' } };
const { signal } = new AbortController();
const first = at('9');

test.for<[string, Proposal, KubeObject | undefined, KubeObject | undefined, boolean]>([
  ['a new object that is missing', update(''), undefined, undefined, true],
  ['a new object that is there', update(''), undefined, first, false],
  ['an update of an unchanged object', update('9'), first, first, true],
  ['an update that is stored', update('9'), first, at('10'), false],
  ['a second update, when the first is stored', update('10'), first, at('10'), true],
  ['an update of an object that is gone', update('9'), first, undefined, false],
  ['a deletion that waits for a finalizer', deletion, first, at('10'), true],
  ['a deletion that is done', deletion, first, undefined, false],
  ['a deletion of an object that was made anew', deletion, first, at('11', 'other'), false],
])('%s', ([, proposal, former, live, counts]) => {
  const changes = new AdmittedChanges(fakeClock(), () => undefined, signal);
  changes.enter({ proposal, admitted: Promise.resolve(true) }, viewOf(former));
  expect(changes.unseenIn(viewOf(live))).toHaveLength(counts ? 1 : 0);
});

test('a change that is never stored is forgotten', async () => {
  const [clock, view] = [fakeClock(), viewOf(first)];
  const changes = new AdmittedChanges(clock, () => view, signal);
  changes.enter({ proposal: update('9'), admitted: Promise.resolve(true) }, view);
  await Promise.resolve();
  await clock.advance(UNSEEN_MS - 1);
  expect(changes.unseenIn(view)).toHaveLength(1);
  await clock.advance(1);
  expect(changes.unseenIn(view)).toEqual([]);
});

test('an object that was stored and deleted again does not count', async () => {
  const clock = fakeClock();
  let view = viewOf(undefined);
  const changes = new AdmittedChanges(clock, () => view, signal);
  changes.enter({ proposal: update(''), admitted: Promise.resolve(true) }, view);
  view = viewOf(first);
  await clock.advance(200);
  expect(changes.unseenIn(viewOf(undefined))).toEqual([]);
});
