import type { CrtListLine, FileEntry, Rendered, RenderPlan } from '../contract/index.ts';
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
  return { ...rendered, files: { entries: files.entries.map(entryOf), read, pieces } };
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
