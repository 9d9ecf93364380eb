import { X509Certificate } from 'node:crypto';
import { describeRef, type CrtListLine, type FileEntry, type ObjectRef } from '@haptic/core/contract';
import type { Served } from './served.ts';
import type { Serving } from './subject.ts';
import { compareText } from './wording.ts';

const DAY_MS = 86_400_000;

/** The public part of a certificate. */
interface Leaf {
  readonly serial: string;
  readonly issuer: string;
  /** RFC 3339. */
  readonly expires: string;
  readonly names: readonly string[];
}

export interface Certificate extends Leaf {
  /** Absent for a certificate that no Secret holds, such as the self-signed one. */
  readonly secret?: ObjectRef;
  readonly file: string;
}

export interface CertificateRow extends Certificate {
  /** `*` stands for all other names. */
  readonly sni: string;
  /** The crt-list. */
  readonly list: string;
  /** Negative after the expiry. */
  readonly daysLeft: number;
}

/** The certificate of each server name; the first to expire comes first. `search` is a part of a name or of a Secret's name. */
export function certs(
  { served, now }: Serving,
  search: string,
): { readonly certificates: readonly CertificateRow[] } {
  const wanted = search.toLowerCase();
  const rows = certificateRows(served, now).filter(
    ({ sni, secret }) =>
      sni.includes(wanted) || sni === wildcardOf(wanted) || (secret && describeRef(secret).includes(wanted)),
  );
  return { certificates: rows.sort((a, b) => a.daysLeft - b.daysLeft || compareText(a.sni, b.sni)) };
}

export function certificateRows(served: Served, now: number): CertificateRow[] {
  const files = new Map(served.plan.files.map((file) => [file.path, file]));
  return Object.entries(served.plan.crtLists).flatMap(([list, { lines }]) =>
    lines.flatMap((line) => {
      const certificate = readCertificate(served, files.get(line.certificate));
      if (certificate === undefined) return [];
      const daysLeft = Math.floor((Date.parse(certificate.expires) - now) / DAY_MS);
      const names = line.sni.length > 0 ? line.sni : certificate.names;
      return names
        .filter((sni) => !sni.startsWith('!'))
        .map((sni) => ({ sni, ...certificate, daysLeft, list }));
    }),
  );
}

/** The index of the line that HAProxy takes for a server name: its own, that of a wildcard, or the first. */
export function lineFor(lines: readonly CrtListLine[], name: string): number {
  const own = lines.findIndex(({ sni }) => sni.includes(name));
  if (own >= 0) return own;
  return Math.max(
    0,
    lines.findIndex(({ sni }) => sni.includes(wildcardOf(name)) && !sni.includes(`!${name}`)),
  );
}

export function wildcardOf(name: string): string {
  return name.replace(/^[^.]*\./, '*.');
}

/** The entry of an unchanged file is the same object in each render. */
const leaves = new WeakMap<FileEntry, Leaf | undefined>();

export function readCertificate({ rendered }: Served, file: FileEntry | undefined): Certificate | undefined {
  if (file === undefined) return undefined;
  if (!leaves.has(file)) leaves.set(file, readLeaf(rendered.files.read(file.path)));
  const leaf = leaves.get(file);
  const secret = rendered.locate(file.path, 1)?.objects.find(({ kind }) => kind === 'Secret');
  return leaf && { ...(secret && { secret }), ...leaf, file: file.path };
}

/** Undefined for an invalid file, which `haproxy -c` reports. */
function readLeaf(pem: Uint8Array): Leaf | undefined {
  try {
    const { serialNumber, issuer, validToDate, subjectAltName = '' } = new X509Certificate(pem);
    return {
      serial: serialNumber,
      issuer: issuer?.replaceAll('\n', ', ') ?? '',
      expires: validToDate.toISOString(),
      names: subjectAltName
        .split(', ')
        .filter((name) => name.startsWith('DNS:'))
        .map((name) => name.slice(4).toLowerCase()),
    };
  } catch {
    return undefined;
  }
}
