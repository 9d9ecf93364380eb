import { expect, it } from 'vitest';
import { renderBody } from '../../testing/templates.ts';

it('a variable may have the name of a global of a plugin', async () => {
  const body = '{% set data = {own: data.shared + 1} %}\n# {{ data.own | word }}';
  expect(await renderBody(body, { data: { shared: 1 } })).toBe('# 2\n');
});
