import type { Test, Text, Variable } from '@haptic/routing';
import { requestVariable } from '../annotations/readers/variables.ts';
import { Untranslatable } from './needs.ts';

type Part = string | Variable;

/** Variables that control the behaviour of ingress-nginx itself. */
const STEERING = /^(proxy_\w+|pass_\w+|service_\w+|limit_rate)$/;

/** Limit for the total length of all expanded values. Variables that each contain the previous one twice grow exponentially. */
const LONGEST = 65_536;

export const negated = ({ not, ...test }: Test): Test => (not ? test : { ...test, not: true });

export const hasGroup = (text: Text): boolean =>
  typeof text !== 'string' && text.some((part) => typeof part !== 'string' && part.from === 'group');

/** A variable that is `set` to one constant by default and to another inside an `if`: nginx's idiom for storing a condition. */
interface Flag {
  readonly test: Test;
  readonly holds: string;
  readonly otherwise: string;
}

/** The variables of nginx and those that a snippet sets. */
export class Variables {
  readonly #values: Map<string, Text>;
  readonly #flags = new Map<string, Flag>();
  readonly #used = new Set<string>();
  #size = 0;

  constructor(constants: Readonly<Record<string, string>>) {
    this.#values = new Map(Object.entries(constants));
  }

  /** @throws Untranslatable */
  text(written: string): Text {
    const pieces = written.split(/\$(\d|is_args\$args\b|\w+|\{\w+\})/);
    const parts: Part[] = [];
    for (const [index, piece] of pieces.entries()) {
      const value = index % 2 === 0 ? piece : this.#value(piece.replaceAll(/[{}]/g, ''));
      this.#size += JSON.stringify(value).length;
      if (this.#size > LONGEST) throw new Untranslatable('needs shorter values');
      if (value !== '') parts.push(...[value].flat());
    }
    return parts.every((part) => typeof part === 'string') ? parts.join('') : parts;
  }

  /** @throws Untranslatable */
  set(variable: string, written: string, when: readonly Test[]): void {
    const name = variable.slice(1);
    if (requestVariable(name) !== undefined || STEERING.test(name))
      throw new Untranslatable(
        `needs a rewrite or another path of the Ingress: ${variable} steers nginx itself`,
      );
    // In nginx, headers see a variable's final value regardless of their position, so a `set` after a use is untranslatable.
    const wasUsed = this.#used.has(name) || this.#flags.has(name);
    const [value, otherwise] = [this.text(written), this.#values.get(name) ?? ''];
    const isFlag = when.length === 1 && typeof value === 'string' && typeof otherwise === 'string';
    this.#values.delete(name);
    this.#flags.delete(name);
    if (wasUsed || hasGroup(value) || (when.length > 0 && !isFlag))
      throw new Untranslatable('needs haproxy-haptic.org/rules, where one rule may have several conditions');
    if (isFlag) this.#flags.set(name, { test: when[0]!, holds: value, otherwise });
    else this.#values.set(name, value);
  }

  /** The condition of an `if`. @throws Untranslatable */
  test(args: readonly string[]): Test {
    const [subject = '', operator, operand = '', ...more] = withoutParentheses(args);
    if (!/^\$\w+$/.test(subject) || more.length > 0 || !/^(!?(=|~\*?))?$/.test(operator ?? ''))
      throw new Untranslatable('needs a condition on a part of the request');
    const test = this.#comparison(subject, operator?.replace('!', ''), operand);
    return operator?.startsWith('!') ? negated(test) : test;
  }

  #comparison(subject: string, operator: string | undefined, operand: string): Test {
    if (operator?.startsWith('~'))
      return { text: this.text(subject), regex: (operator === '~*' ? '(?i)' : '') + operand };
    const equals = this.text(operand);
    if (typeof equals !== 'string') throw new Untranslatable('needs a comparison with a constant');
    const flag = this.#flags.get(subject.slice(1));
    const fits = (value: string): boolean =>
      operator === undefined ? !/^0?$/.test(value) : value === equals;
    if (flag !== undefined && fits(flag.holds) !== fits(flag.otherwise))
      return fits(flag.holds) ? flag.test : negated(flag.test);
    const text = this.text(subject);
    return operator === undefined ? { text, regex: '^0?$', not: true } : { text, equals };
  }

  #value(name: string): Text {
    this.#used.add(name);
    const variable = requestVariable(name);
    const value = variable === undefined ? this.#values.get(name) : [variable];
    if (value === undefined)
      throw new Untranslatable(`needs the variable $${name}, which HAPTIC does not have`);
    return value;
  }
}

function withoutParentheses(args: readonly string[]): string[] {
  const words = [...args];
  if (!words[0]?.startsWith('(') || !words.at(-1)?.endsWith(')')) return [];
  const first = words.shift()!.slice(1);
  if (first !== '') words.unshift(first);
  const last = words.pop()!.slice(0, -1);
  return last === '' ? words : [...words, last];
}
