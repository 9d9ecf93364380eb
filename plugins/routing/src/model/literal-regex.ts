/** A regular expression for paths that only tests how they begin, such as `(?i)/api(/|$)(.*)`. HAProxy compares it without Lua. */
export interface LiteralRegex {
  readonly start: string;
  readonly ignoresCase: boolean;
  /** What must follow `start`: a slash or the end, an optional slash, or anything. */
  readonly border: 'segment' | 'slash' | 'anything';
  /** The number of the group that takes the rest of the path, if there is one. */
  readonly restGroup: number | undefined;
}

const LITERAL =
  /^(\(\?i\))?\^?(\/(?:[\w/~-]|\\[./-]){0,200}?)(\(\/\|\$\)|\(\?:\/\|\$\)|\/\?)?(?:(\(\.\*\))\$?|\.\*\$?)?$/;

/** Reads a pattern that is matched at the start of a path. Undefined for all other patterns. */
export function literalRegex(pattern: string): LiteralRegex | undefined {
  const [, flag, literal, border, rest] = LITERAL.exec(pattern) ?? [];
  if (literal === undefined) return undefined;
  return {
    start: literal.replaceAll('\\', ''),
    ignoresCase: flag !== undefined,
    border: border === undefined ? 'anything' : border === '/?' ? 'slash' : 'segment',
    restGroup: rest === undefined ? undefined : border === '(/|$)' ? 2 : 1,
  };
}
