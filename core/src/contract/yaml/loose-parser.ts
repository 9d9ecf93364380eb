import { Lexer, Parser, CST, type LineCounter } from 'yaml';

/** The private members of the lexer by which it demands indentation. */
interface Indenting {
  indentNext: number;
  readonly flowLevel: number;
  parseFlowCollection(): Generator<string, unknown>;
  parseQuotedScalar(): Generator<string, unknown>;
}

/**
 * Parses as kubectl does, for which indentation means nothing inside brackets and quotes. The YAML standard demands it there.
 * kubectl also reads `[-]`, and `\'` in double quotes.
 */
export function* parseLoosely(text: string, counter: LineCounter): Generator<CST.Token> {
  const lexer = new Lexer();
  const inner = lexer as unknown as Indenting;
  for (const name of ['parseFlowCollection', 'parseQuotedScalar'] as const) {
    const strict = inner[name].bind(inner);
    inner[name] = function* () {
      const { indentNext } = inner;
      inner.indentNext = 0;
      const next = yield* strict();
      inner.indentNext = indentNext;
      return next;
    };
  }
  const parser = new Parser(counter.addNewLine);
  counter.addNewLine(0);
  let before = '';
  let isDash = false;
  for (const lexeme of lexer.lex(text)) {
    // The lexer takes a dash before a comma for an item of a list, with an empty scalar behind it.
    if (isDash && (lexeme === CST.SCALAR || lexeme === '')) continue;
    const isPlain = before === CST.SCALAR;
    isDash = lexeme === '-' && !isPlain && inner.flowLevel > 0;
    const parts = isDash ? [CST.SCALAR, lexeme] : isPlain ? [lexeme] : withPlainApostrophes(lexeme);
    for (const part of parts) yield* parser.next(part);
    before = lexeme;
  }
  yield* parser.end();
}

/** Spaces behind the text make up for the removed backslashes, so that positions stay right. */
function withPlainApostrophes(lexeme: string): readonly string[] {
  if (!lexeme.startsWith('"')) return [lexeme];
  const plain = lexeme.replaceAll(/\\./gs, (escape) => (escape === "\\'" ? "'" : escape));
  return plain === lexeme ? [lexeme] : [plain, ' '.repeat(lexeme.length - plain.length)];
}
