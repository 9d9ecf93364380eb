import { structuredPatch } from 'diff';
import type { Replaceable } from '../contract/config.ts';
import type { Problem } from '../contract/errors.ts';
import { canonicalJson } from '../tools/canonical-json.ts';
import type { Hash } from './digest.ts';
import { problemAt, sourceName, type ParsedSource } from './parse-source.ts';

/** The kinds whose entries may be `internal`. */
export const REPLACEABLE = ['templateSnippets', 'files', 'maps'] as const;

export interface Entry extends Replaceable {
  readonly template?: string;
}

const DIGEST_LENGTH = 12;
const MOST_LINES = 80;

function textOf(entry: Entry): string {
  const { template, internal: _internal, formerly: _formerly, replaces: _replaces, ...rest } = entry;
  return template ?? canonicalJson(rest);
}

/** What an override names in `replaces`. */
export function entryDigest(entry: Entry, hash: Hash): string {
  return hash(textOf(entry)).slice(0, DIGEST_LENGTH);
}

export function hasSameText(a: Entry, b: Entry): boolean {
  return textOf(a) === textOf(b);
}

/** Whether `own` has most of the lines of `original`, which an entry that only shares the name does not. */
export function isCopy(own: Entry, original: Entry): boolean {
  const linesOf = ({ template = '' }: Entry) => new Set(template.match(/\S(?:.*\S)?/g));
  // Tags such as `{% endif %}` are in every template.
  const telling = [...linesOf(original)].filter(
    (line) => !/^(?:\{%-? *)?e(?:nd|lse)\w*(?: *-?%\})?$/.test(line),
  );
  const lines = linesOf(own);
  return telling.filter((line) => lines.has(line)).length * 2 > telling.length;
}

function difference(own: Entry, original: Entry): string {
  const { hunks } = structuredPatch('', '', textOf(own), textOf(original), '', '', { context: 1 });
  const lines = hunks.flatMap((hunk) => [`@@ line ${hunk.oldStart}`, ...hunk.lines]);
  if (lines.length === 0) return 'the texts are equal';
  const more = lines.length > MOST_LINES ? [`… and ${lines.length - MOST_LINES} more lines`] : [];
  return ["the difference (- yours, + the library's):", ...lines.slice(0, MOST_LINES), ...more].join('\n');
}

function problemOf(own: Entry, original: Entry, library: string, hash: Hash): string | undefined {
  const digest = entryDigest(original, hash);
  if (own.replaces === digest) return undefined;
  if (own.replaces === undefined && (original.internal !== true || hasSameText(own, original)))
    return undefined;
  const what =
    own.replaces === undefined
      ? `this entry is internal to ${library}, so a release may change it. To replace it, set`
      : `${library} has changed the text that this entry replaces. Take over the change and set`;
  return `${what} \`replaces: "${digest}"\`, or remove the entry; ${difference(own, original)}`;
}

/** Removes the entries that are unchanged copies of an earlier text of an internal entry. Their author has never meant to replace it. */
export function withoutFormerTexts(
  own: ParsedSource,
  libraries: readonly ParsedSource[],
  hash: Hash,
): ParsedSource {
  const kinds = REPLACEABLE.map((kind) => {
    const isFormer = (name: string, entry: Entry): boolean =>
      entry.replaces === undefined &&
      libraries.some(({ content }) => content[kind][name]?.formerly?.includes(entryDigest(entry, hash)));
    const kept = Object.entries<Entry>(own.content[kind]).filter(([name, entry]) => !isFormer(name, entry));
    return [kind, Object.fromEntries(kept)];
  });
  return { ...own, content: { ...own.content, ...(Object.fromEntries(kinds) as object) } };
}

/** Checks that the entries of `own` name the present text of the internal entries that they replace. `isOwn` ones replace nothing. */
export function checkReplacing(
  own: ParsedSource,
  libraries: readonly ParsedSource[],
  { hash, isOwn }: { readonly hash: Hash; readonly isOwn?: (kind: string, name: string) => boolean },
  problems: Problem[],
): void {
  for (const kind of REPLACEABLE) {
    for (const [name, entry] of Object.entries<Entry>(own.content[kind])) {
      if (isOwn?.(kind, name) === true) continue;
      const library = libraries.find(({ content }) => Object.hasOwn(content[kind], name));
      const message =
        library === undefined
          ? entry.replaces && 'no library has an entry of this name. Remove the entry, or its `replaces`'
          : problemOf(entry, library.content[kind][name]!, sourceName(library.source), hash);
      if (message !== undefined) problems.push(problemAt(own.source, [kind, name], message, 'key'));
    }
  }
}
