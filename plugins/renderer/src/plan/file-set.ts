import { Bug, MAIN_CONFIG, type FileEntry, type FileSet, type Provenance } from '@haptic/core/contract';
import { SortedTable, type Sequence } from '@haptic/collections';
import type { MainText } from './main-text.ts';
import type { TextFacts } from './text-facts.ts';

/** A generated file, such as a map or a crt-list. `locate` finds the template and the Kubernetes objects behind one of its lines. */
export interface FilePart {
  readonly entry: FileEntry;
  pieces(): readonly Uint8Array[];
  locate(line: number): Provenance | undefined;
}

export type FileTraits = Omit<FileEntry, 'digest' | 'size' | 'secret'> & { readonly secret: boolean };

export function fileEntry(
  { path, kind, reloadOnChange, secret }: FileTraits,
  { digest, length: size }: TextFacts,
): FileEntry {
  return Object.freeze(
    secret
      ? { path, kind, digest, size, reloadOnChange, secret }
      : { path, kind, digest, size, reloadOnChange },
  );
}

/** @param entries Sorted by path. */
export function byPath(entries: Sequence<FileEntry>): SortedTable<FileEntry> {
  return new SortedTable(({ path }) => path, entries);
}

function joinedBytes(pieces: readonly Uint8Array[]): Uint8Array {
  if (pieces.length === 1) return pieces[0]!;
  const whole = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}

/** The contents of a file set. */
export interface Contents {
  readonly main: MainText;
  /** The content of any file other than the main configuration; undefined for an unknown path. */
  readonly piecesOf: (path: string) => readonly Uint8Array[] | undefined;
}

const CONTENTS = Symbol('contents');

/** The internal contents of a file set; undefined if another plugin built the set. */
export function contentsOf(files: FileSet & { readonly [CONTENTS]?: Contents }): Contents | undefined {
  return files[CONTENTS];
}

/** Builds a file set. A file's bytes are concatenated on its first read, because most renders change few files and only those are read. */
export function fileSet(others: Sequence<FileEntry>, contents: Contents): FileSet {
  const bytes = new Map<string, Uint8Array>();
  const pieces = (path: string): readonly Uint8Array[] => {
    const found = path === MAIN_CONFIG ? contents.main.pieces() : contents.piecesOf(path);
    if (found === undefined) throw new Bug(`the file set has no file "${path}"`);
    return found;
  };
  const files: FileSet = {
    entries: byPath(others).with({ removed: [], added: [contents.main.entry] }).items,
    read(path) {
      if (!bytes.has(path)) bytes.set(path, joinedBytes(pieces(path)));
      return bytes.get(path)!;
    },
  };
  // Not enumerable, so that a copy such as `{ ...files, read }`, which serves other contents, does not carry the old ones along.
  return Object.freeze(
    Object.defineProperties(files, { pieces: { value: pieces }, [CONTENTS]: { value: contents } }),
  );
}
