import type { Origin, Override } from '../contract/config.ts';
import type { Problem } from '../contract/errors.ts';
import { originAt, problemAt, sourceName, type ParsedSource } from './parse-source.ts';
import { referencesIn, REFERRED } from './references.ts';
import type { Entry } from './replacing.ts';
import type { ParsedContent } from './source-schema.ts';
import { givesWay } from './yield-names.ts';

/** The configuration sections whose entries have names. Two libraries must not define the same name. */
export type NamedKind =
  'templateSnippets' | 'maps' | 'files' | 'sslCertificates' | 'k8sResources' | 'annotations';

export interface MergeReport {
  readonly problems: Problem[];
  readonly overrides: Override[];
}

/**
 * A record without a prototype, so that content named `toString` is an ordinary entry. Sorted by name, because the order in the
 * files has no meaning.
 */
export function nullRecord<T>(entries: Iterable<readonly [string, T]>): Readonly<Record<string, T>> {
  const record: Record<string, T> = Object.create(null) as Record<string, T>;
  for (const [name, value] of [...entries].sort(([a], [b]) => (a < b ? -1 : 1))) record[name] = value;
  return record;
}

/** Where a name is defined, for the error about a duplicate definition. */
export function definedIn({ source }: ParsedSource, path: readonly string[]): string {
  const position = source.locate?.(path, 'key');
  return position === undefined
    ? sourceName(source)
    : `${sourceName(source)} (${position.file}:${position.line}:${position.column})`;
}

export function twice(
  first: ParsedSource,
  second: ParsedSource,
  path: readonly string[],
  rule: string,
): Problem {
  const places = `${definedIn(first, path)} and ${sourceName(second.source)}`;
  return problemAt(second.source, path, `defined by both ${places}; ${rule}`, 'key');
}

/** An override, with what the library's text uses and the replacement does not. */
export function overrideOf(override: Override, own: Entry, original: Entry): Override {
  const lacks = REFERRED.flatMap((kind) => {
    const used = referencesIn(own.template ?? '', kind);
    return referencesIn(original.template ?? '', kind).filter((name) => !used.includes(name));
  });
  return lacks.length === 0 ? override : { ...override, lacks };
}

type Content<K extends NamedKind> = ParsedContent[K][string];

/** Merges one kind of named content. The same name in two libraries is an error; the config overrides every library. */
export function mergeNamed<K extends NamedKind>(
  kind: K,
  sources: readonly ParsedSource[],
  { problems, overrides }: MergeReport,
): Readonly<Record<string, Content<K> & { readonly origin: Origin }>> {
  const owners = new Map<string, ParsedSource>();
  const merged = new Map<string, Content<K> & { readonly origin: Origin }>();
  for (const parsed of sources) {
    const contents = Object.entries(parsed.content[kind]) as [string, Content<K>][];
    for (const [name, content] of contents) {
      const first = owners.get(name);
      if (first !== undefined) {
        // The name of an annotation is in users' objects, so the library's cannot stay under another one.
        if (parsed.source.kind === 'config' || (kind === 'annotations' && givesWay(first, parsed, name))) {
          const override = { kind, name, of: first.source.name, by: parsed.source.name };
          overrides.push(overrideOf(override, content as Entry, merged.get(name) as Entry));
        } else {
          problems.push(twice(first, parsed, [kind, name], 'only the config may override'));
          continue;
        }
      }
      owners.set(name, parsed);
      const text = 'template' in content ? [kind, name, 'template'] : [kind, name];
      merged.set(name, { ...content, origin: originAt(parsed.source, text) });
    }
  }
  return nullRecord(merged);
}
