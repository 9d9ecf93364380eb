import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { moduleSource } from '../../tools/conformance/index.ts';
import { REQUIREMENTS } from './requirements.ts';

const textsOf = (pattern: string): readonly string[] =>
  globSync(pattern).map((path) => readFileSync(path, 'utf8'));

/** The types, fields and constants of a Go file whose comments have a MUST or SHOULD, as `Type` or `Type.Field`. */
function demanding(source: string): readonly string[] {
  let type = '';
  return Array.from(source.matchAll(/((?:^\s*\/\/.*\n)*)^\s*(type )?(\w+)/gm)).flatMap(
    ([, comment, isType, name]) => {
      if (isType) type = name!;
      return /MUST|SHOULD/.test(comment!) ? [isType || type === '' ? name! : `${type}.${name}`] : [];
    },
  );
}

test('the table of requirements has each comment of Gateway API with a MUST or SHOULD', async () => {
  const comments = textsOf(join(await moduleSource(), 'apis/v1/*_types.go')).flatMap(demanding);
  const listed = REQUIREMENTS.flatMap(({ where }) => where.split(' '));
  expect([...new Set(comments).symmetricDifference(new Set(listed))]).toEqual([]);
});

test('the suite has the tests that the table names', async () => {
  const sources = textsOf(join(await moduleSource('/conformance'), 'tests/*.go')).join();
  const known = new Set(Array.from(sources.matchAll(/ShortName:\s*"(\w+)"/g), ([, name]) => name));
  expect(
    REQUIREMENTS.flatMap(({ suite }) => suite?.split(' ') ?? []).filter((name) => !known.has(name)),
  ).toEqual([]);
});
