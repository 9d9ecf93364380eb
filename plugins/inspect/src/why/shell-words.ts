import { Refused } from '@haptic/core/contract';

/** One shell token. A backslash and blank between words is a line continuation that was pasted into a single-line field. */
const PART = /\\\r?\n|(\s+(?:\\ +)?)|\$'((?:[^'\\]|\\.)*)'|'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|(.)/gs;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** Splits a pasted command into words as a shell does, up to a pipe. Nothing is expanded or run. @throws Refused */
export function shellWords(command: string): readonly string[] {
  const words: string[] = [];
  let isNew = true;
  for (const [, blank, ansi, single, double, escaped, plain] of command.matchAll(PART)) {
    if (plain === '"' || plain === "'") throw new Refused(`the command has a ${plain} that is not closed`);
    if (isNew && plain !== undefined && '|>;'.includes(plain)) break;
    const text =
      ansi?.replaceAll(/\\(?:x([\da-f]{2})|u([\da-f]{4})|(.))/gis, unescape) ??
      single ??
      double?.replaceAll(/\\([$`"\\])/g, '$1') ??
      escaped ??
      plain;
    if (text !== undefined) words.push((isNew ? '' : words.pop()!) + text);
    isNew = blank !== undefined || (isNew && text === undefined);
  }
  return words;
}

function unescape(_all: string, byte?: string, unit?: string, other = ''): string {
  const hex = byte ?? unit;
  return hex === undefined ? (ESCAPES[other] ?? other) : String.fromCharCode(Number.parseInt(hex, 16));
}
