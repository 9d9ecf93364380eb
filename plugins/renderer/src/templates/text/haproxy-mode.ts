import { roleOf, type ArgumentRole } from './argument.ts';
import { fileArgument, namedByValue, fileKeywords, sectionKeywords } from './directives.ts';
import {
  append,
  type EscapeFilter,
  type PrintedValue,
  type TextMode,
  type TextReport,
  type TextShape,
} from './text-mode.ts';
import {
  afterText,
  afterValue,
  isSameState,
  isValued,
  LINE_START,
  mergeStates,
  openPercent,
  readText,
  SOMEWHERE,
  type WordState,
} from './word-state.ts';
import { guards, operators } from '../runtime/guard.ts';

/** The escaping mode for haproxy.cfg. An interpolated value never spans more than one word. */
export const haproxyMode: TextMode = {
  name: 'haproxy',
  start: (shape) => (shape === 'lines' ? LINE_START : SOMEWHERE),
  read(state, text, report) {
    let code = '';
    let written = 0;
    const next = readText(state as WordState, text, {
      mistake: ({ at, message }) => report.problem(message, at),
      wordEnds(ended, at) {
        if (guardsAtEnd(ended) !== 0) {
          // Flush the literal text first, because the runtime check reads the word from the output.
          code += append(text.slice(written, at));
          written = at;
        }
        code += endOfWord(ended);
      },
    });
    return { code: code + append(text.slice(written)), state: next };
  },
  print: (state, value, report) => print(state as WordState, value, report),
  insert(state, report) {
    const before = state as WordState;
    const wrong = insertRefusal(before);
    if (wrong !== undefined) report.problem(wrong);
    return { code: 'w = lastWord(w, x);', state: afterText(before) };
  },
  merge: (a, b) => mergeStates(a as WordState, b as WordState),
  isSame: (a, b) => isSameState(a as WordState, b as WordState),
  end(state, shape, report) {
    const wrong = endRefusal(state as WordState, shape);
    if (wrong !== undefined) report.problem(wrong);
    return isValued(state as WordState) ? endOfWord(state as WordState) : '';
  },
};

/** Generates the check that a fully interpolated word is not empty, since HAProxy would skip it and shift the arguments. */
function endOfWord(state: WordState): string {
  const guards = guardsAtEnd(state);
  const check = guards === 0 ? '' : `guardWord(o, ${guards}, rt, s);`;
  return check + (state.word.literal ? 'w = -1;' : 'w = endWord(w, s);');
}

/** Why a template's output may not end in this state, e.g. inside open quotes. */
function endRefusal({ quote, pending, word }: WordState, shape: TextShape): string | undefined {
  if (quote === 'double' || quote === 'single') return `the text ends inside ${quote} quotes`;
  if (shape === 'lines') return undefined;
  if (quote === 'comment')
    return 'the text ends inside a comment, and so would the line that it is printed in';
  if (pending !== '') return `the text ends with "${pending.replace('x0', 'x')}"`;
  if (word.nesting.parens > 0 || word.nesting.expression) return 'the text ends inside parentheses';
  return openPercent.test(word.tail)
    ? 'the text ends with "%", which what follows it would continue'
    : undefined;
}

function insertRefusal(state: WordState): string | undefined {
  const { quote, pending, word, words } = state;
  const what = 'the text of a macro, a set block or an include';
  if (quote === 'comment') return `${what} cannot be printed in a comment`;
  if (quote !== 'bare') return `${what} cannot be printed inside quotes`;
  if (pending !== '') return `${what} cannot stand right after "${pending}"`;
  if (word.nesting.parens > 0 || word.nesting.expression)
    return `${what} cannot be printed inside parentheses`;
  const { kind } = roleOf(words);
  if (kind !== 'plain' && openPercent.test(word.tail)) return `${what} would continue the "%" before it`;
  if (kind === 'file') return `${what} cannot name a file; only path(kind, name) does`;
  if (kind === 'first') return `${what} stands alone on its line, or behind the first word`;
  return undefined;
}

function print(state: WordState, value: PrintedValue, report: TextReport) {
  if (value.filters.has('raw')) return printRaw(state, value, report);
  if (state.quote === 'comment') return { code: `o += clean(${value.code}, ${value.site});`, state };
  const role = roleOf(state.words);
  const wrong = refusal(state, role, value);
  if (wrong !== undefined) report.problem(wrong);
  const { site, filters } = value;
  const steps = checks(state, role, filters);
  const guards = guardsOf(state, role, value.isPath);
  const cleaned = guards === 0 ? `clean(x, ${site})` : `guard(clean(x, ${site}), ${guards}, ${site})`;
  const content = steps.reduce(
    (code, { name, hasSite }) => `${name}(${code}${hasSite ? `, ${site}` : ''})`,
    cleaned,
  );
  const grow = ` s = ${site};${state.word.literal ? '' : ' w = grow(w, x);'}`;
  const full = `x = ${content}; o += ${quoting(state, filters)}(x);`;
  const harmless = state.quote === 'bare' ? 'isHarmless' : 'isHarmlessInQuotes';
  // Most values need no escaping, so generate a fast path for them unless a check or filter must see every value.
  const isShort = guards === 0 && !filters.has('q') && steps.every(({ name }) => ignoresHarmless.has(name));
  const write = isShort ? `if (${harmless}(x)) o += x; else { ${full} }` : full;
  return { code: `x = ${value.code}; ${write}${grow}`, state: afterValue(state) };
}

/** An address that is the name of a file. */
const socketPath = /(?:^|,)(?:\/|(?:unix|uxst|uxdg|uxseq)@)/;

/** Escaping functions that leave letters, digits, `. : / _ -` and quoted blanks unchanged, so that the fast path may skip them. */
const ignoresHarmless: ReadonlySet<string> = new Set(['percent', 'noPercent']);

function printRaw(state: WordState, value: PrintedValue, report: TextReport) {
  if (value.filters.size > 1) report.problem('"raw" stands alone: nothing else is done to the text');
  if (state.quote !== 'bare' || state.pending !== '') {
    report.problem('trusted text (| raw) is printed outside quotes, comments and escapes only');
  }
  const code = `x = raw(${value.code}, ${value.alone}, ${value.site}); o += x; w = lastWord(w, x);`;
  return { code, state: value.alone ? LINE_START : afterText(state) };
}

function quoting({ quote }: WordState, filters: ReadonlySet<EscapeFilter>): string {
  if (quote === 'bare') return filters.has('q') ? 'quoted' : 'bare';
  return quote === 'double' ? 'double' : 'single';
}

/** The checks and conversions to apply to an interpolated value before it is escaped, in order. */
function checks({ word }: WordState, role: ArgumentRole, filters: ReadonlySet<EscapeFilter>) {
  const steps: { name: string; hasSite: boolean }[] = [];
  const step = (name: string, hasSite = false) => steps.push({ name, hasSite });
  if (filters.has('word')) step('word', true);
  if (filters.has('arg')) step(word.nesting.quote === '"' ? 'argumentBody' : 'argument');
  // In parentheses and `%[ … ]`, "%" is an ordinary character.
  const inExpression = word.nesting.expression || (word.nesting.parens > 0 && role.kind !== 'format');
  if (filters.has('fmt')) step('percent');
  else if (!filters.has('expr') && !filters.has('word') && !inExpression) {
    if (role.kind === 'format') step('percent');
    else if (role.kind === 'unknown') step('noPercent', true);
  }
  return steps;
}

/** Why a value is not allowed here, or needs a filter. */
function refusal(
  state: WordState,
  role: ArgumentRole,
  { filters, isPath }: PrintedValue,
): string | undefined {
  const { quote, pending, word } = state;
  if (pending === '${') return 'a value cannot stand inside "${…}"';
  if (pending !== '') return `a value cannot stand right after "${pending.replace('x0', 'x')}"`;
  if (filters.has('q') && quote !== 'bare') return '"q" quotes the value itself: it stands outside quotes';
  if (filters.has('fmt') && filters.has('expr')) return '"fmt" and "expr" contradict each other';
  const isFile =
    role.kind === 'file' ||
    (word.nesting.parens > 0 &&
      (fileArgument.test(word.tail) || (!word.exact && namedByValue.test(word.tail)))) ||
    (role.kind === 'address' && socketPath.test(word.text));
  if (isFile && !isPath) return 'HAProxy opens this file: only path(kind, name) names one';
  if (role.kind === 'first' && !filters.has('word')) {
    return 'a value as first word of a line is a directive: say `| word` when it is one word of letters, digits and . : / _ -';
  }
  if (isPath) return undefined;
  return expressionRefusal(state, role, filters);
}

function expressionRefusal({ word }: WordState, role: ArgumentRole, filters: ReadonlySet<EscapeFilter>) {
  const { parens, quote, expression } = word.nesting;
  const mayBeFormat = role.kind === 'format' || role.kind === 'unknown';
  const inExpression = expression || (parens > 0 && role.kind !== 'format');
  if (inExpression) {
    if (!filters.has('arg') && !filters.has('word') && !filters.has('expr')) {
      return 'a value inside an expression: say `| arg` (any text), `| word`, or `| regex | arg` (a regular expression for just this text)';
    }
    if (filters.has('arg') && quote === "'") return 'a value for `| arg` stands in double quotes, or in none';
    if (!filters.has('arg') && filters.has('expr') && quote !== '')
      return '"expr" stands outside inner quotes';
    return undefined;
  }
  if (filters.has('arg')) return '"arg" is for arguments of expressions, inside their parentheses';
  if (mayBeFormat && openPercent.test(word.tail))
    return 'a value would continue the "%" before it: write "%%", or a space between';
  return undefined;
}

/** The injection checks (`guards` flags) for an interpolated word, by its role in the HAProxy directive. */
function guardsOfRole({ kind, dash, operator, keyword }: ArgumentRole): number {
  return (
    (kind === 'first' ? guards.section : 0) +
    (dash ? guards.flag : 0) +
    (operator === 'any' ? guards.operator : operator === 'brace' ? guards.brace : 0) +
    (keyword ? guards.keyword : 0)
  );
}

/** The injection checks (`guards` flags) for one interpolated value. After literal text in the same word, only addresses are checked. */
function guardsOf({ word }: WordState, role: ArgumentRole, isPath: boolean): number {
  const address = role.kind === 'address' && !isPath ? guards.address : 0;
  return address + (word.literal ? 0 : guardsOfRole(role));
}

/** The injection checks for a word built from several parts, which may be harmless alone but form a keyword together. */
function guardsAtEnd({ word, words }: WordState): number {
  if (!word.mixed) return 0;
  const all = guardsOfRole(roleOf(words));
  const { text } = word;
  if (all === 0 || text === '') return all;
  // Whether the word's literal beginning could be completed to one of these keywords.
  const begins = (list: Iterable<string>): boolean => [...list].some((item) => item.startsWith(text));
  const negated = text.startsWith('!') && (all & guards.operator) !== 0;
  const possible =
    (begins(sectionKeywords) || text.startsWith('.') ? guards.section : 0) +
    (text.startsWith('-') ? guards.flag : 0) +
    (begins(operators) && !negated ? guards.operator : 0) +
    (text.startsWith('}') ? guards.brace : 0) +
    (begins(fileKeywords) ? guards.keyword : 0);
  return (all & possible) + (negated ? guards.negated : 0);
}
