/** One statement of nginx's configuration. */
export interface Directive {
  readonly name: string;
  readonly args: readonly string[];
  readonly line: number;
  /** As written, without its block. */
  readonly text: string;
  readonly block?: readonly Directive[];
  /** The content of a block of Lua. */
  readonly code?: string;
}

export const flattened = (directives: readonly Directive[]): Directive[] =>
  directives.flatMap((one) => [one, ...flattened(one.block ?? [])]);

export class SnippetSyntaxError extends Error {
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.line = line;
  }
}

const LONGEST = 16_384;
const DEEPEST = 4;

const BLANK = /(?:[ \t\r\n]|#[^\n]*)*/y;
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/sy;
// As in nginx, "#" and "}" inside a word belong to it.
const BARE = /(?!["'}])(?:\\.|\$\{|[^ \t\r\n;{\\])+/sy;
const LUA = /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|--[^\n]*|./sy;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** @throws SnippetSyntaxError */
export function parseSnippet(text: string, longest = LONGEST): readonly Directive[] {
  if (text.length > longest) throw new SnippetSyntaxError(`it is longer than ${longest} characters`, 1);
  return new Parser(text).block(0);
}

class Parser {
  readonly #text: string;
  #at = 0;
  #line = 1;

  constructor(text: string) {
    this.#text = text;
  }

  block(depth: number): Directive[] {
    if (depth > DEEPEST) this.#fail(`blocks are nested more than ${DEEPEST} deep`);
    const directives: Directive[] = [];
    for (this.#take(BLANK); this.#at < this.#text.length; this.#take(BLANK)) {
      if (this.#take(/\}/y)) return depth > 0 ? directives : this.#fail('"}" closes no block');
      directives.push(this.#directive(depth));
    }
    return depth === 0 ? directives : this.#fail('expected "}"');
  }

  #directive(depth: number): Directive {
    const line = this.#line;
    const words: string[] = [];
    for (let word; (word = this.#take(QUOTED) ?? this.#take(BARE)); this.#take(BLANK)) words.push(word);
    const [name = this.#fail('expected a directive'), ...args] = words.map(unquote);
    const directive = { name, args, line, text: words.join(' ').replace(/ \)$/, ')') };
    if (this.#take(/;/y)) return directive;
    if (!this.#take(/\{/y)) this.#fail('expected ";" or a closing quote', line);
    if (!name.endsWith('_by_lua_block')) return { ...directive, block: this.block(depth + 1) };
    const start = this.#at;
    for (let open = 1; open > 0;) {
      const token = this.#take(LUA) ?? this.#fail('expected "}"');
      open += Number(token === '{') - Number(token === '}');
    }
    return { ...directive, code: this.#text.slice(start, this.#at - 1) };
  }

  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0];
    if (found === undefined) return undefined;
    this.#at += found.length;
    this.#line += found.split('\n').length - 1;
    return found;
  }

  #fail(message: string, line = this.#line): never {
    throw new SnippetSyntaxError(message, line);
  }
}

function unquote(word: string): string {
  const inner = /^["']/.test(word) ? word.slice(1, -1) : word;
  return inner.replaceAll(/\\(["'\\nrt])/g, (_, character: string) => ESCAPES[character] ?? character);
}
