import type { Test } from '@haptic/routing';
import { PATH } from './flow.ts';
import { Untranslatable } from './needs.ts';
import type { Directive } from './parse.ts';
import { argumentsOf } from './scope.ts';

function split({ args }: Directive): { readonly modifier: string; readonly path: string } {
  const [, modifier = '', path = ''] = /^(=|\^~|~\*?)? ?(.*)$/s.exec(args.join(' '))!;
  return { modifier, path };
}

/** @throws Untranslatable */
export function locationTest(location: Directive): Test {
  argumentsOf(location, 1, 2);
  const { modifier, path } = split(location);
  if (path.startsWith('@'))
    throw new Untranslatable('needs the annotations custom-http-errors and default-backend', 'harmless');
  // Refuse paths that need percent-encoding: nginx matches the decoded path, HAPTIC the encoded one.
  if (/[^!-~]|%/.test(path)) throw new Untranslatable('needs a path without characters that clients escape');
  if (modifier.startsWith('~')) return { text: PATH, regex: (modifier === '~*' ? '(?i)' : '') + path };
  return modifier === '='
    ? { text: PATH, equals: path }
    : { text: PATH, regex: `^${path.replaceAll(/[^\w/-]/g, '\\$&')}` };
}

/** In nginx's order: exact paths, prefixes with `^~`, regular expressions as written, other prefixes; longer prefixes first. */
export function byPrecedence(locations: readonly Directive[]): Directive[] {
  const rank = (location: Directive): [kind: number, length: number] => {
    const { modifier, path } = split(location);
    return modifier.startsWith('~') ? [2, 0] : [['=', '^~', '~', ''].indexOf(modifier), path.length];
  };
  return locations.toSorted((a, b) => rank(a)[0] - rank(b)[0] || rank(b)[1] - rank(a)[1]);
}

/** Conditions that exclude the longer plain prefixes from a `^~` location, since nginx prefers those. */
export function longerPrefixes(location: Directive, all: readonly Directive[]): Test[] {
  const own = split(location);
  if (own.modifier !== '^~') return [];
  return all
    .filter((other) => split(other).modifier === '' && split(other).path.startsWith(own.path))
    .map(locationTest);
}

/** Whether a location has the modifier `^~`. */
export const hidesRegexes = (location: Directive): boolean => split(location).modifier === '^~';
