/** The kinds of entries that templates and tests refer to by name. */
export const REFERRED = ['templateSnippets', 'files', 'maps', 'sslCertificates'] as const;
export type ReferredKind = (typeof REFERRED)[number];

const byPath = (kind: string): string => String.raw`\bpath\(\s*["']${kind}["'],\s*["']`;

/** The text before a name. A Lua file opens a map by its path. */
const BEFORE: Readonly<Record<ReferredKind, string>> = {
  templateSnippets: String.raw`\b(?:include|import)\s+["']`,
  files: `${byPath('file')}|^file:`,
  maps: String.raw`${byPath('map')}|\bentr(?:y|ies)\s+["']|["']maps/|^map:`,
  sslCertificates: byPath('certificate'),
};

function pattern(kind: ReferredKind): RegExp {
  return new RegExp(String.raw`(?<=${BEFORE[kind]})[\w./*-]+?(?=(?:\.map)?["']|$)`, 'g');
}

/** The names and globs of this kind that a template has as literals. */
export function referencesIn(template: string, kind: ReferredKind): readonly string[] {
  return [...new Set(template.match(pattern(kind)))];
}

/** A template, or the target of an assertion, whose references follow new names. */
export function withRenamed(text: string, kind: ReferredKind, names: ReadonlyMap<string, string>): string {
  return names.size === 0 ? text : text.replaceAll(pattern(kind), (name) => names.get(name) ?? name);
}
