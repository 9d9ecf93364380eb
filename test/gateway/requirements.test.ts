import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { REQUIREMENTS } from './requirements.ts';

test('the tests that the table of requirements names exist', () => {
  const missing = REQUIREMENTS.flatMap(({ tests = [] }) => tests).filter((name) => {
    const [file = '', title = ''] = name.split(': ');
    return !readFileSync(join(import.meta.dirname, '../..', file), 'utf8').includes(title);
  });
  expect(missing).toEqual([]);
});
