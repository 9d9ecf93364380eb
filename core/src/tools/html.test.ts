import { expect, test } from 'vitest';
import { html, type HtmlValue } from './html.ts';

test.each<[HtmlValue, string]>([
  [`<a b="c" d='e'>&`, '&#60;a b=&#34;c&#34; d=&#39;e&#39;&#62;&#38;'],
  [html`<i>${'<'}</i>`, '<i>&#60;</i>'],
  [['<', [0, false, undefined]], '&#60;0'],
])('%j is inserted as %s', (value, text) => {
  expect(html`<b>${value}</b>`.text).toBe(`<b>${text}</b>`);
});
