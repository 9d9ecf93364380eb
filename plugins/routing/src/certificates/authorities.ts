import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Reads a bundle of CAs. The result holds only their certificates, in a form that HAProxy accepts. */
export function readAuthorities(text: string): { readonly pem: string } | { readonly problem: string } {
  const blocks = text.match(CERTIFICATE);
  if (blocks === null) return { problem: 'it holds no certificate' };
  try {
    return { pem: [...new Set(blocks.map((block) => new X509Certificate(block).toString()))].join('') };
  } catch {
    return { problem: 'it holds a certificate that cannot be read' };
  }
}

const CRL = /-----BEGIN X509 CRL-----[\w+/=\r\n]+-----END X509 CRL-----/g;

/** The revocation lists of a PEM text. Undefined if it has none, or a broken one. */
export function readRevocations(text: string): string | undefined {
  const lists = text.match(CRL) ?? [];
  if (lists.length === 0 || lists.length !== text.split('-----BEGIN X509 CRL').length - 1) return undefined;
  try {
    createSecureContext({ crl: lists });
    return `${lists.join('\n')}\n`;
  } catch {
    return undefined;
  }
}
