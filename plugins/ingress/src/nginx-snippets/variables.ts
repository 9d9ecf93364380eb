import type { Rule, Test, Text, Variable } from '@haptic/routing';
import { requestVariable } from '../annotations/readers/variables.ts';
import { casesOf, type Maps } from './maps.ts';
import { Untranslatable } from './needs.ts';

type Part = string | Variable;

/** Limit for the total length of all expanded values. Variables that each contain the previous one twice grow exponentially. */
const LONGEST = 65_536;

/** Variables of nginx that follow from others: the usual value, and another one under a condition. */
const DERIVED = new Map<string, readonly [usual: string, condition?: string, value?: string]>([
  ['document_uri', ['$uri']],
  ['content_type', ['$http_content_type']],
  ['content_length', ['$http_content_length']],
  ['proxy_protocol_addr', ['$remote_addr']],
  ['the_real_ip', ['$remote_addr']],
  ['upstream_cache_status', ['']],
  ['literal_dollar', ['$']],
  ['pass_server_port', ['$server_port']],
  ['full_x_forwarded_for', ['$proxy_add_x_forwarded_for']],
  ['https', ['', '($scheme = https)', 'on']],
  ['is_args', ['', '($args ~ .)', '?']],
  [
    'proxy_add_x_forwarded_for',
    ['$remote_addr', '($http_x_forwarded_for ~ .)', '$http_x_forwarded_for, $remote_addr'],
  ],
]);

/** Variables that only serve logs and measurements, and places of clients, which nginx often lacks as well. */
const INFORMATIVE =
  /^(?:msec|time_\w+|date_\w+|request(?:_time|_length)?|realip_\w+|geoip2?_\w+|proxy_protocol_\w*port|http[23]|tcpinfo_\w+|hostname|pid|nginx_version|connection\w*|server_(?:addr|protocol)|remote_port|ssl_(?:protocol|cipher|session_id|server_name)|location_path|proxy_(?:host|upstream_name)|(?:opentelemetry|opentracing|otel)_\w+)$/;

/** Thrown for a variable that no access check depends on, unless it stands in a condition. */
export class InformativeVariable extends Untranslatable {}

export const negated = ({ not, ...test }: Test): Test => (not ? test : { ...test, not: true });

export const hasGroup = (text: Text): boolean =>
  typeof text !== 'string' && text.some((part) => typeof part !== 'string' && part.from === 'group');

/** Whether rules, tests or texts read a part of the request that a rewrite changes. */
export const readsTarget = (value: unknown): boolean =>
  /"from":"(?:path|query|search|parameter)"/.test(JSON.stringify(value));

const setRule = (when: readonly Test[], name: string, value: Text): Rule => ({
  when,
  action: { kind: 'set', name, value },
});

/** A variable that is `set` to one constant by default and to another inside an `if`: nginx's idiom for storing a condition. */
interface Flag {
  readonly test: Test;
  readonly holds: string;
  readonly otherwise: string;
}

type Known = { readonly text: Text; readonly flag?: Flag } | { readonly problem: Untranslatable };

/**
 * The variables of nginx and those that a snippet sets. A value that is the same for all requests takes the place of its variable. Each
 * other `set` gets a variable of HAPTIC of its own, so all of them can be computed before the first other rule.
 */
export class Variables {
  readonly #known = new Map<string, Known>();
  readonly #assignments: { readonly name: string; readonly rules: readonly Rule[] }[] = [];
  readonly #prefix: string;
  /** Whether the snippet rewrites the path, so that a later read gives another value. */
  readonly #rewrites: boolean;
  readonly #maps: Maps | undefined;
  #names = 0;
  #size = 0;

  /** @param prefix Keeps the variables apart from those of the other snippets of a route. */
  constructor(constants: Readonly<Record<string, Text>>, prefix: string, rewrites: boolean, maps?: Maps) {
    for (const [name, text] of Object.entries(constants)) this.#known.set(name, { text });
    [this.#prefix, this.#rewrites, this.#maps] = [prefix, rewrites, maps];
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

  isSet(name: string): boolean {
    return this.#known.has(name);
  }

  /**
   * @param when The conditions of the assignment.
   * @param always Conditions without which the variable is not touched at all.
   */
  set(name: string, value: Text, when: readonly Test[] = [], always: readonly Test[] = []): void {
    if (when.length > 0) this.#define(name);
    const before = this.#known.get(name) ?? { text: name === 'fastcgi_script_name' ? this.text('$uri') : '' };
    const isStable = !this.#rewrites || !readsTarget([value, when]);
    if (when.length === 0 && isStable) return void this.#known.set(name, { text: value });
    if (when.length > 0 && 'problem' in before) return;
    const otherwise = 'text' in before && when.length > 0 ? before.text : '';
    const own = this.#newName();
    this.#assignments.push({
      name: own,
      rules: [
        ...(when.length > 0 ? [setRule(always, own, otherwise)] : []),
        setRule([...always, ...when], own, value),
      ],
    });
    const isFlag =
      isStable && when.length === 1 && typeof value === 'string' && typeof otherwise === 'string';
    this.#known.set(name, {
      text: [{ from: 'variable', name: own }],
      ...(isFlag && { flag: { test: when[0]!, holds: value, otherwise } }),
    });
  }

  /** Makes each use of a variable fail, because its value cannot be had. */
  spoil(name: string, problem: Untranslatable): void {
    this.#known.set(name, { problem });
  }

  /** Rules that remember whether conditions hold at their place, and the test for it. */
  remember(when: readonly Test[]): { readonly rules: readonly Rule[]; readonly test: Test } {
    const name = this.#newName();
    return {
      rules: [setRule([], name, ''), setRule(when, name, '1')],
      test: { text: [{ from: 'variable', name }], equals: '1' },
    };
  }

  /** The rules that compute the variables which these rules read. */
  assignmentsFor(rules: readonly Rule[]): Rule[] {
    const needed: Rule[] = [];
    let readers = JSON.stringify(rules);
    for (const { name, rules: own } of this.#assignments.toReversed()) {
      if (!readers.includes(`"from":"variable","name":"${name}"`)) continue;
      needed.unshift(...own);
      readers += JSON.stringify(own);
    }
    return needed;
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
    const text = this.text(subject);
    if (hasGroup(text)) throw new Untranslatable('needs the group in a variable of its own');
    const known = this.#known.get(subject.slice(1));
    const flag = known && 'flag' in known ? known.flag : undefined;
    const fits = (value: string): boolean =>
      operator === undefined ? !/^0?$/.test(value) : value === equals;
    if (flag !== undefined && fits(flag.holds) !== fits(flag.otherwise))
      return fits(flag.holds) ? flag.test : negated(flag.test);
    return operator === undefined ? { text, regex: '^0?$', not: true } : { text, equals };
  }

  #newName(): string {
    return `${this.#prefix}${(this.#names += 1)}`;
  }

  /** Gives the variable of a `map` or `geo` its value, at its first use. */
  #define(name: string): void {
    const block = this.#known.has(name) ? undefined : this.#maps?.get(name);
    if (block === undefined) return;
    this.spoil(name, new Untranslatable(`needs a map of $${name} that does not read itself`));
    try {
      const { fallback, cases } = casesOf(block, (written) => this.text(written));
      if (this.#rewrites && readsTarget([fallback, cases]))
        throw new Untranslatable(`needs $${name} in a snippet without a rewrite`);
      const own = this.#newName();
      const rules = [{ when: [], value: fallback }, ...cases].map(({ when, value }) =>
        setRule(when, own, value),
      );
      this.#assignments.push({ name: own, rules });
      this.#known.set(name, { text: [{ from: 'variable', name: own }] });
    } catch (error) {
      if (!(error instanceof Untranslatable)) throw error;
      // The variable may feed a check, also if its parts only inform.
      this.spoil(name, new Untranslatable(error.message));
    }
  }

  #value(name: string): Text {
    this.#define(name);
    const known = this.#known.get(name);
    if (known !== undefined && 'problem' in known) throw known.problem;
    if (known !== undefined) return known.text;
    const variable = requestVariable(name);
    if (variable !== undefined && variable.from !== 'variable') return [variable];
    const [usual, condition, value = ''] = DERIVED.get(name) ?? [];
    if (usual === undefined) {
      const Problem = INFORMATIVE.test(name) ? InformativeVariable : Untranslatable;
      throw new Problem(`needs the variable $${name}, which HAPTIC does not have`);
    }
    if (condition === undefined) return this.text(usual);
    this.set(name, this.text(usual));
    this.set(name, this.text(value), [this.test(condition.split(' '))]);
    return this.#value(name);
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
