import { isWellFormedRegex, quoted } from '@haptic/routing';
import type { Match, RuleSpec } from '../api/route.ts';

/**
 * An invalid regular expression matches nothing, so the requests of a rule that checks access would reach another rule. For such a rule
 * it is widened to all that begins with its literal start; other rules lose the match.
 */
export function checkedMatches(rule: RuleSpec): {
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
    return invalid.length === before || checksAccess(rule) ? [match] : [];
  });
  return invalid.length === 0
    ? { matches }
    : { matches, problem: `${quoted(invalid[0]!)} is no regular expression` };
}

/** Matches all that begins with the literal start of the text. */
export function widenedRegex(text: string): string {
  return `${/^[^(]*\|/.test(text) ? '' : (/^\^?[\w/-]{0,500}(?![*?{])/.exec(text)?.[0] ?? '')}.*`;
}

export function checksAccess(rule: RuleSpec): boolean {
  return [rule, ...rule.backendRefs].some(({ filters }) =>
    filters.some(({ externalAuth, extensionRef }) => externalAuth ?? extensionRef),
  );
}
