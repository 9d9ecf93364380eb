import { didYouMean, filePath, type CrtList, type CrtListLine, type FileEntry } from '@haptic/core/contract';
import { arrayOf, changesIn, mapSplices, spliced, splices, type Sequence } from '@haptic/collections';
import type { CrtLineDeclaration } from '../templates/output.ts';
import { crtIndex } from './crt-index.ts';
import { fileNameFault, type DeclaredFiles } from './declared-files.ts';
import { fileEntry, type FilePart } from './file-set.ts';
import { lineFormat, lineText, NO_LINES, piecesOf, type LineText } from './line-text.ts';
import type { Problems } from './problems.ts';
import { CRT_DECLARATIONS } from './same-declaration.ts';

/** crt-lists have neither quotes nor escapes. Brackets are special everywhere and can hang HAProxy's parser. */
const FILTER = /^!?[A-Za-z0-9_.*/-]+$/;
const OPTIONS = /^[^[\]\0-\x1f\x7f]*$/;

/** HAProxy refuses to start with longer lines. */
const LONGEST_LINE = 65_000;

/** Why the line is not valid in a crt-list; undefined if it is. */
function crtLineFault({ options, sni, certificate }: CrtLineDeclaration): string | undefined {
  const filter = sni.find((name) => !FILTER.test(name));
  if (filter !== undefined)
    return `SNI filter ${JSON.stringify(filter.slice(0, 200))} must match ${FILTER.source}`;
  if (!OPTIONS.test(options)) return 'its options hold a bracket or a control character';
  const length = certificate.length + options.length + sni.reduce((sum, name) => sum + name.length + 1, 0);
  return length > LONGEST_LINE ? `it is longer than ${LONGEST_LINE} bytes` : undefined;
}

/** Formats a crt-list line, which must be valid. */
function textOf({ certificate, options, sni }: CrtListLine): string {
  return `${certificate}${options && ` [${options}]`}${sni.length > 0 ? ' ' : ''}${sni.join(' ')}\n`;
}

const FORMAT = lineFormat(({ certificate, sni }) => sni[0] ?? certificate, textOf);

export interface BuiltCrtList {
  readonly declared: Sequence<CrtLineDeclaration>;
  /** The declared certificates that the lines were checked against. */
  readonly certificates: DeclaredFiles['certificateRows'];
  readonly record: CrtList;
  readonly text: LineText;
  readonly entry: FileEntry;
}

function lineOf(declaration: CrtLineDeclaration, problems: Problems): CrtListLine {
  const { list, certificate, options, sni, provenance } = declaration;
  const fault = fileNameFault(list) ?? crtLineFault(declaration);
  if (fault !== undefined) problems.add(provenance, `line of crt-list "${list}": ${fault}`);
  return Object.freeze({
    certificate: filePath('certificate', certificate),
    options: options.trim(),
    sni: Object.freeze([...sni]),
  });
}

function reportMissing(
  declared: Sequence<CrtLineDeclaration>,
  files: DeclaredFiles,
  problems: Problems,
): void {
  const names = new Set(files.certificates.toArray().map(({ name }) => name));
  for (const { list, certificate, provenance } of arrayOf(declared)) {
    if (names.has(certificate)) continue;
    problems.add(
      provenance,
      `crt-list "${list}": no certificate is named "${certificate}"${didYouMean(certificate, names)}`,
    );
  }
}

function build(
  name: string,
  declared: Sequence<CrtLineDeclaration>,
  files: DeclaredFiles,
  known: BuiltCrtList | undefined,
  problems: Problems,
): BuiltCrtList {
  const before = known?.record.lines ?? [];
  const changed = splices(known?.declared ?? [], declared, CRT_DECLARATIONS);
  const edits = mapSplices(changed, before, (line) => lineOf(line, problems));
  const lines = spliced(before, edits);
  const certificates = files.certificateRows;
  const named = crtIndex(lines, before).certificates;
  const isMissing = (path: string): boolean => !certificates.has(path) && named.has(path);
  const { removed } = changesIn(splices((known?.certificates ?? certificates).list, certificates.list));
  if (
    removed.some(([path]) => isMissing(path)) ||
    changesIn(edits).added.some((line) => isMissing(line.certificate))
  )
    reportMissing(declared, files, problems);
  if (known !== undefined && edits.length === 0) return { ...known, declared, certificates };
  const text = lineText(known?.text ?? NO_LINES, edits, lines, FORMAT);
  const path = filePath('crt-list', name);
  const entry = fileEntry({ path, kind: 'crt-list', reloadOnChange: true, secret: false }, text);
  return { declared, certificates, record: Object.freeze({ lines, digest: text.digest }), text, entry };
}

export function crtListPart({ entry, text, declared }: BuiltCrtList): FilePart {
  return { entry, pieces: () => piecesOf(text), locate: (line) => arrayOf(declared)[line - 1]?.provenance };
}

export function buildCrtLists(
  lists: ReadonlyMap<string, Sequence<CrtLineDeclaration>>,
  files: DeclaredFiles,
  { crtLists: known }: { readonly crtLists: Map<string, BuiltCrtList> },
  problems: Problems,
): readonly BuiltCrtList[] {
  for (const name of known.keys()) if (!lists.has(name)) known.delete(name);
  return Array.from(lists, ([name, declared]) => {
    const { count } = problems;
    const list = build(name, declared, files, known.get(name), problems);
    if (problems.count === count) known.set(name, list);
    return list;
  });
}
