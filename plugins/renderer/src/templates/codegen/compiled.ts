import type { CallExpression, Expression, MethodCall } from '../expression/ast.ts';
import type { EscapeFilter } from '../text/text-mode.ts';
import type { Scope, StaticType } from './scope.ts';
import type { UnitContext } from './unit-context.ts';

/** The JavaScript code of an expression, in parentheses where necessary. */
export interface Compiled {
  readonly code: string;
  readonly type: StaticType;
}

export function value(code: string): Compiled {
  return { code, type: 'value' };
}

/** The number of arguments that a function accepts. */
export interface Arity {
  readonly min: number;
  readonly max: number;
  readonly signature: string;
  /** Whether an arrow function is accepted as an argument. */
  readonly functions?: boolean;
}

/** The interface through which the compilers of calls and operators compile their operands. */
export interface OperandCompiler {
  readonly context: UnitContext;
  value(expression: Expression, scope: Scope): string;
  args(call: CallExpression | MethodCall, scope: Scope, expected: Arity): string[];
}

export const escapeFilterDocs: Readonly<Record<EscapeFilter, string>> = {
  arg: 'An argument of a fetch or converter, inside its parentheses. After `regex`, a regular expression that matches this text.',
  word: 'One word of letters, digits and `. : / _ -`; anything else is refused. Needed for names of directives.',
  fmt: 'Text of a log-format in a place that the compiler does not know as one.',
  expr: 'Trusted text of a log-format or expression: `%` stays.',
  q: 'Always quoted.',
  raw: 'Trusted text, written as it is.',
};
export const escapeFilters: ReadonlySet<string> = new Set(Object.keys(escapeFilterDocs));
