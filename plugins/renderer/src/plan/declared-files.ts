import { filePath, type FileEntry, type PlanRows, type Provenance } from '@haptic/core/contract';
import {
  changesIn,
  ChunkedList,
  keyOfRow,
  mapSplices,
  SortedTable,
  splices,
  type Changes,
} from '@haptic/collections';
import { listOf } from './lazy-arrays.ts';
import type { CertificateDeclaration, FileDeclaration, RenderOutput } from '../templates/output.ts';
import { pemRefusal } from '../templates/runtime/pem.ts';
import { fileEntry, type FileTraits } from './file-set.ts';
import type { Problems } from './problems.ts';
import { CERTIFICATES, FILES } from './same-declaration.ts';
import { factsOf } from './text-facts.ts';

interface Declared {
  readonly entry: FileEntry;
  readonly text: string;
}

type DigestRows = SortedTable<PlanRows['certificates'][number]>;

/** Certificates, CA files and plain files. */
export interface DeclaredFiles {
  readonly files: ChunkedList<FileDeclaration>;
  readonly certificates: ChunkedList<CertificateDeclaration>;
  /** The final text and file entry of each declaration in `files`, at the same index. Likewise `builtCertificates` for `certificates`. */
  readonly builtFiles: ChunkedList<Declared>;
  readonly builtCertificates: ChunkedList<Declared>;
  readonly byPath: SortedTable<Declared>;
  /** Sorted by path. */
  readonly entries: ChunkedList<FileEntry>;
  readonly certificateRows: DigestRows;
  readonly caRows: DigestRows;
}

const NO_ROWS: DigestRows = new SortedTable<PlanRows['certificates'][number]>(keyOfRow);

export const NOTHING_DECLARED: DeclaredFiles = {
  files: ChunkedList.empty,
  certificates: ChunkedList.empty,
  builtFiles: ChunkedList.empty,
  builtCertificates: ChunkedList.empty,
  byPath: new SortedTable(({ entry }) => entry.path),
  entries: ChunkedList.empty,
  certificateRows: NO_ROWS,
  caRows: NO_ROWS,
};

function declare(
  source: FileTraits & Pick<FileDeclaration, 'name' | 'text' | 'provenance'>,
  problems: Problems,
): Declared {
  const { name, text, provenance } = source;
  const fault = fileNameFault(name);
  if (fault !== undefined) problems.add(provenance, fault);
  else if (!text.isWellFormed()) problems.add(provenance, `file "${source.path}" holds a lone surrogate`);
  return { entry: fileEntry(source, factsOf(text)), text };
}

function sameFile(a: Declared, b: Declared): boolean {
  const [{ entry }, { entry: other }] = [a, b];
  return a.text === b.text && entry.reloadOnChange === other.reloadOnChange && entry.secret === other.secret;
}

/** Converts line ends to LF, because Secrets may contain CRLF. */
function normalizePem(text: string): string {
  const lines = text.replaceAll('\r\n', '\n');
  return lines.endsWith('\n') ? lines : `${lines}\n`;
}

function declareFile(file: FileDeclaration, problems: Problems): Declared {
  const text = file.kind === 'ca' ? normalizePem(file.text) : file.text;
  const fault = file.kind === 'ca' ? pemRefusal(text) : undefined;
  if (fault !== undefined) problems.add(file.provenance, `CA file "${file.name}" ${fault}`);
  // TLS ticket keys get the kind `file`, because older agents know no kind for them. They are recognised by their path.
  const kind = file.kind === 'ca' ? 'ca' : 'file';
  return declare({ ...file, kind, text, path: filePath(file.kind, file.name) }, problems);
}

function declareCertificate({ name, pem, provenance }: CertificateDeclaration, problems: Problems): Declared {
  const text = normalizePem(pem);
  const fault = pemRefusal(text);
  if (fault !== undefined) problems.add(provenance, `certificate "${name}" ${fault}`);
  const path = filePath('certificate', name);
  return declare(
    { name, path, text, provenance, kind: 'certificate', reloadOnChange: true, secret: true },
    problems,
  );
}

function digestRows(
  known: DigestRows,
  kind: FileEntry['kind'],
  { removed, added }: Changes<FileEntry>,
): DigestRows {
  const rows = (entries: readonly FileEntry[]): DigestRows['items'] =>
    entries
      .filter((entry) => entry.kind === kind)
      .map(({ path, digest }) => [path, Object.freeze({ digest })]);
  return known.with({ removed: rows(removed), added: rows(added) });
}

/** All file and certificate declarations in order, with their provenance. */
export function withProvenance(
  all: DeclaredFiles,
): readonly (Declared & { readonly provenance: Provenance })[] {
  const built = all.builtFiles.toArray().concat(all.builtCertificates.toArray());
  return [...all.files.toArray(), ...all.certificates.toArray()].map(({ provenance }, index) => ({
    ...built[index]!,
    provenance,
  }));
}

/** Equal declarations of one file are allowed, because each route may repeat them. */
export function buildFiles(
  output: RenderOutput,
  memo: { files: DeclaredFiles },
  problems: Problems,
): DeclaredFiles {
  const { count } = problems;
  const known = memo.files;
  const [files, certificates] = [listOf(output, 'files'), listOf(output, 'certificates')];
  const ofFiles = mapSplices(splices(known.files, files, FILES), known.builtFiles, (file) =>
    declareFile(file, problems),
  );
  const ofCertificates = mapSplices(
    splices(known.certificates, certificates, CERTIFICATES),
    known.builtCertificates,
    (certificate) => declareCertificate(certificate, problems),
  );
  const changes = changesIn([...ofFiles, ...ofCertificates]);
  const { table: byPath, edits } = known.byPath.edit(changes);
  const ofEntries = mapSplices(edits, known.entries, ({ entry }) => entry);
  const all = {
    files,
    certificates,
    builtFiles: known.builtFiles.spliced(ofFiles),
    builtCertificates: known.builtCertificates.spliced(ofCertificates),
    byPath,
    entries: known.entries.spliced(ofEntries),
    certificateRows: digestRows(known.certificateRows, 'certificate', changesIn(ofEntries)),
    caRows: digestRows(known.caRows, 'ca', changesIn(ofEntries)),
  };
  if (byPath.hasRepeats && changes.added.some((file) => !sameFile(file, byPath.get(file.entry.path)!)))
    problems.duplicates(
      withProvenance(all),
      ({ entry }) => entry.path,
      (path) => `file "${path}"`,
      sameFile,
    );
  if (problems.count === count) memo.files = all;
  return all;
}

/** A valid file name: a relative path without empty, hidden or `..` segments. */
const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.-]*(?:\/[A-Za-z0-9_][A-Za-z0-9_.-]*)*$/;

/** File systems limit a segment to 255 bytes. */
const LONGEST_SEGMENT = 240;

/** Why the name is not allowed for a file; undefined if it is. */
export function fileNameFault(name: string): string | undefined {
  if (!NAME.test(name)) return `"${name.slice(0, 200)}" is no name of a file: it must match ${NAME.source}`;
  const long = name.split('/').find((segment) => segment.length > LONGEST_SEGMENT);
  return long === undefined
    ? undefined
    : `"${long.slice(0, 40)}…" is longer than the ${LONGEST_SEGMENT} characters of a file's name`;
}
