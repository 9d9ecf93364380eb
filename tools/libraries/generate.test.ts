import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { generatedLibraries } from './generate.ts';

test.each([...generatedLibraries()])('%s is current; `npm run libraries` writes it', (path, text) => {
  expect(readFileSync(join(import.meta.dirname, '../..', path), 'utf8')).toBe(text);
});
