import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { KubeObject, WatchView } from '../contract/index.ts';
import { recordingView, Store } from './index.ts';

const shape = { indexBy: ['metadata.namespace', 'spec.app'], ignoreFields: [] };

function thing(namespace: string, name: string, app?: string): KubeObject {
  return { apiVersion: 'v1', kind: 'Thing', metadata: { namespace, name }, spec: { app } };
}

function edit(store: Store, [namespace, name, app]: readonly [string, string, string | undefined]): void {
  if (app === 'deleted') store.apply('things', { upserts: [], deletes: [{ namespace, name }] });
  else store.apply('things', { upserts: [thing(namespace, name, app)], deletes: [] });
}

const word = fc.constantFrom('a', 'b', 'c');
const app = fc.constantFrom('a', 'b', 'c', 'deleted', undefined);
const lookups: readonly ((watch: WatchView, one: string, other: string) => unknown)[] = [
  (watch) => watch.list(),
  (watch, namespace, name) => watch.get(namespace, name),
  (watch, key) => watch.by('spec.app', key),
  (watch, namespace, key) => watch.by('metadata.namespace,spec.app', namespace, key),
];

it('a change is unread exactly if it leaves the results of all lookups as they are', () => {
  const reads = fc.array(fc.tuple(fc.constantFrom(...lookups), word, word), { minLength: 1, maxLength: 3 });
  fc.assert(
    fc.property(reads, fc.array(fc.tuple(word, word, app), { minLength: 20 }), (reads, edits) => {
      const store = new Store({ things: shape });
      const results = (): string => {
        const watch = recordingView(store.view()).watch('things');
        return JSON.stringify(reads.map(([lookup, ...keys]) => lookup(watch, ...keys)));
      };
      let isUnread = true;
      store.onChange((changes) => (isUnread = changes.every((change) => store.isUnread(change))));
      for (const one of edits) {
        const before = results();
        isUnread = true;
        edit(store, one);
        expect(isUnread).toBe(results() === before);
      }
    }),
  );
});

it('changedSince returns the objects that only one of two states has', () => {
  const store = new Store({ things: shape });
  store.replace(
    'things',
    Array.from({ length: 600 }, (_, index) => thing('b', String(index))),
  );
  fc.assert(
    fc.property(fc.array(fc.tuple(word, fc.nat(700).map(String), app)), (edits) => {
      const before = store.view().watch('things');
      for (const one of edits) edit(store, one);
      const after = store.view().watch('things');
      const wanted = new Set(after.list()).symmetricDifference(new Set(before.list()));
      expect(new Set(after.changedSince!(before))).toEqual(wanted);
    }),
  );
});

it('changedSince does not compare with a state whose lookups were recorded elsewhere, or not at all', () => {
  const [one, other] = [new Store({ things: shape }).view(), new Store({ things: shape }).view()];
  const watch = recordingView(one).watch('things');
  expect(watch.changedSince!(recordingView(other).watch('things'))).toBeUndefined();
  expect(watch.changedSince!(one.watch('things'))).toBeUndefined();
});
