import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

test('each test that known-faults.md names exists', () => {
  const rows = [...read('known-faults.md').matchAll(/\]\((.+?)\) *\| (.+?) *\|$/gm)];
  expect(rows.length).toBeGreaterThan(50);
  const missing = rows.filter(([, file, words]) => !new RegExp(`${words}\\b`).test(read(file!)));
  expect(missing.map(([row]) => row)).toEqual([]);
});
