import { filePath, type FileEntry, type Provenance } from '@haptic/core/contract';
import type { CertificateDeclaration, FileDeclaration, RenderOutput } from '../templates/output.ts';
import { pemRefusal } from '../templates/runtime/pem.ts';
import type { TextFacts } from './text-facts.ts';
import type { Problems } from './problems.ts';

/** A file of the render with its text and the provenance of its lines. */
export interface FilePart {
  readonly entry: FileEntry;
  /** Built on first use. */
  text(): string;
  locate(line: number): Provenance | undefined;
}

export function filePart(
  file: Omit<FileEntry, 'digest' | 'size' | 'secret'> & { readonly secret: boolean },
  { digest, length }: TextFacts,
  content: Pick<FilePart, 'text' | 'locate'>,
): FilePart {
  const { path, kind, reloadOnChange } = file;
  const secret = file.secret ? { secret: true } : {};
  return {
    entry: Object.freeze({ path, kind, digest, size: length, reloadOnChange, ...secret }),
    ...content,
  };
}

/** A declared file with the text from its template. */
export interface Declared {
  readonly part: FilePart;
  readonly text: string;
  readonly provenance: Provenance;
}

interface FileMemo {
  readonly certificates: WeakMap<CertificateDeclaration, Declared>;
  factsOf(text: string): TextFacts;
}

type Source = Omit<FileEntry, 'digest' | 'size' | 'secret'> &
  Pick<Declared, 'text' | 'provenance'> & { readonly name: string; readonly secret: boolean };

function declare(source: Source, memo: FileMemo, problems: Problems): Declared | undefined {
  const { name, text, provenance } = source;
  const fault = fileNameFault(name);
  if (fault !== undefined) {
    problems.add(provenance, fault);
    return undefined;
  }
  if (!text.isWellFormed()) problems.add(provenance, `file "${source.path}" holds a lone surrogate`);
  const content = { text: () => text, locate: () => provenance };
  return { part: filePart(source, memo.factsOf(text), content), text, provenance };
}

function sameFile(a: Declared, b: Declared): boolean {
  const [{ entry }, { entry: other }] = [a.part, b.part];
  return a.text === b.text && entry.reloadOnChange === other.reloadOnChange && entry.secret === other.secret;
}

/** Converts line ends to LF, because Secrets may contain CRLF. */
function normalizePem(text: string): string {
  const lines = text.replaceAll('\r\n', '\n');
  return lines.endsWith('\n') ? lines : `${lines}\n`;
}

function declareFile(file: FileDeclaration, memo: FileMemo, problems: Problems): Declared | undefined {
  const text = file.kind === 'ca' ? normalizePem(file.text) : file.text;
  const fault = file.kind === 'ca' ? pemRefusal(text) : undefined;
  if (fault !== undefined) problems.add(file.provenance, `CA file "${file.name}" ${fault}`);
  // Agents of all releases know these kinds. The path tells ticket keys apart.
  const kind = file.kind === 'ca' ? 'ca' : 'file';
  return declare({ ...file, kind, text, path: filePath(file.kind, file.name) }, memo, problems);
}

/**
 * Results are remembered, because there may be a certificate for each host, and checking one costs more than rendering its route.
 */
function declareCertificate(
  certificate: CertificateDeclaration,
  memo: FileMemo,
  problems: Problems,
): Declared | undefined {
  const known = memo.certificates.get(certificate);
  if (known !== undefined) return known;
  const { count } = problems;
  const { name, pem, provenance } = certificate;
  const text = normalizePem(pem);
  const fault = pemRefusal(text);
  if (fault !== undefined) problems.add(provenance, `certificate "${name}" ${fault}`);
  const path = filePath('certificate', name);
  const file = { name, path, text, provenance, reloadOnChange: true, secret: true };
  const declared = declare({ ...file, kind: 'certificate' }, memo, problems);
  if (declared !== undefined && problems.count === count) memo.certificates.set(certificate, declared);
  return declared;
}

/**
 * Builds certificates, CA files and plain files. Equal declarations of one file are allowed, because each route may repeat them.
 */
export function buildFiles(output: RenderOutput, memo: FileMemo, problems: Problems): readonly FilePart[] {
  const files = new Map<string, Declared>();
  const add = (file: Declared | undefined): void => {
    if (file === undefined) return;
    const { path } = file.part.entry;
    const first = files.get(path);
    if (first === undefined) files.set(path, file);
    else if (!sameFile(first, file)) problems.twice(`file "${path}"`, first.provenance, file.provenance);
  };
  for (const file of output.files) add(declareFile(file, memo, problems));
  for (const certificate of output.certificates) add(declareCertificate(certificate, memo, problems));
  return [...files.values()].map(({ part }) => part);
}

/** A relative path without empty, hidden or parent segments. `filePath` adds suffixes. */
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
