import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { PAGE, pageWithReports } from './reports.ts';

test('the table in the manual is that of the stored reports', async () => {
  expect(await readFile(PAGE, 'utf8')).toBe(await pageWithReports());
});
