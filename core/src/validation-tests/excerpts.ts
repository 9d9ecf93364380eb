/** Maximum number of lines quoted in a failure message. */
export const MOST_LINES = 3;
const WIDEST = 160;

/** A line with its number, shortened and without control characters. */
export function showLine(lines: readonly string[], index: number): string {
  const line = (lines[index] ?? '').replaceAll(/\p{Cc}/gu, ' ');
  return `  ${index + 1} | ${line.length > WIDEST ? `${line.slice(0, WIDEST)}…` : line}`;
}

/** The line of an offset, from 0. */
export function lineAt(text: string, offset: number): number {
  let line = 0;
  for (let at = text.indexOf('\n'); at !== -1 && at < offset; at = text.indexOf('\n', at + 1)) line++;
  return line;
}

/** The lines that share the most words with a pattern, shown as hints when it does not match. */
export function similarLines(lines: readonly string[], pattern: string): readonly string[] {
  const words = new Set(pattern.match(/\w{3,}/g));
  const scored = lines
    .map((line, index) => ({ index, score: [...words].filter((word) => line.includes(word)).length }))
    .filter(({ score }) => score > 0)
    .toSorted((a, b) => b.score - a.score || a.index - b.index);
  return scored.slice(0, MOST_LINES).map(({ index }) => showLine(lines, index));
}

/** The first different line of two texts. May be behind the last line of one of them. */
export function firstDifference(wanted: readonly string[], actual: readonly string[]): number {
  const index = wanted.findIndex((line, at) => line !== actual[at]);
  return index === -1 ? wanted.length : index;
}

export function showDifference(
  at: number,
  wanted: readonly string[],
  actual: readonly string[],
): readonly string[] {
  const show = (lines: readonly string[]): string =>
    at < lines.length ? showLine(lines, at) : '  (ends before)';
  return ['expected:', show(wanted), 'actual:', show(actual)];
}
