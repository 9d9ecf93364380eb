import { parseExpressionAt, type Expression as AcornExpression, type Options } from 'acorn';
import { syntaxHint } from '../syntax-hints.ts';
import { SyntaxProblem } from '../problems.ts';
import type { Expression } from './ast.ts';
import { checkExpression } from './check.ts';

const options: Options = { ecmaVersion: 2024, sourceType: 'module', preserveParens: true };

/** Removes the place from acorn's message, because it is reported separately. */
function messageOf(error: unknown, text: string): string {
  const message = (error as Error).message.replace(/ \(\d+:\d+\)$/, '');
  return `not an expression: ${syntaxHint(text) ?? message.charAt(0).toLowerCase() + message.slice(1)}`;
}

/** Converts offsets in an expression to offsets in its template. */
function moveBy(node: object, by: number): void {
  if ('start' in node && 'end' in node) {
    const span = node as { start: number; end: number };
    span.start += by;
    span.end += by;
  }
  for (const child of Object.values(node) as unknown[]) {
    if (typeof child === 'object' && child !== null && !(child instanceof RegExp)) moveBy(child, by);
  }
}

function parseWithAcorn(text: string, start: number, end: number): AcornExpression {
  const onComment = (_block: boolean, _text: string, at: number): void => {
    throw new SyntaxProblem(start + at, 'a comment stands in {# … #}, not in a tag');
  };
  try {
    // Passes only the text of the expression, because acorn reads its whole input and a template has thousands of expressions.
    const node = parseExpressionAt(text.slice(start, end), 0, { ...options, onComment });
    moveBy(node, start);
    return node;
  } catch (error) {
    if (error instanceof SyntaxProblem) throw error;
    if (error instanceof RangeError) throw new SyntaxProblem(start, 'nested too deeply: not enough stack');
    const at = start + ((error as { pos?: number }).pos ?? 0);
    throw new SyntaxProblem(Math.min(at, end), messageOf(error, text.slice(start, end)));
  }
}

/** Operators of other template languages, with their replacement here. */
const otherWords: ReadonlyMap<string, string> = new Map([
  ['and', 'write "&&" for "and"'],
  ['or', 'write "||" or "??" for "or"'],
  ['is', 'write "===", or "=== undefined" for what is not defined'],
  ['if', 'write "test ? a : b"'],
]);

/** Reports text other than white space between `from` and `end`. */
function expectEnd(text: string, start: number, from: number, end: number): void {
  const rest = text.slice(from, end);
  if (rest.trim() === '') return;
  const word = /^\s*(\w+)/.exec(rest)?.[1] ?? '';
  const before = /(\w+)\s*$/.exec(text.slice(0, from))?.[1];
  const hint =
    before === 'not' ? 'write "!" for "not"' : (otherWords.get(word) ?? syntaxHint(text.slice(start, end)));
  const message = `expected the end of the expression${hint === undefined ? '' : `: ${hint}`}`;
  throw new SyntaxProblem(from + rest.search(/\S/), message);
}

/**
 * The expressions between `start` and `end`, separated by commas.
 * @throws SyntaxProblem with the place of the first mistake.
 */
export function parseExpressions(text: string, start: number, end: number): readonly Expression[] {
  if (text.slice(start, end).trim() === '') throw new SyntaxProblem(start, 'expected an expression');
  const node = parseWithAcorn(text, start, end);
  expectEnd(text, start, node.end, end);
  const parts = node.type === 'SequenceExpression' ? node.expressions : [node];
  return parts.map((part) => checkExpression(part));
}

/** The one expression between `start` and `end`. @throws SyntaxProblem */
export function parseExpression(text: string, start: number, end: number): Expression {
  const [first, second] = parseExpressions(text, start, end);
  if (second !== undefined) throw new SyntaxProblem(second.start, 'expected one expression, without a comma');
  return first!;
}

/** Parses the expression from `start` to the next comma and returns its end. @throws SyntaxProblem */
export function parseExpressionPrefix(
  text: string,
  start: number,
  end: number,
): { readonly expression: Expression; readonly end: number } {
  if (text.slice(start, end).trim() === '') throw new SyntaxProblem(start, 'expected an expression');
  const node = parseWithAcorn(text, start, end);
  const first = node.type === 'SequenceExpression' ? node.expressions[0]! : node;
  return { expression: checkExpression(first), end: first.end };
}
