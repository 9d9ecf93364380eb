import { roleOf, type ArgumentRole, type Word } from './argument.ts';
import { fileArgument, namedByValue, namesFile } from './directives.ts';

/**
 * The state of HAProxy's line parser: the complete words of the line, the known part of the current word, and the open quotes.
 * Immutable. The compiler updates it along the text of a template.
 */
export interface WordState {
  readonly quote: Quote;
  /** Complete words of this line. */
  readonly words: readonly Word[];
  readonly word: OpenWord;
  /** A trailing character, such as `\` or `$`, after which no value may be interpolated. */
  readonly pending: Pending;
}

export type Quote = 'bare' | 'double' | 'single' | 'comment';
export type Pending = '' | '\\' | '\\x' | '\\x0' | '$' | '${';

export interface OpenWord {
  readonly begun: 'no' | 'yes' | 'maybe';
  readonly text: string;
  readonly exact: boolean;
  /** Whether the word may contain an interpolated value. */
  readonly valued: boolean;
  /** Whether the word may combine an interpolated value with other text. */
  readonly mixed: boolean;
  /** Whether, in some template branch, this word is a keyword such as `ca-file`, so that the next word may be a file name. */
  readonly file: boolean;
  /** Whether the word contains literal template text in every branch. */
  readonly literal: boolean;
  /** The unescaped literal text since the last interpolated value. Shows whether a value would extend a log-format `%alias`. */
  readonly tail: string;
  readonly nesting: Nesting;
}

/** Nesting within a word: the parentheses of a sample expression, quotes inside them, and `%[ … ]`. */
export interface Nesting {
  readonly parens: number;
  readonly quote: '' | '"' | "'";
  readonly escaped: boolean;
  /** Inside `%[`. */
  readonly expression: boolean;
}

const flat: Nesting = { parens: 0, quote: '', escaped: false, expression: false };
const noWord: OpenWord = {
  begun: 'no',
  text: '',
  exact: true,
  valued: false,
  mixed: false,
  file: false,
  literal: false,
  tail: '',
  nesting: flat,
};
const MANY_WORDS: Word = { text: '', exact: false, many: true };

/** At the beginning of a line. */
export const LINE_START: WordState = { quote: 'bare', words: [], word: noWord, pending: '' };
/** The start state for inline macro output: at an unknown position on a line, outside of quotes. */
export const SOMEWHERE: WordState = {
  quote: 'bare',
  words: [MANY_WORDS],
  word: { ...noWord, begun: 'maybe' },
  pending: '',
};

/** How many characters of a word are tracked; more than the longest keyword. */
const KEPT = 200;

/** HAProxy's limit of words on one configuration line. */
const MOST_WORDS = 64;

/** Matches text that ends in an unescaped `%`, so that a following `[` opens a log-format expression. */
const opensExpression = /(?:^|[^%])(?:%%)*%$/;

/** `%[` in a log-format begins an expression, independent of parentheses and quotes before it. */
function beginExpression(nesting: Nesting, kind: ArgumentRole['kind']): Nesting {
  const isSure = kind === 'format' || nesting.parens === 0;
  // Inside parentheses, `%[` may also be text in a converter's argument. If unsure, act as if in single quotes, where only paths and values
  // with `| word` are accepted.
  return { parens: 0, quote: isSure ? '' : "'", escaped: false, expression: true };
}

function nest(nesting: Nesting, char: string, tail: string, words: readonly Word[]): Nesting {
  const { parens, quote, escaped, expression } = nesting;
  if (char === '[' && !expression && opensExpression.test(tail)) {
    const { kind } = roleOf(words);
    if (kind === 'format' || kind === 'unknown') return beginExpression(nesting, kind);
  }
  if (parens > 0) {
    if (escaped) return { ...nesting, escaped: false };
    if (char === '\\' && quote !== "'") return { ...nesting, escaped: true };
    if (quote !== '') return char === quote ? { ...nesting, quote: '' } : nesting;
    if (char === '"' || char === "'") return { ...nesting, quote: char };
  }
  if (char === '(') {
    // Outside `%[ … ]` a log-format is text, and its parentheses mean nothing.
    return !expression && roleOf(words).kind === 'format' ? nesting : { ...nesting, parens: parens + 1 };
  }
  if (char === ')') return { ...nesting, parens: Math.max(0, parens - 1) };
  if (char === ']' && parens === 0 && expression) return { ...nesting, quote: '', expression: false };
  return nesting;
}

function withChar(word: OpenWord, char: string, words: readonly Word[]): OpenWord {
  const known = word.exact && word.begun !== 'maybe' && word.text.length < KEPT;
  return {
    begun: 'yes',
    text: known ? word.text + char : word.text,
    exact: known,
    valued: word.valued,
    mixed: word.mixed || word.valued,
    file: false,
    literal: true,
    tail: (word.tail + char).slice(-KEPT),
    nesting: nest(word.nesting, char, word.tail, words),
  };
}

function endWord(state: WordState): WordState {
  const { word, words } = state;
  if (word.begun === 'no') return state;
  // Stop tracking words beyond HAProxy's limit for a line.
  if (words.length > MOST_WORDS) return { ...state, word: noWord };
  const kind = word.begun === 'maybe' ? MANY_WORDS : { text: word.text, exact: word.exact };
  const ended: Word = word.file ? { ...kind, file: true } : kind;
  return { ...state, words: [...words, ended], word: noWord };
}

export function afterValue(state: WordState): WordState {
  if (state.quote === 'comment') return state;
  const mixed = state.word.mixed || state.word.begun !== 'no';
  return { ...state, word: { ...state.word, begun: 'yes', exact: false, valued: true, mixed, tail: '' } };
}

/** The state after macro output was inserted within a line: any number of words, outside of quotes. */
export function afterText(state: WordState): WordState {
  return {
    ...state,
    words: [...state.words, MANY_WORDS],
    word: { ...noWord, begun: 'maybe', valued: true, mixed: true },
  };
}

export interface Mistake {
  /** Offset in the current text. */
  readonly at: number;
  readonly message: string;
}

export function isValued({ word }: WordState): boolean {
  return word.begun !== 'no' && !word.exact;
}

/** Reads text of the template. Calls `wordEnds` at the end of each word that may contain a value. */
export function readText(
  state: WordState,
  text: string,
  report: { mistake(mistake: Mistake): void; wordEnds(state: WordState, at: number): void },
): WordState {
  let current = state;
  for (let at = 0; at < text.length; at++) {
    const char = text[at]!;
    if (isValued(current) && endsWord(current, char)) report.wordEnds(current, at);
    if (char === '\0') report.mistake({ at, message: 'a NUL character cannot stand in a configuration' });
    if (char === '\n' && (current.quote === 'double' || current.quote === 'single')) {
      report.mistake({ at, message: `the line ends inside ${current.quote} quotes` });
    }
    const before = current.words.length;
    current = step(current, char);
    if (current.words.length > MOST_WORDS && before <= MOST_WORDS)
      report.mistake({ at, message: `HAProxy reads ${MOST_WORDS} words of a line, and this one has more` });
  }
  return current;
}

function endsWord({ quote, pending }: WordState, char: string): boolean {
  if (char === '\n') return true;
  return quote === 'bare' && pending !== '\\' && isSeparator(char);
}

function isSeparator(char: string): boolean {
  return char === ' ' || char === '\t' || char === '\v' || char === '\f' || char === '\r' || char === '#';
}

function step(state: WordState, char: string): WordState {
  if (char === '\n') return LINE_START;
  if (state.quote === 'comment') return state;
  if (state.quote === 'single') return single(state, char);
  if (state.pending.startsWith('\\')) return escaped(state, char);
  return state.quote === 'double' ? double(state, char) : bare(state, char);
}

function append(state: WordState, char: string, pending: Pending = ''): WordState {
  return { ...state, pending, word: withChar(state.word, char, state.words) };
}

/** Opens or closes a quote. A quote character starts a word but is not part of its text. */
function turn(state: WordState, quote: Quote): WordState {
  const { word } = state;
  return { ...state, quote, pending: '', word: { ...word, begun: word.begun === 'no' ? 'yes' : word.begun } };
}

function single(state: WordState, char: string): WordState {
  return char === "'" ? turn(state, 'bare') : append(state, char);
}

function double(state: WordState, char: string): WordState {
  if (state.pending === '${') return char === '}' ? append(state, char) : append(state, char, '${');
  if (char === '"') return turn(state, 'bare');
  if (char === '\\') return { ...state, pending: '\\' };
  if (char === '{' && state.pending === '$') return append(state, char, '${');
  return append(state, char, char === '$' ? '$' : '');
}

function bare(state: WordState, char: string): WordState {
  if (char === '#') return { ...endWord(state), quote: 'comment', pending: '' };
  if (isSeparator(char)) return { ...endWord(state), pending: '' };
  if (char === '"') return turn(state, 'double');
  if (char === "'") return turn(state, 'single');
  if (char === '\\') return { ...state, pending: '\\' };
  return append(state, char, char === '$' ? '$' : '');
}

const namedEscapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** Reads the character after a backslash. The value of `\xNN` does not matter here. */
function escaped(state: WordState, char: string): WordState {
  if (state.pending === '\\x') return append({ ...state, pending: '' }, '?', '\\x0');
  if (state.pending === '\\x0') return { ...state, pending: '' };
  if (char === 'x') return { ...state, pending: '\\x' };
  const plain = '\\"\'# '.includes(char) || (state.quote === 'double' && char === '$');
  const named = namedEscapes[char];
  if (plain || named !== undefined) return append(state, named ?? char);
  return append(append(state, '\\'), char);
}

/** Matches text that ends in `%` or a log-format alias such as `%ci`. A value after it would become part of the alias. */
export const openPercent = /(?:^|[^%])(?:%%)*%(?:[-+]*[a-zA-Z]*|\{[^}]*\}?[a-zA-Z]*)$/;

/** Counts the ways in which a value after this text could be misread, e.g. as a log-format alias or a file name. */
function dangersOf(tail: string): number {
  return [openPercent, fileArgument, namedByValue].filter((danger) => danger.test(tail)).length;
}

/** Merges the states of two branches; undefined if a following value would need different escaping. */
export function mergeStates(a: WordState, b: WordState): WordState | undefined {
  if (a === b) return a;
  if (a.quote !== b.quote || a.pending !== b.pending) return undefined;
  const word = mergeWords(a.word, b.word);
  if (word === undefined) return undefined;
  const words = mergeLists(a.words, b.words);
  return { quote: a.quote, pending: a.pending, words, word };
}

function mergeWords(a: OpenWord, b: OpenWord): OpenWord | undefined {
  // With different open parentheses or inner quotes, a value would need different escaping in each branch.
  if (JSON.stringify(a.nesting) !== JSON.stringify(b.nesting)) return undefined;
  const isSame = a.text === b.text && a.exact === b.exact && a.begun === b.begun;
  return {
    begun: a.begun === b.begun ? a.begun : 'maybe',
    text: isSame ? a.text : '',
    exact: isSame && a.exact,
    literal: a.literal && b.literal,
    valued: a.valued || b.valued,
    mixed: a.mixed || b.mixed,
    file: a.file || b.file || (!isSame && (namesFile(a.text) || namesFile(b.text))),
    tail: dangersOf(a.tail) >= dangersOf(b.tail) ? a.tail : b.tail,
    nesting: a.nesting,
  };
}

function isSameWord(a: Word | undefined, b: Word | undefined): boolean {
  return a?.text === b?.text && a?.exact === b?.exact && a?.many === b?.many && a?.file === b?.file;
}

function mergeLists(a: readonly Word[], b: readonly Word[]): readonly Word[] {
  let common = 0;
  while (common < a.length && common < b.length && isSameWord(a[common], b[common])) common++;
  if (common === a.length && common === b.length) return a;
  const rest =
    a.length === b.length
      ? a.slice(common).map((word, i) => mergeWord(word, b[common + i]!))
      : [mergeWord(a.at(-1) ?? MANY_WORDS, b.at(-1) ?? MANY_WORDS, true)];
  const merged = [...a.slice(0, common), ...rest];
  // Collapse consecutive "any number of words" entries, so that the states of a loop converge.
  const isRepeated = (word: Word, before: Word | undefined): boolean =>
    word.many === true && before?.many === true && (word.file !== true || before.file === true);
  return merged.filter((word, i) => !isRepeated(word, merged[i - 1]));
}

function mergeWord(a: Word, b: Word, many = a.many === true || b.many === true): Word {
  if (!many && isSameWord(a, b)) return a;
  const file = a.file === true || b.file === true || namesFile(a.text) || namesFile(b.text);
  return { text: '', exact: false, ...(many && { many: true as const }), ...(file && { file }) };
}

export function isSameState(a: WordState, b: WordState): boolean {
  return a === b || JSON.stringify(a) === JSON.stringify(b);
}
