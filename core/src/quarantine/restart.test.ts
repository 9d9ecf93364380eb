import { describe, expect, it } from 'vitest';
import {
  crowd,
  validatedRender,
  memoryStateStore,
  quarantineHarness,
  served,
  watchedIngress,
} from '../../../test/core/quarantine-harness.ts';

const { signal } = new AbortController();

describe('a restart', () => {
  it('keeps bad objects in quarantine, and serves their accepted revisions from the first render on', async () => {
    const store = memoryStateStore();
    const before = quarantineHarness(store);
    before.put(...crowd(), watchedIngress('bad', { version: 1 }));
    await before.reconcile();
    before.put(watchedIngress('bad', { bad: 'bogus' }));
    await before.reconcile();
    await before.quarantine.close();

    const after = quarantineHarness(store);
    await after.quarantine.restore(signal);
    after.put(...crowd(), watchedIngress('bad', { bad: 'bogus' }));
    expect(served(await after.reconcile())).toHaveLength(101);
    expect(after.attempts).toBe(1);
    expect(after.held()).toEqual(['bad accepted']);
    expect(
      after.quarantine.effective(after.subject()).watch('ingresses').get('shop', 'bad')?.['spec'],
    ).toEqual({
      version: 1,
    });
  });

  it('with a configuration that refuses an accepted object deploys nothing', async () => {
    const store = memoryStateStore();
    const before = quarantineHarness(store);
    before.put(...crowd(), watchedIngress('odd', { bad: 'later' }));
    before.judge = async () => ({
      value: [],
      rendered: validatedRender,
      verdict: { kind: 'passed', findings: [] },
    });
    await before.reconcile();
    await before.quarantine.close();

    const after = quarantineHarness(store);
    await after.quarantine.restore(signal);
    after.digest = 'second';
    after.put(...crowd(), watchedIngress('odd', { bad: 'later' }));
    expect(await after.reconcile()).toMatchObject({ kind: 'refused', culprit: { kind: 'configuration' } });
    // An object that was never accepted may be quarantined.
    after.put(watchedIngress('odd', { bad: 'new' }));
    expect(served(await after.reconcile())).toHaveLength(100);
  });

  it('after a damaged document validates all objects again, and logs the damage', async () => {
    const store = memoryStateStore();
    store.documents.set('quarantine', '{"version":1,"entries":[{}],"offences":[]}');
    store.documents.set('accepted', '\0garbage');
    const harness = quarantineHarness(store);
    await harness.quarantine.restore(signal);
    harness.put(...crowd(), watchedIngress('bad', { bad: 'bogus' }));
    expect(served(await harness.reconcile())).toHaveLength(100);
    expect(harness.log.records.filter(({ level }) => level === 'error')).toHaveLength(2);
    await harness.quarantine.close();
    expect(store.documents.get('quarantine-broken')).toContain('{}');
  });

  it('logs the version of a document of a newer release, and validates all objects again', async () => {
    const store = memoryStateStore();
    store.documents.set('quarantine', '{"version":2,"held":{}}');
    const harness = quarantineHarness(store);
    await harness.quarantine.restore(signal);
    harness.put(...crowd(), watchedIngress('bad', { bad: 'bogus' }));
    expect(served(await harness.reconcile())).toHaveLength(100);
    const error = harness.log.records.find(({ level }) => level === 'error');
    expect(error?.fields).toMatchObject({ document: 'quarantine' });
    expect(String(error?.fields['err'])).toContain(
      'a newer release wrote it: this one does not read version 2',
    );
    await harness.quarantine.close();
    expect([...store.documents.keys()]).not.toContain('quarantine-broken');
  });

  it('is not needed to get the quarantine of the previous leader', async () => {
    const store = memoryStateStore();
    const [leader, follower] = [quarantineHarness(store), quarantineHarness(store)];
    for (const harness of [leader, follower]) {
      await harness.quarantine.restore(signal);
      harness.put(...crowd(), watchedIngress('bad', { version: 1 }));
      await harness.reconcile();
    }
    // The HAProxy of a pod refused the object, so only the leader has it in quarantine.
    leader.put(watchedIngress('bad', { bad: 'bogus' }));
    await leader.reconcile();
    await leader.quarantine.close();
    follower.put(watchedIngress('bad', { bad: 'bogus' }));
    expect(follower.held()).toEqual([]);
    await follower.quarantine.restorePrevious(signal);
    expect(follower.held()).toEqual(['bad accepted']);
    const attempts = follower.attempts;
    expect(served(await follower.reconcile())).toHaveLength(101);
    expect(follower.attempts).toBe(attempts + 1);

    follower.put(watchedIngress('worse', { bad: 'bogus' }));
    await follower.reconcile();
    await follower.quarantine.restorePrevious(signal);
    expect(follower.held()).toEqual(
      expect.arrayContaining(['bad accepted', expect.stringContaining('worse')]),
    );
  });

  it('of the leader makes its successor serve the revisions that the leader accepted last', async () => {
    const store = memoryStateStore();
    const leader = quarantineHarness(store);
    await leader.quarantine.restore(signal);
    leader.put(...crowd(), watchedIngress('bad', { version: 1 }));
    await leader.reconcile();
    leader.put(watchedIngress('bad', { bad: 'bogus' }));
    await leader.reconcile();
    await leader.clock.advance(1_000);

    const follower = quarantineHarness(store);
    await follower.quarantine.restore(signal);
    expect(follower.held()).toEqual(['bad accepted']);

    for (const spec of [{ version: 2 }, { bad: 'worse' }]) {
      leader.put(watchedIngress('bad', spec));
      await leader.reconcile();
    }
    await leader.quarantine.close();
    follower.put(...crowd(), watchedIngress('bad', { bad: 'worse' }));
    await follower.quarantine.restorePrevious(signal);
    const view = follower.quarantine.effective(follower.subject());
    expect(view.watch('ingresses').get('shop', 'bad')?.['spec']).toEqual({ version: 2 });
  });
});
