import { html, type Html, type HtmlValue } from '@haptic/core/tools';
import type { Diagnosis } from '../doctor/diagnosis.ts';

export type Tone = 'good' | 'warn' | 'bad' | 'quiet';
const PAGE_SIZE = 50;

export function badge(tone: Tone, text: string | number): Html {
  return html`<span class="badge ${tone}">${text}</span>`;
}

export function link(view: string, asked: string, text: HtmlValue): Html {
  return html`<a href="./${view}?q=${encodeURIComponent(asked.toWellFormed())}">${text}</a>`;
}

/** On a narrow screen each cell gets a line, with the title of its column. */
export function table(titles: readonly string[], rows: readonly (readonly HtmlValue[])[], empty = ''): Html {
  if (rows.length === 0) return html`<p>${empty}</p>`;
  const cell = (value: HtmlValue, column: number): Html =>
    html`<td data-label="${titles[column]}">${value}</td>`;
  return html`<div class="card">
    <table>
      <thead>
        <tr>
          ${titles.map((title) => html`<th scope="col">${title}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${rows.map(
          (row) =>
            html`<tr>
              ${row.map(cell)}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

export function problemCard({ severity, reason, subject, message, next }: Diagnosis): Html {
  const tone = ({ error: 'bad', warning: 'warn', note: 'quiet' } as const)[severity];
  return html`<div class="card">
    <h2>${badge(tone, severity)} ${reason}: ${subject}</h2>
    <p><span class="message">${message}</span></p>
    <p class="quiet">Next: ${next}</p>
  </div>`;
}

/** The parameters in the URL of a page. */
export interface Asked {
  readonly q: string;
  /** The first page is 1. */
  readonly page: number;
}

/** One page of a list, with links to its neighbours. */
export function paged<T>(
  all: readonly T[],
  { q, page: wanted }: Asked,
): { readonly items: readonly T[]; readonly links: HtmlValue } {
  const pages = Math.ceil(all.length / PAGE_SIZE);
  const page = Math.max(1, Math.min(wanted, pages));
  const to = (other: number, text: string): HtmlValue =>
    other >= 1 && other <= pages && html`<a href="?q=${encodeURIComponent(q)}&amp;page=${other}">${text}</a>`;
  return {
    items: all.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE),
    links:
      pages > 1 &&
      html`<nav aria-label="Pages">
        ${to(page - 1, 'Previous')} <span>Page ${page} of ${pages}</span> ${to(page + 1, 'Next')}
      </nav>`,
  };
}
