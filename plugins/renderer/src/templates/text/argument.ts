import { directives, entryOf, families, fileKeywords, type Argument, type Directive } from './directives.ts';

/** What is known at compile time about a word of a HAProxy line. `many` stands for any number of unknown words. */
export interface Word {
  /** The part of the word's beginning that is known at compile time, unescaped. */
  readonly text: string;
  /** True if `text` is the whole word. */
  readonly exact: boolean;
  readonly many?: true;
  /** Whether the next word may be the name of a file. */
  readonly file?: boolean;
}

/** The meaning of the next word for HAProxy. */
export interface ArgumentRole {
  /** How HAProxy parses the word, e.g. as a log-format or a file name. `first` is the line's first word, the directive's name. */
  readonly kind: Argument | 'first';
  /** True if an interpolated value that begins with `-` would be read as an ACL flag. */
  readonly dash: boolean;
  /**
   * Values that HAProxy would read as part of a condition: `}` in an anonymous ACL, elsewhere also `or`, `!x` and similar words.
   */
  readonly operator: 'none' | 'brace' | 'any';
  /** True if an interpolated value here could be a keyword that makes the next word a file name. */
  readonly keyword: boolean;
}

const safe = { dash: false, operator: 'none', keyword: false } as const;
/** The role assumed when the preceding words are unknown at compile time. It refuses all risky values. */
const unsure: ArgumentRole = { kind: 'unknown', dash: true, operator: 'any', keyword: true };

function isMany(word: Word | undefined): boolean {
  return word?.many === true;
}

/** The text of the word if it is completely known. */
function exact(word: Word | undefined): string | undefined {
  return word?.exact === true ? word.text : undefined;
}

/** The name of an action without arguments: `set-var-fmt` for `set-var-fmt(txn.x)`. Undefined if a value determines it. */
function actionOf(word: Word | undefined): string | undefined {
  if (word === undefined || word.many) return undefined;
  const paren = word.text.indexOf('(');
  if (paren !== -1) return word.text.slice(0, paren);
  return exact(word);
}

/** Looks up the kinds of arguments of a line's directive. `from` is the index of its first argument: 2 for `http-request deny …`. */
function directiveOf(words: readonly Word[]): { directive: Directive; from: number } | undefined {
  const name = exact(words[0]);
  if (name === undefined) return undefined;
  const family = entryOf(families, name);
  const plain: Directive = { positional: [], keywords: {} };
  if (family === undefined) return { directive: entryOf(directives, name) ?? plain, from: 1 };
  const { before, actions } = family;
  if (words.slice(1, before + 1).some(isMany)) return undefined;
  // The next word is still part of the directive's name, like `deny` in `http-request deny`, so it is not a log-format.
  if (words.length <= before) return { directive: plain, from: words.length };
  const action = actionOf(words[before]);
  return action === undefined
    ? undefined
    : { directive: entryOf(actions, action) ?? plain, from: before + 1 };
}

/** The role of the word after `words`, all on one line, outside comments. */
export function roleOf(words: readonly Word[]): ArgumentRole {
  if (words.length === 0) return { kind: 'first', ...safe };
  const last = exact(words.at(-1));
  const found = directiveOf(words);
  const isUnsure = found === undefined || words.some(isMany);
  if (
    words[0]!.file ||
    words.at(-1)!.file ||
    last === '-f' ||
    (isUnsure && last !== undefined && fileKeywords.has(last))
  ) {
    return { ...unsure, kind: 'file' };
  }
  if (exact(words[0]) === 'acl')
    return words.length < 3 ? { kind: 'plain', ...safe } : pattern(words, 3, false);
  if (found === undefined) return inCondition(words, 1) ?? unsure;
  const { directive, from } = found;
  const rest = words.slice(from);
  const at = rest.length;
  if (rest.slice(0, directive.positional.length).some(isMany)) return unsure;
  const kind = directive.positional[at];
  if (kind !== undefined) return { kind, ...safe };
  const condition = inCondition(words, from + directive.positional.length);
  if (condition !== undefined) return condition;
  // Only rules can end with a condition. In other lines `if` is an ordinary word.
  const family = entryOf(families, exact(words[0]) ?? '');
  const isRule = family !== undefined && family.rule !== false;
  return { ...safe, operator: isRule ? 'any' : 'none', ...byKeyword(directive, rest) };
}

/** The role of a word after the positional arguments, where each keyword is followed by its own arguments. */
function byKeyword(
  directive: Directive,
  rest: readonly Word[],
): Pick<ArgumentRole, 'kind'> & Partial<ArgumentRole> {
  const hasKeywords = Object.keys(directive.keywords).length > 0;
  let at = directive.positional.length;
  while (at < rest.length) {
    const keyword = exact(rest[at]);
    // An interpolated value could be any keyword, so the role of the next word is unknown.
    if (keyword === undefined && hasKeywords) return unsure;
    if (isMany(rest[at])) return { ...unsure, kind: 'plain' };
    const args = entryOf(directive.keywords, keyword ?? '') ?? [];
    const index = rest.length - at - 1;
    if (index < args.length) return { ...safe, kind: args[index]! };
    at += 1 + args.length;
  }
  return { kind: 'plain', keyword: hasKeywords };
}

/** How HAProxy reads the next word inside an `if` or `unless` condition, where no word is a log-format. Undefined before a condition. */
function inCondition(words: readonly Word[], from: number): ArgumentRole | undefined {
  const start = words.findIndex((word, i) => i >= from && (exact(word) === 'if' || exact(word) === 'unless'));
  if (start === -1) return undefined;
  let open = -1;
  for (let i = start + 1; i < words.length; i++) {
    const text = exact(words[i]);
    if (text === '{' || text === '!{') open = i;
    else if (text === '}') open = -1;
    else if (isMany(words[i])) return { ...unsure, kind: 'plain' };
  }
  if (open === -1) return { ...unsure, kind: 'plain', keyword: false };
  return pattern(words, open + 2, true);
}

const flagsWithArgument = new Set(['-m', '-u', '-f']);

/** How HAProxy reads the next word of an ACL: as a pattern, or possibly as a flag. `from` is the index after the sample fetch. */
function pattern(words: readonly Word[], from: number, anonymous: boolean): ArgumentRole {
  const flags = words.slice(from);
  let first = true;
  for (let i = 0; i < flags.length; i++) {
    const text = exact(flags[i]);
    if (text === '--') first = false;
    else if (text !== undefined && flagsWithArgument.has(text)) i++;
    else if (text === undefined ? !isMany(flags[i]) : !text.startsWith('-')) first = false;
  }
  return { ...safe, kind: 'plain', dash: first, operator: anonymous ? 'brace' : 'none' };
}
