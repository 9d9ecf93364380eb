import { compile, JSONPathError, type JSONPathQuery, type JSONValue } from 'json-p3';
import { Refused } from '../contract/errors.ts';
import type { Json } from '../contract/object.ts';

/** A JSONPath (RFC 9535) whose time is linear in the data. */
export interface JsonPath {
  readonly query: JSONPathQuery;
  /** The path has only members and items, so it finds one value at most. */
  readonly single: boolean;
}

const SYNTAX =
  'a path is like $.spec.ports[0].name, $.items[*], $["a.b"] or $.conditions[?@.type == "Ready"].status';

const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g;
const LONGEST = 2000;

/** What would make parsing or reading take more than linear time. The patterns see a path without its quoted texts. */
const LIMITS: readonly (readonly [RegExp, string])[] = [
  [/\.\./, 'descendants'],
  [/,/, 'lists of selectors'],
  [/\w\(/, 'functions'],
  [/.\$/s, '$ in a filter'],
  [/\([^)]*\(/, 'nested parentheses'],
  [/\[[^\]]*\[/, 'nested brackets'],
];

const LEADING_ZERO = new RegExp(
  String.raw`${QUOTED.source}|\[(-?0\d{0,8})\]|(?<=[=<>?(&|\s]-?)(0\.\d+(?:[eE][+-]?\d+)?)`,
  'g',
);

/** json-p3 refuses numbers that begin with a zero: a padded index, which we accept beyond the RFC, and a fraction such as `0.5`. */
function standard(text: string): string {
  return text.replaceAll(LEADING_ZERO, (found, index?: string, fraction?: string) => {
    if (index !== undefined) return `[${Number(index)}]`;
    if (fraction === undefined) return found;
    return Number(fraction) === 0 ? '0' : Number(fraction).toExponential();
  });
}

/** @throws Refused for an invalid path, or one beyond the limits. */
export function parseJsonPath(written: string): JsonPath {
  const refusal = (why: string) => new Refused(`path "${written}" is not understood${why}: ${SYNTAX}`);
  if (written.length > LONGEST) throw refusal(` with more than ${LONGEST} characters`);
  const text = standard(written);
  // Members and items may stand anywhere, also in a filter.
  const bare = text.replaceAll(QUOTED, '0').replaceAll(/\[\s*-?\d+\s*\]/g, '#');
  for (const [pattern, what] of LIMITS) if (pattern.test(bare)) throw refusal(` with ${what}`);
  try {
    const query = compile(text);
    return { query, single: query.singularQuery() };
  } catch (error) {
    if (!(error instanceof JSONPathError)) throw error;
    const at = error.token.index;
    throw refusal(at >= text.length ? ' at its end' : ` at character ${at + 1}`);
  }
}

export function readJsonPath({ query }: JsonPath, value: Json): readonly Json[] {
  const found = query.query(value as JSONValue).values() as (Json | undefined)[];
  return found.filter((one) => one !== undefined);
}
