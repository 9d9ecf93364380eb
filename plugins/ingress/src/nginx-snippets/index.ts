import type { Rule, Text } from '@haptic/routing';
import type { HostRule } from '../annotations/model.ts';
import { FIRST_ROUTE, isInternalRewrite } from './flow.ts';
import type { SnippetLine } from './line.ts';
import { flattened, parseSnippet, SnippetSyntaxError, type Directive } from './parse.ts';
import { noPhases, type Scope, type SnippetPlace, type Surroundings } from './scope.ts';
import { Variables } from './variables.ts';
import { Walk } from './walk.ts';

export type { SnippetLine } from './line.ts';
export { isMap, mapsOf, type Maps } from './maps.ts';
export { flattened, parseSnippet, SnippetSyntaxError, type Directive } from './parse.ts';
export type { SnippetPlace, Surroundings } from './scope.ts';

export interface SnippetTranslation {
  readonly rules: readonly HostRule[];
  /** HAPTIC annotations (without the prefix) for the directives that do not translate to rules. */
  readonly spelling: Readonly<Record<string, string>>;
  /** The translation result of each directive, including nested ones. */
  readonly lines: readonly SnippetLine[];
}

const MOST_DIRECTIVES = 256;
const LONGEST_CONDITIONS = 131_072;

/**
 * Translates lines of nginx's configuration. The function is pure, and does not throw for invalid input.
 * @param constants Values of nginx variables that follow from the Ingress, such as `namespace`.
 */
export function translateSnippet(
  source: string | readonly Directive[],
  place: SnippetPlace,
  constants: Readonly<Record<string, Text>> = {},
  surroundings: Surroundings = {},
): SnippetTranslation {
  try {
    const siblings = directivesOf(source);
    const all = flattened(siblings);
    const rewrites = all.some(isInternalRewrite);
    const scope: Scope = {
      place,
      surroundings,
      siblings,
      within: [],
      when: [],
      reached: place === 'server' && rewrites ? [FIRST_ROUTE] : [],
      phases: noPhases(),
      variables: new Variables(constants, place, rewrites, surroundings.maps),
      spelling: {},
    };
    if (surroundings.server !== undefined) learnVariables(surroundings.server, scope);
    const walk = new Walk();
    const own = walk.rulesOf(scope);
    checkSize(own);
    const rules = [...scope.variables.assignmentsFor(own), ...own];
    checkSize(rules);
    return { rules, spelling: scope.spelling, lines: all.map((directive) => walk.lines.get(directive)!) };
  } catch (error) {
    if (!(error instanceof SnippetSyntaxError)) throw error;
    const { line, message } = error;
    const written = typeof source === 'string' ? source.split('\n', line).at(-1)!.trim().slice(0, 200) : '';
    return {
      rules: [],
      spelling: {},
      lines: [
        { line, text: written, kind: 'unsupported', message: `cannot be read: ${message}`, closes: true },
      ],
    };
  }
}

/** @throws SnippetSyntaxError */
function directivesOf(source: string | readonly Directive[]): readonly Directive[] {
  const directives = typeof source === 'string' ? parseSnippet(source) : source;
  if (flattened(directives).length > MOST_DIRECTIVES)
    throw new SnippetSyntaxError(`it has more than ${MOST_DIRECTIVES} directives`, 1);
  return directives;
}

/** Sets the variables of a server-snippet in the scope. They stay unknown if it rewrites, because they may hold the former path. */
function learnVariables(server: string, scope: Scope): void {
  try {
    const siblings = directivesOf(server).filter(({ name }) => name !== 'location');
    if (flattened(siblings).some(isInternalRewrite)) return;
    const own = { surroundings: {}, reached: [], phases: noPhases(), spelling: {} };
    new Walk().rulesOf({ ...scope, ...own, place: 'server', siblings });
  } catch (error) {
    // The server-snippet reports its own mistakes.
    if (!(error instanceof SnippetSyntaxError)) throw error;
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
