import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CHUNKED_LISTS, type Chunks, type RenderPlan } from '@haptic/core/contract';
import { PlanChunks } from './plan-chunks.ts';
import { readStoredPlan } from './plan-schema.ts';

const id = 'a'.repeat(64);

function planOf(names: readonly string[], entries: readonly (readonly [string, string])[]): RenderPlan {
  const digest = id;
  return {
    schema: 1,
    id,
    releaseId: id,
    textId: id,
    sections: names.map((name) => ({
      kind: 'backend',
      name,
      digest,
      length: 1,
      provenance: { snippet: 'm', source: 's', line: 1, objects: [] },
    })),
    profiles: {},
    backends: {},
    maps: { 'maps/m.map': { match: 'str', layer: 'host', secret: false, entries, digest } },
    crtLists: {},
    certificates: Object.fromEntries(names.map((name) => [name, { digest }])),
    caFiles: {},
    binds: [],
    files: [],
    k8sResources: [],
    statuses: [],
    events: [],
  };
}

function joined(chunks: ReturnType<PlanChunks['of']>): RenderPlan | undefined {
  const data = Object.fromEntries(chunks.map(({ digest, bytes }) => [digest, bytes.toString('base64')]));
  return readStoredPlan({ chunks: chunks.map(({ digest }) => digest), data }, id);
}

test('every plan in a sequence can be restored, and its chunks do not depend on earlier plans', () => {
  const name = fc.stringMatching(/^[a-z]{1,3}$/);
  const plan = fc
    .tuple(fc.uniqueArray(name, { maxLength: 120 }), fc.array(fc.tuple(name, name), { maxLength: 120 }))
    .map(([names, entries]) => planOf(names, entries));
  fc.assert(
    fc.property(fc.array(plan, { minLength: 1, maxLength: 4 }), (plans) => {
      const chunks = new PlanChunks();
      for (const next of plans) {
        const cut = chunks.of(next);
        expect(joined(cut)).toEqual(next);
        expect(cut.map(({ digest }) => digest)).toEqual(
          new PlanChunks().of(next).map(({ digest }) => digest),
        );
      }
    }),
    { numRuns: 30 },
  );
});

test('keeps duplicate rows', () => {
  const names = Array.from({ length: 200 }, (_, index) => `h${index}`);
  const twice = [...names, ...names].map((name) => [name, 'a'] as const);
  const plan = planOf([], twice);
  expect(joined(new PlanChunks().of(plan))).toEqual(plan);
});

test('one added row among thousands changes a few chunks', () => {
  const names = Array.from({ length: 3_000 }, (_, index) => `backend-${index}`);
  const entries = names.map((name) => [`${name}.test`, name] as const);
  const chunks = new PlanChunks();
  const before = new Set(chunks.of(planOf(names, entries)).map(({ digest }) => digest));
  const next = chunks.of(
    planOf(names.toSpliced(1_500, 0, 'new'), entries.toSpliced(700, 0, ['new.test', 'new'])),
  );
  expect(before.size).toBeGreaterThan(100);
  expect(next.filter(({ digest }) => !before.has(digest)).length).toBeLessThanOrEqual(6);
});

test('after edits that keep the other rows, the chunks equal those of a first plan', () => {
  const entry = (key: number) => [`h${key}`, 'a'] as const;
  const edit = fc.tuple(fc.nat(300), fc.nat(40), fc.array(fc.nat(400).map(entry)));
  fc.assert(
    fc.property(fc.array(edit), (edits) => {
      const chunks = new PlanChunks();
      let entries = Array.from({ length: 300 }, (_, index) => entry(index));
      for (const [at, removed, added] of edits) {
        entries = entries.toSpliced(at, removed, ...added);
        const digests = (of: PlanChunks) => of.of(planOf([], entries)).map(({ digest }) => digest);
        expect(digests(chunks)).toEqual(digests(new PlanChunks()));
      }
    }),
    { numRuns: 30 },
  );
});

test('the stored chunks do not depend on how a plan divides its lists', () => {
  const rows = fc.array(
    fc.nat(400).map((key) => [`h${key}`, 'a'] as const),
    { maxLength: 60, size: 'max' },
  );
  const edit = fc.tuple(fc.nat(6), fc.nat(2), fc.array(rows, { maxLength: 4 }));
  const digests = (of: PlanChunks, plan: RenderPlan) => of.of(plan).map(({ digest }) => digest);
  fc.assert(
    fc.property(fc.array(edit), (edits) => {
      const known = new PlanChunks();
      let chunks: Chunks<readonly [string, string]> = [];
      for (const [at, removed, added] of edits) {
        chunks = chunks.toSpliced(at, removed, ...added);
        const plan = planOf([], []);
        Object.defineProperty(plan.maps['maps/m.map'], CHUNKED_LISTS, { value: { entries: { chunks } } });
        expect(digests(known, plan)).toEqual(digests(new PlanChunks(), planOf([], chunks.flat())));
      }
    }),
    { numRuns: 50 },
  );
});
