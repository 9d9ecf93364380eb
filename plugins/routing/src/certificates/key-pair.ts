import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { perObject } from '@haptic/collections';
import type { KubeObject } from '@haptic/core/contract';
import { responderOf, type Responder } from './ocsp.ts';
import { wildcardOf } from './wildcard.ts';

/** What is known of a Secret with a valid certificate and its key. */
export interface KeyPair {
  /** Such as `rsa` or `ec`. HAProxy serves one certificate of each key type for a host. */
  readonly keyType: string;
  /** DNS names of the certificate, in lower case. */
  readonly names: readonly string[];
  /** Milliseconds since the Unix epoch. */
  readonly expires: number;
  readonly serial: string;
  readonly issuer: string | undefined;
  readonly responder: Responder | undefined;
}

export type ReadKeyPair = KeyPair | { readonly problem: string };

/** Reads the certificate of a Secret, or returns the result of the last call for the same object. */
export const readKeyPair: (secret: KubeObject) => ReadKeyPair = perObject(parse);

/** Matches a complete PEM block. Like OpenSSL, it ignores a block that begins on the line where another one ends. */
const PEM_BLOCK = /^-----BEGIN ([A-Z0-9 ]+)-----[ \t]*$[^-]+^-----END \1-----[ \t]*$/gm;
/** HAProxy's OpenSSL refuses shorter keys, also in the chain, and with them the whole configuration. */
const SHORTEST_KEY = { rsa: 2048, ec: 224 };

function parse({ data }: KubeObject): ReadKeyPair {
  const certificates = pemOf(data, 'tls.crt');
  if (typeof certificates !== 'string') return certificates;
  const key = pemOf(data, 'tls.key');
  if (typeof key !== 'string') return key;
  const unreadable = { problem: '"tls.crt" holds a certificate that cannot be read' };
  if (/-----(?:BEGIN|END) /.test(certificates.replaceAll(PEM_BLOCK, ''))) return unreadable;
  const blocks = Array.from(certificates.matchAll(PEM_BLOCK), ([pem, label = '']) => ({ pem, label }));
  const chain = blocks.filter(({ label }) => label.endsWith('CERTIFICATE'));
  if (chain.length === 0) return { problem: '"tls.crt" holds no certificate' };
  // HAProxy reads `tls.crt` and `tls.key` as one file and uses the first key, which may be in `tls.crt`.
  const hasKey = blocks.some(({ label }) => label.endsWith('PRIVATE KEY'));
  try {
    const parsed = chain.map(({ pem }, index) => (index === 0 ? new X509Certificate(pem) : readIssuer(pem)));
    return hasKey ? pairOf(parsed, certificates, 'tls.crt') : pairOf(parsed, key, 'tls.key');
  } catch {
    return unreadable;
  }
}

const issuers = new Map<string, X509Certificate>();

/** Thousands of Secrets share a few intermediate certificates. Each is parsed once, and dropped when the render has ended. */
function readIssuer(pem: string): X509Certificate {
  const issuer = issuers.get(pem) ?? new X509Certificate(pem);
  if (issuers.size === 0) queueMicrotask(() => issuers.clear());
  issuers.set(pem, issuer);
  return issuer;
}

/** The text of a PEM file, with the characters that HAProxy's files may hold. */
function pemOf(data: unknown, key: string): string | { readonly problem: string } {
  const value =
    typeof data === 'object' && data !== null ? (data as Record<string, unknown>)[key] : undefined;
  if (typeof value !== 'string' || value === '') return { problem: `it has no "${key}"` };
  try {
    const text = atob(value).replaceAll('\r\n', '\n');
    if (!/[^\n -~]/.test(text)) return text;
  } catch {
    // Invalid base64: Secrets read from local files are not validated by an API server.
  }
  return { problem: `"${key}" is no PEM text` };
}

function pairOf(chain: readonly X509Certificate[], pem: string, file: string): ReadKeyPair {
  const certificate = chain[0]!;
  let key: KeyObject;
  try {
    key = createPrivateKey(pem);
  } catch {
    return { problem: `"${file}" holds no private key, or one with a password` };
  }
  if (!certificate.checkPrivateKey(key))
    return { problem: `the key in "${file}" is not that of the certificate` };
  const short = chain.map(({ publicKey }) => shortKey(publicKey)).find((problem) => problem !== undefined);
  if (short !== undefined) return { problem: short };
  return {
    keyType: key.asymmetricKeyType ?? '',
    names: namesOf(certificate),
    expires: Date.parse(certificate.validTo),
    serial: certificate.serialNumber,
    issuer: certificate.issuer,
    responder: responderOf(chain),
  };
}

function shortKey({
  asymmetricKeyDetails: { modulusLength, namedCurve } = {},
}: KeyObject): string | undefined {
  // The names of curves hold their size: prime256v1, secp384r1.
  const bits = modulusLength ?? (namedCurve === undefined ? undefined : Number(/\d{3}/.exec(namedCurve)));
  const shortest = modulusLength === undefined ? SHORTEST_KEY.ec : SHORTEST_KEY.rsa;
  if (bits === undefined || bits >= shortest) return undefined;
  return `a certificate in "tls.crt" has a key of ${bits} bits, expected at least ${shortest}`;
}

function namesOf({ subjectAltName = '' }: X509Certificate): readonly string[] {
  return Array.from(subjectAltName.matchAll(/(?:^|, )DNS:([^\s",]+)/g), ([, name = '']) =>
    name.toLowerCase(),
  );
}

/** Whether one of the names covers a host. A wildcard covers one label. */
export function covers(names: readonly string[], host: string): boolean {
  return names.includes(host) || names.includes(wildcardOf(host));
}
