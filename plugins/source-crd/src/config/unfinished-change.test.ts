import { expect, test } from 'vitest';
import type { KubeObject } from '@haptic/core/contract';
import { fakeClock, memoryLog } from '@haptic/core/testing';
import { UnfinishedChange } from './unfinished-change.ts';

const [libraryWait, successorWait] = [3, 7];

function object(spec: object, extensions = ''): KubeObject {
  const annotations = { 'haproxy-haptic.org/extensions': extensions };
  return { apiVersion: '', kind: '', metadata: { name: 'base', annotations }, spec };
}
const libraries = new Map([['base', object({ revision: '1' })]]);
const config = (extensions: string, revision = '1', name = 'base'): KubeObject =>
  object({ libraryRefs: [{ name, revision }] }, extensions);
const [own, other, torn] = [config('own'), config('other'), config('own', '2')];

test.each([
  ['a complete set', [own, own], [0, 0]],
  ['a missing library', [config('own', '1', 'more')], [libraryWait]],
  ['another revision, once for each change', [torn, torn, own, torn], [libraryWait, 0, 0, libraryWait]],
  ['a config for successors, once', [own, other, other], [0, successorWait, 0]],
  ['a successor that starts before its config arrives', [other, own], [0, 0]],
])('loading waits: %s', async (_, configs, expected) => {
  const clock = fakeClock();
  const change = new UnfinishedChange({
    clock,
    log: memoryLog(),
    extensions: 'own',
    libraryWait,
    successorWait,
  });
  const waits: number[] = [];
  for (const next of configs) {
    const start = clock.now();
    const waited = change.wait(next, libraries, new AbortController().signal).then(() => clock.now() - start);
    await clock.advance(100);
    waits.push(await waited);
  }
  expect(waits).toEqual(expected);
});
