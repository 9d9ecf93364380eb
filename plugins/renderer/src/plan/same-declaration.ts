import type { ObjectRef, Provenance, Server } from '@haptic/core/contract';
import type { Equality } from '@haptic/collections';
import type {
  BackendPiece,
  CertificateDeclaration,
  CrtLineDeclaration,
  EntryDeclaration,
  FileDeclaration,
  Piece,
  SectionPiece,
} from '../templates/output.ts';

/**
 * Compares the declarations of two renders by value. Outside `{% memo %}` blocks, templates create new objects in each render, and the
 * output for an equal one need not be built again.
 */

export function sameItems<T>(a: readonly T[], b: readonly T[], same: (a: T, b: T) => boolean): boolean {
  return a === b || (a.length === b.length && a.every((item, index) => same(item, b[index]!)));
}

function sameObject(a: ObjectRef, b: ObjectRef): boolean {
  if (a === b) return true;
  const same = a.name === b.name && a.namespace === b.namespace && a.kind === b.kind;
  return same && a.apiVersion === b.apiVersion && a.uid === b.uid;
}

function sameProvenance(a: Provenance, b: Provenance): boolean {
  if (a === b) return true;
  const samePlace = a.line === b.line && a.snippet === b.snippet && a.source === b.source;
  return samePlace && sameItems(a.objects, b.objects, sameObject);
}

/** Identity suffices: plugins such as `routing` return the same object for an unchanged server. An equal copy only costs a rebuild. */
function sameServer(a: Server, b: Server): boolean {
  return a === b;
}

function sameSectionPiece(a: SectionPiece, b: SectionPiece): boolean {
  if (a === b) return true;
  return a.text === b.text && a.secret === b.secret && sameProvenance(a.provenance, b.provenance);
}

/** Compares two pieces of the main configuration. */
export function samePiece(a: Piece, b: Piece): boolean {
  if (a === b || a.kind === 'profiles' || b.kind === 'profiles') return a.kind === b.kind;
  if (a.name !== b.name) return false;
  if (a.kind === 'section') return b.kind === 'section' && sameSectionPiece(a, b);
  return b.kind === 'backend' && sameBackendPiece(a, b);
}

function sameBackendPiece(a: BackendPiece, b: BackendPiece): boolean {
  if (a === b) return true;
  const same = a.body === b.body && a.from === b.from && a.mode === b.mode && a.secret === b.secret;
  return same && sameItems(a.servers, b.servers, sameServer) && sameProvenance(a.provenance, b.provenance);
}

export const PIECES: Equality<Piece> = {
  keyOf: (piece) => (piece.kind === 'profiles' ? '' : piece.name),
  same: samePiece,
};

/** The comparisons below ignore which template and objects a declaration came from: cached results do not include that. */

export const ENTRIES: Equality<EntryDeclaration> = {
  keyOf: ({ key }) => key,
  same: (a, b) => a.key === b.key && a.value === b.value,
};

export const FILES: Equality<FileDeclaration> = {
  keyOf: ({ name }) => name,
  same: (a, b) =>
    a.name === b.name &&
    a.kind === b.kind &&
    a.text === b.text &&
    a.secret === b.secret &&
    a.reloadOnChange === b.reloadOnChange,
};

export const CERTIFICATES: Equality<CertificateDeclaration> = {
  keyOf: ({ name }) => name,
  same: (a, b) => a.name === b.name && a.pem === b.pem,
};

export const CRT_DECLARATIONS: Equality<CrtLineDeclaration> = {
  keyOf: ({ certificate, sni }) => sni[0] ?? certificate,
  same: (a, b) =>
    a.certificate === b.certificate && a.options === b.options && sameItems(a.sni, b.sni, Object.is),
};
