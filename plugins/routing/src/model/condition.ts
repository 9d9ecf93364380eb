import { quoted } from './quoted.ts';
import type { Condition } from './route.ts';

const token = /^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$/;
const longestValue = 4096;

/** A PCRE prefix that ends catastrophic backtracking early. It also keeps users from setting a limit of their own. */
const matchLimit = '(*LIMIT_MATCH=5000)';
const pathRegexStart = encodeText(`${matchLimit}^(?:`);

/** Why a condition is invalid, or undefined. */
export function conditionProblem(condition: Condition): string | undefined {
  if (condition.kind === 'method') {
    return token.test(condition.value) ? undefined : `${quoted(condition.value)} is no method`;
  }
  const { kind, name, value } = condition;
  if (kind === 'header' && !token.test(name)) return `${quoted(name)} is no header name`;
  if (kind === 'query' && (name === '' || name.length > 256))
    return `${quoted(name)} is no query parameter's name`;
  if (!name.isWellFormed() || !value.isWellFormed())
    return `the ${kind} condition is not well-formed Unicode`;
  if (value.length > longestValue) {
    return `the value of ${kind} ${quoted(name)} is longer than ${longestValue} characters`;
  }
  return undefined;
}

/**
 * The conditions of a rule in `lists.map`, sorted, so that equal conditions have equal texts:
 * `m=GET&h:name=value&q:name~regex`.
 */
export function conditionText(conditions: readonly Condition[]): string {
  return conditions.map(oneConditionText).toSorted().join('&');
}

function oneConditionText(condition: Condition): string {
  if (condition.kind === 'method') return `m=${encodeText(condition.value)}`;
  const { kind, match, value } = condition;
  const name = kind === 'header' ? condition.name.toLowerCase() : condition.name;
  const subject = `${kind.charAt(0)}:${encodeText(name)}`;
  if (match === 'exact') return `${subject}=${encodeText(value)}`;
  return `${subject}~${encodeText(`${matchLimit}^(?:${value})$`)}`;
}

/**
 * Encodes a regex path as a condition, anchored only at its start. Request paths are percent-decoded before matching,
 * so escapes in the pattern are converted too: `%7C` matches `|`.
 */
export function pathRegexText(pattern: string): string {
  const decoded = pattern.replace(
    /\\[^]|%(2[1246-9A-E]|3[0-9A-E]|[4-6][0-9A-F]|7[0-9A-E])/gi,
    (text, hex?: string) => (hex === undefined ? text : `\\x${hex}`),
  );
  return `p~${pathRegexStart}${encodeText(decoded)}%29`;
}

/**
 * Marks the regex conditions of an access-restricted route with `!`: `h:name~regex` becomes `h!name~regex`. Without the mark, the Lua
 * router treats a regex that hits PCRE's match limit as "no match", so a crafted request could skip the route and its access check.
 */
export function asGuarding(conditions: string): string {
  return conditions.replace(/(?<=^|&)([phq]):?(?=[^&=]*~)/g, '$1!');
}

/** Percent-encodes all characters with a meaning in lists, map files or runtime commands. */
export function encodeText(text: string): string {
  const encoded = encodeURIComponent(text);
  // Test first, because `replace` with a callback is slow even if nothing matches.
  return /[!'()*~]/.test(text) ? encoded.replace(/[!'()*~]/g, percentEncode) : encoded;
}

function percentEncode(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
}
