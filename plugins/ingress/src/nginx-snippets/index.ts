import type { Rule, Test } from '@haptic/routing';
import { flowTranslators, respond } from './flow.ts';
import { headerTranslators } from './headers.ts';
import type { SnippetLine } from './line.ts';
import { byPrecedence, locationTest, longerPrefixes } from './locations.ts';
import { needOf, Untranslatable, whyUnneeded } from './needs.ts';
import { parseSnippet, SnippetSyntaxError, type Directive } from './parse.ts';
import { argumentsOf, type Phases, type Remark, type Scope, type SnippetPlace } from './scope.ts';
import { settingTranslators } from './settings.ts';
import { negated, Variables } from './variables.ts';

export type { SnippetLine } from './line.ts';
export type { SnippetPlace } from './scope.ts';

export interface SnippetTranslation {
  readonly rules: readonly Rule[];
  /** HAPTIC annotations (without the prefix) for the directives that do not translate to rules. */
  readonly spelling: Readonly<Record<string, string>>;
  /** The translation result of each directive, including nested ones. */
  readonly lines: readonly SnippetLine[];
}

const TRANSLATORS = new Map(
  Object.entries({ ...headerTranslators, ...flowTranslators, ...settingTranslators }),
);
const MOST_DIRECTIVES = 256;
const LONGEST_CONDITIONS = 131_072;

const noPhases = (): Phases => ({ headers: [], flow: [], access: [] });
const flattened = (directives: readonly Directive[]): Directive[] =>
  directives.flatMap((one) => [one, ...flattened(one.block ?? [])]);

/**
 * Translates lines of nginx's configuration. The function is pure, and does not throw for invalid input.
 * @param constants Values of nginx variables that follow from the Ingress, such as `namespace`.
 */
export function translateSnippet(
  text: string,
  place: SnippetPlace,
  constants: Readonly<Record<string, string>> = {},
): SnippetTranslation {
  try {
    const siblings = parseSnippet(text);
    const all = flattened(siblings);
    if (all.length > MOST_DIRECTIVES)
      throw new SnippetSyntaxError(`it has more than ${MOST_DIRECTIVES} directives`, 1);
    const scope: Scope = {
      place,
      siblings,
      within: [],
      when: [],
      phases: noPhases(),
      variables: new Variables(constants),
      spelling: {},
    };
    const walk = new Walk();
    const rules = walk.rulesOf(scope);
    checkSize(rules);
    return { rules, spelling: scope.spelling, lines: all.map((directive) => walk.lines.get(directive)!) };
  } catch (error) {
    if (!(error instanceof SnippetSyntaxError)) throw error;
    const { line, message } = error;
    const written = text.split('\n', line).at(-1)!.trim().slice(0, 200);
    return {
      rules: [],
      spelling: {},
      lines: [
        { line, text: written, kind: 'unsupported', message: `cannot be read: ${message}`, closes: true },
      ],
    };
  }
}

/** Limits the size of the translation. Each rule repeats its enclosing conditions, so a short snippet could become huge. */
function checkSize(rules: readonly Rule[]): void {
  let size = 0;
  for (const { when, action } of rules) {
    size +=
      JSON.stringify(when).length *
      (action.kind === 'headers' ? (action.request ?? action.response)!.length : 1);
    if (size > LONGEST_CONDITIONS) throw new SnippetSyntaxError('its conditions are too long', 1);
  }
}

class Walk {
  readonly lines = new Map<Directive, SnippetLine>();

  /** The rules of the snippet or of one location. nginx runs directives by phase, not as they are written. */
  rulesOf(scope: Scope): Rule[] {
    const { locations = [], others = [] } = Object.groupBy(scope.siblings, ({ name, block }) =>
      name === 'location' && block ? 'locations' : 'others',
    );
    this.#translateAll(others, scope);
    const nested = this.#locations(locations, scope);
    const { flow, access } = scope.phases;
    const headers = scope.phases.headers.toSorted((a, b) => a.when.length - b.when.length);
    if (scope.place === 'server' && scope.within.length === 0)
      return [...headers, ...flow, ...nested, ...access];
    // Insert the access checks before the first rewrite, because a rewrite may skip all later rules.
    const first = flow.findIndex(({ action }) => action.kind === 'rewrite');
    return [...headers, ...nested, ...flow.toSpliced(first === -1 ? flow.length : first, 0, ...access)];
  }

  #translateAll(directives: readonly Directive[], scope: Scope): void {
    for (const directive of directives) this.#record(directive, () => this.#translate(directive, scope));
  }

  #translate(directive: Directive, scope: Scope): Remark | void {
    const { name, block } = directive;
    const unneeded = whyUnneeded(name);
    if (block === undefined && unneeded !== undefined && directive.args.length <= 2) return { unneeded };
    if (scope.place === 'auth' && name !== 'proxy_set_header')
      throw new Untranslatable('needs the same decision in the auth service');
    if (block !== undefined)
      return this.#translateAll(block, inside(scope, directive, [conditionOf(directive, scope)]));
    const translator = TRANSLATORS.get(name);
    if (translator === undefined) throw needOf(name);
    return translator(directive, scope);
  }

  /** Translates `location` blocks. As in nginx, only one of them applies to a request. */
  #locations(locations: readonly Directive[], scope: Scope): Rule[] {
    const rules: Rule[] = [];
    const passing: Test[] = [];
    for (const location of byPrecedence(locations)) {
      this.#record(location, () => {
        const [test, longer] = [locationTest(location), longerPrefixes(location, locations)];
        const own = {
          ...inside(scope, location, [...[...passing, ...longer].map(negated), test]),
          phases: noPhases(),
        };
        const found = this.rulesOf(own);
        rules.push(...found);
        const isAnswered = found.some(
          ({ when, action }) => when.length === own.when.length && action.kind !== 'headers',
        );
        // In nginx, a location with neither `return` nor `*_pass` serves static files, which here means 404.
        if (!isAnswered && !own.siblings.some(({ name }) => name.endsWith('_pass')))
          rules.push(respond(own.when, 404));
        else if (!isAnswered && longer.length === 0) passing.push(test);
      });
    }
    return rules;
  }

  #record(directive: Directive, translate: () => Remark | void): void {
    const set = (of: Directive, kind: SnippetLine['kind'], message: string, closes = false): void =>
      void this.lines.set(of, { line: of.line, text: of.text, kind, message, closes });
    try {
      const remark = translate();
      if (remark === undefined) set(directive, 'exact', '');
      else if ('differs' in remark) set(directive, 'differs', remark.differs);
      else set(directive, 'unneeded', remark.unneeded);
    } catch (error) {
      if (!(error instanceof Untranslatable)) throw error;
      set(directive, 'unsupported', error.message, error.closes);
      for (const inner of flattened(directive.block ?? []))
        set(inner, 'unsupported', `belongs to line ${directive.line}`);
    }
  }
}

function inside(parent: Scope, { name, block = [] }: Directive, tests: readonly Test[]): Scope {
  return {
    ...parent,
    parent,
    siblings: block,
    within: [...parent.within, name],
    when: [...parent.when, ...tests],
  };
}

function conditionOf(directive: Directive, { variables }: Scope): Test {
  if (directive.name === 'if') return variables.test(directive.args);
  if (directive.name !== 'limit_except') throw new Untranslatable(needOf(directive.name).message);
  const methods = argumentsOf(directive, 1, 20).map((method) => method.toUpperCase());
  if (methods.some((method) => /\W/.test(method))) throw new Untranslatable('needs names of methods');
  if (methods.includes('GET')) methods.push('HEAD');
  return { text: [{ from: 'method' }], regex: `^(?:${methods.join('|')})$`, not: true };
}
