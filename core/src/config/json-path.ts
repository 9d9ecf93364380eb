import { query, type JsonValue } from 'jsonpath-rfc9535';
import parse, { type JsonPathQuery } from 'jsonpath-rfc9535/parser';
import { Refused } from '../contract/errors.ts';
import type { Json } from '../contract/object.ts';

/** A JSONPath (RFC 9535) whose time is linear in the data. */
export interface JsonPath {
  readonly text: string;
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

/** Beyond the RFC, a member's name may have hyphens, and an index leading zeros. */
const EXTENSIONS = new RegExp(String.raw`${QUOTED.source}|(?<!\.)\.([A-Za-z_]\w*-[\w-]*)|\[(-?\d{1,9})\]`, 'g');

function standard(text: string): string {
  return text.replaceAll(EXTENSIONS, (found, name?: string, index?: string) => {
    if (name !== undefined) return `["${name}"]`;
    return index === undefined ? found : `[${Number(index)}]`;
  });
}

function isSingle({ node }: JsonPathQuery['segments'][number]): boolean {
  if (node.type !== 'BracketedSelection') return node.type === 'MemberNameShorthand';
  return node.selectors.every(({ type }) => type === 'NameSelector' || type === 'IndexSelector');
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
    return { text, single: parse(text).segments.every(isSingle) };
  } catch (error) {
    const at = (error as { location?: { start: { offset: number } } }).location?.start.offset;
    if (at === undefined || text !== written) throw refusal('');
    throw refusal(at >= text.length ? ' at its end' : ` at character ${at + 1}`);
  }
}

export function readJsonPath({ text }: JsonPath, value: Json): readonly Json[] {
  return (query(value as JsonValue, text) as (Json | undefined)[]).filter((found) => found !== undefined);
}
