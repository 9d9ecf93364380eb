import type { ConfigSource } from '../contract/config.ts';
import { mergeJson } from '../contract/merge-json.ts';
import type { Hash } from './digest.ts';
import { overrideOf, type MergeReport } from './merge-named.ts';
import type { ParsedSource } from './parse-source.ts';
import { checkReplacing, hasSameText, REPLACEABLE, withoutFormerTexts, type Entry } from './replacing.ts';
import type { ParsedContent } from './source-schema.ts';

// An operator's copy of a whole library keeps the text of its release, while the other libraries move on and rely on what
// the original has gained.

type Kind = (typeof REPLACEABLE)[number];

const FEW = 3;

function namesOf({ content }: ParsedSource): readonly string[] {
  const kinds = [...REPLACEABLE, 'annotations', 'watchedResources', 'settings'] as const;
  return kinds.flatMap((kind) => Object.keys(content[kind]).map((name) => `${kind} ${name}`));
}

function mostOf<T>(items: readonly T[], holds: (item: T) => boolean): boolean {
  return items.filter(holds).length * 2 > items.length;
}

/** The entries that the copy lacks because it is older. One that lacks only a few snippets has removed them on purpose. */
function gainedBy(original: ParsedSource, copy: ParsedSource, kind: Kind): Record<string, Entry> {
  const lacks = (name: string): boolean => !Object.hasOwn(copy.content[kind], name);
  const entries = Object.entries<Entry>(original.content[kind]);
  const stable = entries.filter(([, { internal }]) => internal !== true);
  const missing = stable.filter(([name]) => lacks(name)).length;
  const takesAll = kind !== 'templateSnippets' || (missing > FEW && missing * 3 > stable.length);
  const isNamed = (name: string): boolean =>
    entries.some(([, { template }]) => template?.includes(`"${name}"`));
  return Object.fromEntries(
    entries.filter(([name, { internal }]) => lacks(name) && (takesAll || internal === true || isNamed(name))),
  );
}

function reportOverrides(copy: ParsedSource, original: ParsedSource, { overrides }: MergeReport): void {
  const report = (kind: string, name: string, own: Entry | undefined, entry: Entry | undefined): void => {
    if (own !== undefined && entry !== undefined && !hasSameText(own, entry))
      overrides.push(overrideOf({ kind, name, of: original.source.name, by: 'its copy' }, own, entry));
  };
  report('haproxyConfig', 'haproxyConfig', copy.content.haproxyConfig, original.content.haproxyConfig);
  for (const kind of REPLACEABLE) {
    const own = new Map(Object.entries<Entry>(copy.content[kind]));
    for (const [name, entry] of Object.entries<Entry>(original.content[kind]))
      report(kind, name, own.get(name), entry);
  }
}

/**
 * Adds to a copy the snippets, files, maps and settings that its original has gained. A library that shares little more than
 * the name stays as it is.
 */
export function completeCopy(
  written: ParsedSource,
  original: ParsedSource,
  hash: Hash,
  report: MergeReport,
): ParsedSource {
  const [known, own] = [new Set(namesOf(original)), new Set(namesOf(written))];
  if (!mostOf([...own], (name) => known.has(name)) && !mostOf([...known], (name) => own.has(name)))
    return written;
  const copy = withoutFormerTexts(written, [original], hash);
  checkReplacing(copy, [original], { hash }, report.problems);
  reportOverrides(copy, original, report);
  const gained = new Map(REPLACEABLE.map((kind) => [kind as unknown, gainedBy(original, copy, kind)]));
  const kinds = REPLACEABLE.map((kind) => [kind, { ...gained.get(kind), ...copy.content[kind] }]);
  const { reservedNames, testSettings, settings } = original.content;
  const source: ConfigSource = {
    ...copy.source,
    locate: (path, of) =>
      (Object.hasOwn(gained.get(path[0]) ?? {}, path[1] ?? '') ? original : copy).source.locate?.(path, of),
  };
  const content = {
    ...copy.content,
    ...(Object.fromEntries(kinds) as Pick<ParsedContent, Kind>),
    ...(reservedNames && { reservedNames }),
    ...(testSettings && { testSettings }),
    settings: mergeJson(settings, copy.content.settings),
  };
  return { ...copy, source, content };
}
