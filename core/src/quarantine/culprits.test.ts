import { describe, expect, it } from 'vitest';
import { refOf, type Rendered } from '../contract/index.ts';
import type { Around } from './evaluate-around.ts';
import {
  crowd,
  validatedRender,
  quarantineHarness,
  served,
  watchedIngress,
} from '../../../test/core/quarantine-harness.ts';

describe('a configuration', () => {
  it('is the cause if it refuses an accepted object, and no object is quarantined', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd());
    await harness.reconcile();
    harness.digest = 'second';
    harness.refuse = ({ view }) => {
      const provenance = {
        snippet: 'new',
        source: 'base',
        line: 1,
        objects: [refOf(view.watch('ingresses').list()[0]!)],
      };
      const finding = { judge: 'h', phase: 'haproxy', severity: 'error', message: 'no', provenance } as const;
      return { kind: 'refused', findings: [finding] };
    };
    const around = await harness.reconcile();
    expect(around).toMatchObject({
      kind: 'refused',
      culprit: {
        kind: 'configuration',
        reason: 'it refuses objects that were accepted before: Ingress shop/good-0',
      },
    });
    expect(harness.held()).toEqual([]);
  });

  it('is the cause if it refuses the accepted revision of a quarantined object', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('bad', { version: 1 }));
    await harness.reconcile();
    harness.put(watchedIngress('bad', { bad: 'x' }));
    await harness.reconcile();
    harness.refuse = ({ view }) => {
      const bad = view.watch('ingresses').get('shop', 'bad');
      const finding = { judge: 'x', phase: 'custom', severity: 'error', message: 'no' } as const;
      return bad && { kind: 'refused', findings: [{ ...finding, objects: [refOf(bad)] }] };
    };
    harness.digest = 'second';
    expect(await harness.reconcile()).toMatchObject({ kind: 'refused', culprit: { kind: 'configuration' } });
    expect(harness.held()).toEqual(['bad accepted']);
    // With the accepted configuration, the routes of the object answer 503 instead.
    harness.digest = 'first';
    expect(served(await harness.reconcile())).toHaveLength(100);
    expect(harness.held()).toEqual(['bad unavailable']);
  });

  it('is the cause at a first start if one template line fails for objects of several namespaces', async () => {
    const harness = quarantineHarness();
    harness.put(
      ...crowd(),
      watchedIngress('a', { fail: '7' }, 'one'),
      watchedIngress('b', { fail: '7' }, 'two'),
    );
    expect(await harness.reconcile()).toMatchObject({
      kind: 'refused',
      culprit: {
        kind: 'configuration',
        reason: expect.stringContaining('several namespaces (one, two)') as string,
      },
    });
    harness.put(watchedIngress('b', { fail: '8' }, 'two'));
    expect(served(await harness.reconcile())).toHaveLength(100);
  });

  it.each([
    [5, 'evaluated'],
    [6, 'refused'],
  ])('that refuses %i of a hundred objects at a first start is %s', async (count, kind) => {
    const harness = quarantineHarness();
    harness.put(...crowd().slice(count));
    harness.put(
      ...Array.from({ length: count }, (_, index) => watchedIngress(`bad-${index}`, { bad: `x${index}` })),
    );
    expect((await harness.reconcile()).kind).toBe(kind);
    expect(harness.held()).toHaveLength(kind === 'evaluated' ? count : 0);
  });

  it('is not the cause of bad new objects after it was accepted, however many there are', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd());
    await harness.reconcile();
    harness.put(
      ...Array.from({ length: 20 }, (_, index) =>
        watchedIngress(`bad-${index}`, { bad: 'same' }, `ns-${index}`),
      ),
    );
    harness.put(watchedIngress('f-1', { fail: '1' }, 'one'), watchedIngress('f-2', { fail: '1' }, 'two'));
    expect(served(await harness.reconcile())).toHaveLength(100);
    expect(harness.held()).toHaveLength(22);
  });

  it('is not the cause if no object is named: the last changes are quarantined, and each is retried alone', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd());
    await harness.reconcile();
    harness.refuse = ({ view }) => {
      const { version } = view.watch('ingresses').get('shop', 'good-3')!['spec'] as { version: number };
      const finding = { judge: 'x', phase: 'custom', severity: 'error', message: 'no' } as const;
      return version === 1 ? undefined : { kind: 'refused', findings: [finding] };
    };
    harness.put(watchedIngress('good-3', { version: 2 }), watchedIngress('good-4', { version: 2 }));
    expect(served(await harness.reconcile())).toHaveLength(100);
    expect(harness.held()).toEqual(['good-3 accepted', 'good-4 accepted']);
    while (await harness.onTheSide()) await harness.reconcile();
    expect(harness.held()).toEqual(['good-3 accepted']);
    expect(
      harness.quarantine.effective(harness.subject()).watch('ingresses').get('shop', 'good-4')?.['spec'],
    ).toEqual({
      version: 2,
    });
  });

  it('is not the cause if several objects are named: a retried object is suspected first', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd());
    await harness.reconcile();
    harness.put(watchedIngress('bad', { bad: 'x' }));
    await harness.reconcile();
    harness.put(watchedIngress('bad', { shares: 1 }), watchedIngress('other', { shares: 1 }));
    harness.refuse = ({ view }) => {
      const bad = view.watch('ingresses').get('shop', 'bad');
      const other = view.watch('ingresses').get('shop', 'other');
      const finding = { judge: 'x', phase: 'custom', severity: 'error', message: 'no' } as const;
      return (
        bad && other && { kind: 'refused', findings: [{ ...finding, objects: [refOf(bad), refOf(other)] }] }
      );
    };
    expect(served(await harness.reconcile())).toContain('other');
    expect(harness.held()).toEqual(['bad unavailable']);
  });

  it('is not the cause if a validator names a single object', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('odd', {}));
    harness.refuse = ({ view }) => {
      const odd = view.watch('ingresses').get('shop', 'odd');
      const finding = { judge: 'x', phase: 'custom', severity: 'error', message: 'not allowed' } as const;
      return odd && { kind: 'refused', findings: [{ ...finding, objects: [refOf(odd)] }] };
    };
    expect(served(await harness.reconcile())).toHaveLength(100);
    expect(harness.quarantine.held).toMatchObject([{ object: { name: 'odd' }, reason: 'not allowed' }]);
  });

  it('is rejected as a whole if no object is named and many changed', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd());
    await harness.reconcile();
    harness.refuse = () => ({
      kind: 'refused',
      findings: [{ judge: 'x', phase: 'custom', severity: 'error', message: 'no' }],
    });
    harness.put(...crowd().map((object) => ({ ...object, spec: { version: 2 } })));
    expect(await harness.reconcile()).toMatchObject({
      kind: 'refused',
      culprit: { kind: 'unknown', reason: 'no' },
    });
    expect(harness.held()).toEqual([]);
  });
});

describe('a configuration that a pod refuses', () => {
  it('leads to the object by the error of its HAProxy, and the previous revision is served', async () => {
    const harness = quarantineHarness();
    harness.put(...crowd(), watchedIngress('odd', { version: 1 }));
    await harness.reconcile();
    harness.put(watchedIngress('odd', { version: 2 }));
    const { subject } = (await harness.reconcile()) as Extract<Around<string[]>, { kind: 'evaluated' }>;
    const place = { snippet: 'backends', source: 'base', line: 3, objects: [refOf(watchedIngress('odd'))] };
    const loaded = {
      ...validatedRender,
      locate: (path: string, line: number) => (path === 'haproxy.cfg' && line === 12 ? place : undefined),
    } as Rendered;
    const message = "[ALERT]    (7) : config : parsing [haproxy.cfg:12] : unknown keyword 'odd'.";
    await harness.reconcile({ kind: 'pod', message, rendered: loaded, view: subject.view });
    expect(harness.quarantine.held).toMatchObject([
      { instead: 'accepted', reason: "unknown keyword 'odd'." },
    ]);
    // An object that has changed since is not quarantined.
    harness.put(watchedIngress('odd', { version: 3 }));
    await harness.reconcile({ kind: 'pod', message, rendered: loaded, view: subject.view });
    expect(harness.held()).toEqual([]);
  });
});
