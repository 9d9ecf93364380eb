import type { Position } from '../config.ts';

const WIDEST = 120;

/** Replaces control characters by spaces. They would misalign the `^` marker below the line, or move the terminal's cursor. */
function printable(text: string): string {
  return text.replaceAll(/\p{Cc}/gu, ' ');
}

/** A line with a caret below a column; of a long line the part around the column. */
export function excerpt(source: string, { line, column }: Pick<Position, 'line' | 'column'>): string {
  const text = printable(source);
  const from = Math.max(0, column - 1 - WIDEST / 2);
  const margin = `  ${line} | ${from > 0 ? '…' : ''}`;
  const end = from + WIDEST < text.length ? '…' : '';
  return `${margin}${text.slice(from, from + WIDEST)}${end}\n${' '.repeat(margin.length + column - 1 - from)}^`;
}
