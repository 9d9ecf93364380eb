import { X509Certificate } from 'node:crypto';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Reads a bundle of certificate authorities. The result holds only their certificates, in a form that HAProxy accepts. */
export function readAuthorities(text: string): { readonly pem: string } | { readonly problem: string } {
  const blocks = text.match(CERTIFICATE);
  if (blocks === null) return { problem: 'it holds no certificate' };
  try {
    return { pem: [...new Set(blocks.map((block) => new X509Certificate(block).toString()))].join('') };
  } catch {
    return { problem: 'it holds a certificate that cannot be read' };
  }
}
