import { quoted, type PathPattern } from '@haptic/routing';
import type { ReadRule } from '../readings.ts';
import { valueTypes } from '../value-types.ts';
import { escapeRegex } from '../value.ts';
import type { Work } from './work.ts';

/**
 * The path of a rule by `path-type`.
 * @param isRegexHost Whether any rule of the host has `host-regex`.
 */
export function pathOf(
  { route: { path }, written, effect }: ReadRule,
  isRegexHost: boolean,
  { warn }: Work,
): PathPattern {
  if (written === undefined) return path;
  const { value } = path;
  const isFree = (written.pathType ?? 'ImplementationSpecific') === 'ImplementationSpecific';
  const type = isRegexHost ? 'host-regex' : isFree ? effect.model.rules?.pathType : undefined;
  if (type === undefined || type === 'prefix') return path;
  if (type === 'exact') return { kind: 'exact', value };
  // As a prefix it matches the same requests, and needs no search.
  if (value === '/') return { kind: 'prefix', value };
  const isRegex = type !== 'begin' && valueTypes['regex']!.parse(value) !== undefined;
  if (type !== 'begin' && !isRegex)
    warn(
      'AnnotationIgnored',
      `path ${quoted(value)} is no regular expression, and is compared letter by letter`,
    );
  return { kind: 'regex', value: (type === 'regex' ? '' : '(?i)') + (isRegex ? value : escapeRegex(value)) };
}
