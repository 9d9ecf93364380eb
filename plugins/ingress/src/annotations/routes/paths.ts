import { protects, quoted, widenedRegex, type PathPattern } from '@haptic/routing';
import type { ReadRule } from '../readings.ts';
import { valueTypes } from '../value-types.ts';
import { escapeRegex } from '../value.ts';
import type { Hosts } from './hosts.ts';
import { annotatedType, ownPathType, prefixOf, type Prefix } from './protections.ts';
import type { Work } from './work.ts';

/** The route compiler refuses longer regexes and the rule then answers 503, so `protectedPrefixes` stops collecting at this length. */
const TOO_LONG = 1024;
/** Half of the regular expressions that a host may have. */
const MOST_FOLDED_PATHS = 100;

/**
 * The path pattern of an Ingress rule after applying the annotation `path-type`.
 * @param isRegexHost Whether any rule of the host has `host-regex`, which makes all paths of the host regular expressions.
 */
export function pathOf(rule: ReadRule, isRegexHost: boolean, { ask, warn }: Work): PathPattern {
  const { path } = rule.route;
  if (rule.written === undefined) return path;
  const { value } = path;
  const type = isRegexHost ? 'host-regex' : annotatedType(rule);
  if (type === undefined) return path;
  if (type.endsWith('prefix')) return prefixOf(path, type);
  if (type === 'exact') return { kind: 'exact', value };
  // The path `/` matches every request either way, and a prefix is cheaper than a regex.
  if (value === '/') return { kind: 'prefix', value };
  const isRegex = type !== 'begin' && valueTypes['regex']!.parse(value) !== undefined;
  if (type !== 'begin' && !isRegex)
    warn(
      'AnnotationIgnored',
      `path ${quoted(value)} is no regular expression, and is compared letter by letter`,
    );
  const regex = (type === 'regex' ? '' : '(?i)') + (isRegex ? value : escapeRegex(value));
  const spare = type === 'begin' ? longerPrefixes : protectedPrefixes;
  const spared = isRegexHost ? '' : ask((hosts) => spare(rule, hosts));
  // On a crowded host, an open path rather heeds case than exceeds the limits of regular expressions.
  if (type === 'begin' && !rule.effect.closed && !protects(rule.effect.model.route ?? {})) {
    const isCrowded = ask((hosts) => hosts.pathCount(rule.route) > MOST_FOLDED_PATHS);
    if (isCrowded || spared.length + regex.length > TOO_LONG - 32) return prefixOf(path, 'string-prefix');
  }
  if (spared === '') return { kind: 'regex', value: regex };
  return { kind: 'regex', value: `(?!(?:${spared})(?:/|$))(?:${regex})`, writtenLength: regex.length };
}

/** For a guarded rule whose own annotations make its path a regular expression, but an invalid one: all paths that it may have meant. */
export function widenedPath(rule: ReadRule): PathPattern | undefined {
  const { value } = rule.route.path;
  const type = ownPathType(rule) === 'host-regex' ? 'host-regex' : annotatedType(rule);
  if (
    rule.written === undefined ||
    !type?.endsWith('regex') ||
    valueTypes['regex']!.parse(value) !== undefined
  )
    return undefined;
  if (!rule.effect.closed && !protects(rule.effect.model.route ?? {})) return undefined;
  return { kind: 'regex', value: `(?i)${widenedRegex(value)}`, writtenLength: value.length };
}

const alternativeOf = ({ path, isPartial }: Prefix): string => escapeRegex(path) + (isPartial ? '[^/]*' : '');

/** The prefixes that are at least as long as a `begin` path and win over it, as regex alternatives. */
function longerPrefixes({ route }: ReadRule, hosts: Hosts): string {
  const start = route.path.value.toLowerCase();
  const longer = hosts.prefixes(route).filter(({ folded }) => `${folded}/`.startsWith(start));
  return [...new Set(longer.map(alternativeOf))].join('|');
}

/**
 * The protected prefixes of other Ingresses, as regex alternatives. A regex path must exclude them, because it is tried before prefixes
 * and would bypass their checks.
 */
function protectedPrefixes({ route }: ReadRule, hosts: Hosts): string {
  const { value } = route.path;
  const literalStart = value.includes('|') ? '' : (/^[\w/~-]*(?![?*{])/.exec(value)?.[0].toLowerCase() ?? '');
  let spared = '';
  for (const prefix of hosts.protections(route).prefixes) {
    const { ingress, path, folded } = prefix;
    if (ingress === route.origin.object.name || !folded.startsWith(literalStart)) continue;
    // A regex below a protected prefix, such as `/admin/public.*` below `/admin`, is a deliberate exception: do not exclude that prefix.
    if (!value.startsWith(`${path}/`)) spared += `|${alternativeOf(prefix)}`;
    if (spared.length > TOO_LONG) break;
  }
  return spared.slice(1);
}
