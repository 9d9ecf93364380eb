import { describe, expect, it } from 'vitest';
import { refOf } from '../contract/index.ts';
import { crowd, quarantineHarness, served, watchedIngress } from '../../../test/core/quarantine-harness.ts';

describe('one bad object among a hundred', () => {
  it('blocks neither a cold start nor changes of other objects', async () => {
    const harness = quarantineHarness();
    const { put, reconcile, held } = harness;
    put(...crowd(), watchedIngress('bad', { bad: 'bogus' }));
    expect(served(await reconcile())).toHaveLength(100);
    expect(held()).toEqual(['bad unavailable']);
    expect(harness.quarantine.held[0]?.reason).toBe("unknown keyword 'bogus'");
    for (let change = 0; change < 100; change++) {
      put(watchedIngress(`good-${change}`, { version: 2 }));
      expect(served(await reconcile())).toHaveLength(100);
    }
    const view = harness.quarantine.effective(harness.subject());
    expect(view.watch('ingresses').unavailable()).toHaveLength(1);
    expect(view.watch('ingresses').get('shop', 'good-7')?.['spec']).toEqual({ version: 2 });
  });

  it('costs one more render when it appears, and none later', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd());
    await harness.reconcile();
    harness.put(watchedIngress('bad', { bad: 'bogus' }));
    await harness.reconcile();
    expect(harness.attempts).toBe(3);
    harness.put(watchedIngress('good-1', { version: 2 }));
    await harness.reconcile();
    expect(harness.attempts).toBe(4);
  });

  it('is released when it is fixed or deleted', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('bad', { bad: 'bogus' }), watchedIngress('worse', { bad: 'x' }));
    await harness.reconcile();
    expect(harness.held()).toEqual(['bad unavailable', 'worse unavailable']);
    harness.put(watchedIngress('bad', {}));
    harness.remove('worse');
    expect(served(await harness.reconcile())).toHaveLength(101);
    expect(harness.held()).toEqual([]);
    expect(
      harness.changes.map(({ added, released }) => [added.length, released.map(({ because }) => because)]),
    ).toEqual([
      [2, []],
      [0, ['mended', 'deleted']],
    ]);
    expect(harness.quarantine.effective(harness.subject())).toBe(harness.objects.view());
  });

  it('is served in its accepted revision, and not validated again until it is edited', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('bad', { version: 1 }));
    await harness.reconcile();
    harness.put(watchedIngress('bad', { bad: 'bogus' }));
    expect(served(await harness.reconcile())).toHaveLength(101);
    expect(harness.held()).toEqual(['bad accepted']);
    const view = harness.quarantine.effective(harness.subject());
    expect(view.watch('ingresses').get('shop', 'bad')?.['spec']).toEqual({ version: 1 });
    harness.put({ ...watchedIngress('bad', { bad: 'bogus' }), status: { seen: true } });
    const { attempts } = harness;
    await harness.reconcile();
    expect(harness.attempts - attempts).toBe(1);
    harness.put(watchedIngress('bad', { bad: 'other' }));
    await harness.reconcile();
    expect(harness.quarantine.held[0]).toMatchObject({
      instead: 'accepted',
      reason: "unknown keyword 'other'",
    });
  });

  it('is not reported again if a retry is refused for the same reason', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('bad', { version: 1 }));
    await harness.reconcile();
    harness.put(watchedIngress('bad', { bad: 'bogus' }));
    await harness.reconcile();
    const { attempts } = harness;
    await harness.clock.advance(11 * 60_000);
    await harness.onTheSide();
    expect(harness.attempts).toBeGreaterThan(attempts);
    expect(harness.changes.map(({ added, changed }) => [added.length, changed.length])).toEqual([[1, 0]]);
    harness.put({ ...watchedIngress('bad', { bad: 'bogus', version: 2 }) });
    await harness.reconcile();
    expect(harness.changes.at(-1)!.changed).toMatchObject([{ object: { name: 'bad' } }]);
  });

  it('has no accepted revision if it replaces a deleted object of that name', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('bad', { version: 1 }));
    await harness.reconcile();
    harness.put(watchedIngress('bad', { bad: 'bogus' }, 'shop', 'another'));
    await harness.reconcile();
    expect(harness.held()).toEqual(['bad unavailable']);
  });

  it('keeps the time of its first refusal, and loses its accepted revision when it is created again', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('bad', { version: 1 }));
    await harness.reconcile();
    harness.put(watchedIngress('bad', { bad: 'one' }));
    await harness.reconcile();
    const [first] = harness.quarantine.held;
    await harness.clock.advance(60_000);
    harness.put(watchedIngress('bad', { bad: 'two' }));
    await harness.reconcile();
    expect(harness.quarantine.held).toMatchObject([{ instead: 'accepted', since: first!.since }]);
    harness.put(watchedIngress('bad', { bad: 'three' }, 'shop', 'another'));
    await harness.reconcile();
    expect(harness.held()).toEqual(['bad unavailable']);
  });

  it('may be one of a hundred, also if a render names one at a time', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('fine', { version: 1 }, 'noisy'));
    await harness.reconcile();
    const many = Array.from({ length: 100 }, (_, index) =>
      watchedIngress(`broken-${index}`, { fail: 'x' }, 'noisy'),
    );
    harness.put(
      ...many,
      watchedIngress('new', { version: 1 }, 'noisy'),
      watchedIngress('good-1', { version: 2 }),
    );
    expect(served(await harness.reconcile())).toHaveLength(101);
    expect(harness.attempts).toBeLessThan(30);
    expect(harness.held()).toHaveLength(101);
    const view = harness.quarantine.effective(harness.subject());
    expect(view.watch('ingresses').get('shop', 'good-1')?.['spec']).toEqual({ version: 2 });
    while (await harness.onTheSide());
    expect(harness.held()).not.toContain('new unavailable');
    expect(harness.held()).toHaveLength(100);
  });

  it('does not make released objects suspects again while the view is unchanged', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd());
    await harness.reconcile();
    for (const turn of [1, 2, 3]) {
      harness.put(watchedIngress('flap', { bad: `x${turn}` }, 'noisy'));
      await harness.reconcile();
    }
    harness.put(watchedIngress('flap', { version: 1 }, 'noisy'));
    await harness.reconcile();
    await harness.clock.advance(1_000);
    expect(await harness.onTheSide()).toBe(true);
    expect(served(await harness.reconcile())).toContain('flap');
    harness.put(watchedIngress('new', { version: 1 }));
    harness.refuse = ({ view }) => {
      if (view.watch('ingresses').get('shop', 'new') === undefined) return undefined;
      const finding = { judge: 'h', phase: 'haproxy', severity: 'error', message: 'no' } as const;
      return { kind: 'refused', findings: [finding] };
    };
    expect(served(await harness.reconcile())).toContain('flap');
    expect(harness.held()).toEqual(['new unavailable']);
  });

  it('answers 503 if the refused edit changed a field that restricts access', async () => {
    const harness = quarantineHarness();
    harness.put(
      ...crowd(),
      watchedIngress('tls', { tls: ['a'] }),
      watchedIngress('auth', {}),
      watchedIngress('plain', {}),
    );
    await harness.reconcile();
    const auth = watchedIngress('auth', { bad: 'x' });
    harness.put(
      watchedIngress('tls', { tls: ['b'], bad: 'x' }),
      { ...auth, metadata: { ...auth.metadata, annotations: { 'x.io/auth': 'strict' } } },
      watchedIngress('plain', { bad: 'x' }),
    );
    await harness.reconcile();
    expect(harness.held().sort()).toEqual(['auth unavailable', 'plain accepted', 'tls unavailable']);
  });

  it('is left out if its routes are refused, too', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('bad', { bad: 'bogus' }));
    harness.refuse = ({ view }) => {
      const [object] = view.watch('ingresses').unavailable();
      if (object === undefined) return undefined;
      const provenance = { snippet: 'maps', source: 'base', line: 1, objects: [refOf(object)] };
      const finding = {
        judge: 'h',
        phase: 'haproxy',
        severity: 'error',
        message: 'no host',
        provenance,
      } as const;
      return { kind: 'refused', findings: [finding] };
    };
    expect(served(await harness.reconcile())).toHaveLength(100);
    expect(harness.held()).toEqual(['bad nothing']);
  });
});

describe.each(['a late check', 'a retry'])('when %s passes an older snapshot', (what) => {
  /** Begins to validate the present snapshot. The returned function lets it pass. */
  function begin({ quarantine, subject }: ReturnType<typeof quarantineHarness>): () => void {
    const input = subject();
    const draft = quarantine.draft(input);
    if (what === 'a retry') return () => quarantine.endRetry(draft, new Set(), 'passed');
    quarantine.keep(draft);
    return () => quarantine.accept({ ...input, view: draft.view });
  }

  it.each(['created', 'created again'])('a bad object that was %s since stays in quarantine', async (how) => {
    const harness = quarantineHarness();
    harness.put(...crowd());
    if (how === 'created again') harness.put(watchedIngress('bad', { bad: 'first' }));
    await harness.reconcile();
    harness.remove('bad');
    const pass = begin(harness);
    harness.put(watchedIngress('bad', { bad: 'bogus' }));
    await harness.reconcile();
    pass();
    expect(harness.held()).toEqual(['bad unavailable']);
    expect(harness.changes.flatMap(({ released }) => released)).toEqual([]);
  });

  it('a deleted object is released although its retry was refused meanwhile', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('bad', { bad: 'bogus' }));
    await harness.reconcile();
    await harness.clock.advance(11 * 60_000);
    const due = harness.quarantine.dueRetries(harness.subject());
    const retried = harness.quarantine.draft(harness.subject(), due);
    harness.remove('bad');
    const pass = begin(harness);
    harness.quarantine.endRetry(retried, due, 'refused');
    pass();
    expect(harness.changes.at(-1)?.released).toMatchObject([{ because: 'deleted' }]);
  });
});
