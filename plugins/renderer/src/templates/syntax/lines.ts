import type { Token } from './lexer.ts';

type TextToken = Extract<Token, { kind: 'text' }>;

/** One line of a template: its tags and the literal text around them. */
interface Line {
  readonly tokens: Token[];
  readonly parts: { readonly token: TextToken; readonly start: number; readonly end: number }[];
}

function splitLines(text: string, tokens: readonly Token[]): Line[] {
  let line: Line = { tokens: [], parts: [] };
  const lines = [line];
  for (const token of tokens) {
    if (token.kind !== 'text') {
      line.tokens.push(token);
      continue;
    }
    for (let start = token.start; start < token.end;) {
      const newline = text.indexOf('\n', start);
      const end = newline === -1 || newline >= token.end ? token.end : newline + 1;
      line.parts.push({ token, start, end });
      if (text[end - 1] === '\n') lines.push((line = { tokens: [], parts: [] }));
      start = end;
    }
  }
  return lines;
}

/** Removes this part from its text token. The part is always at the beginning or the end of the token. */
function remove({ token, start, end }: Line['parts'][number]): void {
  if (token.start === start) token.start = end;
  else token.end = start;
}

const opensCapture = /^\s*(?:set\s+[\w$]+|macro\b[^]*)\s*$/;
const closesCapture = /^\s*end(?:set|macro)\s*$/;

/** The line without the bodies of one-line `{% set %}` blocks and macros, whose text is stored and not printed on this line. */
function withoutCaptured(text: string, line: Line): Line {
  const spans: { start: number; end: number }[] = [];
  let start: number | undefined;
  for (const token of line.tokens) {
    if (token.kind !== 'tag') continue;
    const content = text.slice(token.inner.start, token.inner.end);
    if (start === undefined && opensCapture.test(content)) start = token.end;
    else if (start !== undefined && closesCapture.test(content)) {
      spans.push({ start, end: token.start });
      start = undefined;
    }
  }
  const isOutside = (part: { readonly start: number; readonly end: number }): boolean =>
    !spans.some((span) => part.start >= span.start && part.end <= span.end);
  return { tokens: line.tokens.filter(isOutside), parts: line.parts.filter(isOutside) };
}

function settle(text: string, whole: Line): void {
  const line = withoutCaptured(text, whole);
  const isBlank = line.parts.every(({ start, end }) => text.slice(start, end).trim() === '');
  if (line.tokens.length === 0 || !isBlank) return;
  const spoken = line.tokens.filter((token) => token.kind !== 'comment');
  const hasOutput = spoken.some((token) => token.kind === 'output');
  if (!hasOutput) {
    for (const token of spoken) if (token.kind === 'tag') token.alone = true;
    line.parts.forEach(remove);
    return;
  }
  const [only] = spoken;
  if (spoken.length !== 1 || only?.kind !== 'output') return;
  only.alone = true;
  // Keep the indentation, but remove the newline: the `{{ }}` emits it.
  for (const part of line.parts) {
    if (part.start < only.end) continue;
    only.lineEnd ||= text[part.end - 1] === '\n';
    remove(part);
  }
}

/**
 * Removes lines that contain only tags and comments, with their line ends. Marks tags and outputs that are alone on their line.
 */
export function settleLines(text: string, tokens: readonly Token[]): readonly Token[] {
  for (const line of splitLines(text, tokens)) settle(text, line);
  return tokens.filter((token) => token.kind !== 'comment' && token.end > token.start);
}
