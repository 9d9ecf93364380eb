import { isWellFormedRegex, quoted, widenedRegex } from '@haptic/routing';
import type { Match, RuleSpec } from '../api/route.ts';

/**
 * Handles matches with an invalid regex. They are dropped, unless the rule checks access: the regex is then widened to
 * its literal prefix, so that its requests cannot fall through to an unprotected rule.
 */
export function checkedMatches(
  rule: RuleSpec,
  isGuarded = checksAccess(rule),
): {
  readonly matches: readonly Match[];
  readonly problem?: string;
} {
  const invalid: string[] = [];
  const widen = (type: string, text: string): string => {
    if (type !== 'RegularExpression' || isWellFormedRegex(text)) return text;
    invalid.push(text);
    return widenedRegex(text);
  };
  const widened = <T extends { type: string; value: string }>(part: T): T => ({
    ...part,
    value: widen(part.type, part.value),
  });
  const matches = rule.matches.flatMap(({ path, headers, queryParams, method }) => {
    const before = invalid.length;
    const match = {
      path: widened(path),
      headers: headers.map(widened),
      queryParams: queryParams.map(widened),
      method:
        typeof method === 'object'
          ? {
              ...method,
              service: widen(method.type, method.service),
              method: widen(method.type, method.method),
            }
          : method,
    };
    return invalid.length === before || isGuarded ? [match] : [];
  });
  return invalid.length === 0
    ? { matches }
    : { matches, problem: `${quoted(invalid[0]!)} is no regular expression` };
}

export function checksAccess(rule: RuleSpec): boolean {
  return [rule, ...rule.backendRefs].some(({ filters }) =>
    filters.some(({ externalAuth, extensionRef }) => externalAuth ?? extensionRef),
  );
}
