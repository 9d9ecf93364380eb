import {
  filePath,
  type CrtListLine,
  type FileEntry,
  type FileSet,
  type Rendered,
  type RenderPlan,
} from '../contract/index.ts';
import { sha256 } from '../tools/sha256.ts';
import { unshared } from './footprint.ts';

/**
 * The files of a render in which crt-lists name only the certificates that differ from `base`, and the first one, which is the default.
 * HAProxy then loads no other. Lines that are left out stay as empty ones, so that messages keep their positions.
 * Returns `rendered` itself if nothing is left out.
 */
export function withChangedCertificates(rendered: Rendered, base: RenderPlan): Rendered {
  const { plan, files } = rendered;
  const changedFiles = differing(base.files, plan.files, (file) =>
    file.kind === 'config' ? '' : `${file.path} ${file.digest}`,
  );
  const lists = new Map<string, Uint8Array>();
  for (const [path, { lines }] of Object.entries(plan.crtLists)) {
    const kept = keptLines(lines, base.crtLists[path]?.lines ?? [], changedFiles);
    const isKept = (index: number): boolean => index === 0 || kept.has(lines[index]);
    if (lines.every((_, index) => isKept(index))) continue;
    const text = new TextDecoder().decode(files.read(path)).split('\n');
    lists.set(
      path,
      new TextEncoder().encode(text.map((line, index) => (isKept(index) ? line : '')).join('\n')),
    );
  }
  if (lists.size === 0) return rendered;
  const entryOf = (entry: FileEntry): FileEntry => {
    const bytes = lists.get(entry.path);
    return bytes === undefined ? entry : { ...entry, digest: sha256(bytes), size: bytes.length };
  };
  const read = (path: string): Uint8Array => lists.get(path) ?? files.read(path);
  const pieces = (path: string): readonly Uint8Array[] =>
    (lists.has(path) ? undefined : files.pieces?.(path)) ?? [read(path)];
  const entries = withoutUnnamed({ entries: files.entries.map(entryOf), read });
  return { ...rendered, files: { entries, read, pieces } };
}

/** A path in the folder of certificates, or the folder itself. */
const IN_FOLDER = new RegExp(
  String.raw`\b${filePath('certificate', '').split('/')[0]}(?![\w-])[\w./-]*`,
  'g',
);

/**
 * Leaves out the certificate files that no other file names, since even comparing thousands with the disk takes as long as a check.
 * All stay if a text speaks of their folder in another way, for example to load all of it.
 */
function withoutUnnamed(files: FileSet): readonly FileEntry[] {
  const texts = files.entries.filter(
    ({ kind }) => kind === 'config' || kind === 'crt-list' || kind === 'file',
  );
  const named = new Set(
    texts.flatMap(({ path }) => new TextDecoder().decode(files.read(path)).match(IN_FOLDER) ?? []),
  );
  const kept = files.entries.filter(({ kind, path }) => kind !== 'certificate' || named.has(path));
  return kept.filter(({ kind }) => kind === 'certificate').length === named.size ? kept : files.entries;
}

/**
 * The lines that are new or name a changed file, and one line for each other set of options of their certificates: HAProxy compares
 * the options of a certificate's lines.
 */
function keptLines(
  lines: readonly CrtListLine[],
  before: readonly CrtListLine[],
  files: readonly FileEntry[],
): ReadonlySet<CrtListLine | undefined> {
  const inOptions = files.filter(({ kind }) => kind !== 'certificate');
  const changed = [
    ...differing(before, lines, (line) => JSON.stringify(line)),
    ...lines.filter(({ options }) => options !== '' && inOptions.some(({ path }) => options.includes(path))),
  ];
  const touched = new Set([
    ...files.map(({ path }) => path),
    ...changed.map(({ certificate }) => certificate),
  ]);
  const related = [...lines.filter(({ certificate }) => touched.has(certificate)), ...changed];
  return new Set([
    ...changed,
    ...new Map(related.map((line) => [`${line.certificate} ${line.options}`, line])).values(),
  ]);
}

/** The items of `after` whose content `before` lacks. */
function differing<T>(
  before: readonly T[],
  after: readonly T[],
  contentOf: (item: T) => string,
): readonly T[] {
  const { removed, added } = unshared(before, after);
  const known = new Set(removed.map(contentOf));
  return added.filter((item) => !known.has(contentOf(item)));
}
