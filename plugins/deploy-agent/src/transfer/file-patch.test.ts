import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CHUNKED_LISTS, type Rendered, type Section } from '@haptic/core/contract';
import { filePatch } from './file-patch.ts';

interface Part {
  readonly name: string;
  readonly text: string;
}

const pieces = new WeakMap<Part, Buffer>();
const pieceOf = (part: Part): Buffer =>
  pieces.get(part) ?? pieces.set(part, Buffer.from(part.text)).get(part)!;

const sectionOf = ({ name, text }: Part) => ({
  kind: 'backend',
  name,
  digest: text,
  length: Buffer.byteLength(text),
});
const shared = new WeakMap<Part, object>();
const sharedSectionOf = (part: Part): object =>
  shared.get(part) ?? shared.set(part, sectionOf(part)).get(part)!;

/** A set with one file that consists of these sections. */
function setOf(path: string, parts: readonly Part[], inPieces = false): Rendered {
  const text = parts.map((part) => part.text).join('');
  const sections = parts.map(inPieces ? sharedSectionOf : sectionOf);
  const file = { path, digest: text, size: Buffer.byteLength(text), kind: 'config', reloadOnChange: true };
  return {
    plan: { files: [file], sections: sections as unknown as Section[] },
    files: inPieces ? { pieces: () => parts.map(pieceOf) } : { read: () => Buffer.from(text) },
  } as unknown as Rendered;
}

function patched(base: string, patch: NonNullable<ReturnType<typeof filePatch>>): string {
  const bytes = Buffer.from(base);
  const parts = patch.parts.map((part) =>
    typeof part === 'string' ? Buffer.from(part, 'base64') : bytes.subarray(part[0], part[0] + part[1]),
  );
  return Buffer.concat(parts).toString();
}

const part = fc.record({
  name: fc.stringMatching(/^[a-c]$/),
  text: fc
    .tuple(fc.stringMatching(/^[xyé\n]{0,5}$/), fc.integer({ min: 0, max: 400 }))
    .map(([a, n]) => a.repeat(n)),
});

test.each(['haproxy.cfg', 'maps/m.map'])('a patch of %s gives the new content after every change', (path) => {
  const sets = fc.array(part, { maxLength: 12 });
  fc.assert(
    fc.property(
      sets,
      sets,
      fc.array(fc.boolean(), { minLength: 12, maxLength: 12 }),
      fc.nat(12),
      fc.boolean(),
      (old, fresh, keep, at, inPieces) => {
        const next = old.filter((_, index) => keep[index]).toSpliced(at, 0, ...fresh);
        const [before, now] = [setOf(path, old, inPieces), setOf(path, next, inPieces)];
        const patch = filePatch(path, now, before);
        const text = (parts: readonly Part[]): string => parts.map((row) => row.text).join('');
        if (patch !== undefined) expect(patched(text(old), patch)).toBe(text(next));
      },
    ),
    { numRuns: 200 },
  );
});

test('the patch for one added section is small', () => {
  const parts = Array.from({ length: 1_000 }, (_, index) => ({
    name: `b${index}`,
    text: `backend b${index}\n`,
  }));
  const next = parts.toSpliced(500, 0, { name: 'new', text: 'backend new\n' });
  const patch = filePatch('haproxy.cfg', setOf('haproxy.cfg', next), setOf('haproxy.cfg', parts));
  expect(patch?.parts.length).toBe(3);
  expect(patch?.parts[1]).toBe(Buffer.from('backend new\n').toString('base64'));
});

test('a patch copies the chunks of sections that both plans share, in any order', () => {
  const groups = Array.from({ length: 6 }, (_, group) => {
    const parts = ['a', 'b'].map((name) => ({ name, text: `${name}${group}\n`.repeat(400 + group) }));
    return { parts, chunk: parts.map(sectionOf) };
  });
  const set = fc.shuffledSubarray(groups, { minLength: 5 }).map((some) => {
    const rendered = setOf(
      'haproxy.cfg',
      some.flatMap(({ parts }) => parts),
    );
    const sections = { chunks: some.map(({ chunk }) => chunk) };
    Object.defineProperty(rendered.plan, CHUNKED_LISTS, { value: { sections } });
    return rendered;
  });
  const text = ({ files }: Rendered): string => Buffer.from(files.read('haproxy.cfg')).toString();
  fc.assert(
    fc.property(set, set, (before, now) => {
      expect(patched(text(before), filePatch('haproxy.cfg', now, before)!)).toBe(text(now));
    }),
  );
});
