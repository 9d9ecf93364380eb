import { X509Certificate } from 'node:crypto';
import { Refused } from '@haptic/core/contract';
import { hasName, parseCredentials } from '@haptic/tls';
import { isSignedBy, timeProblem, type KeyPair } from './key-pair.ts';

/** The data keys of the agents' and the controllers' TLS Secrets. */
export const FILES = { cert: 'tls.crt', key: 'tls.key', ca: 'ca.crt' } as const;

/** The contents of a Secret by key. */
export type Texts = Readonly<Record<string, string>>;

/** The certificate of one side: of all agents, or of all controllers. */
export interface SideCertificate extends KeyPair {
  readonly certificate: X509Certificate;
  /** The CA in `ca.crt` that signed it, directly or through others in `tls.crt`. */
  readonly issuer: X509Certificate;
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g;

/** All readable certificates of a text. */
export function certificatesIn(text = ''): readonly X509Certificate[] {
  return (text.match(CERTIFICATE) ?? []).flatMap((block) => {
    try {
      return [new X509Certificate(block)];
    } catch {
      return [];
    }
  });
}

/**
 * Parses and checks the TLS Secret of the agents or of the controllers.
 * @param peerName A DNS name that the certificate must not have: for the agents' certificate that of the controllers, and vice versa.
 * @throws Refused if the certificate cannot be used now
 */
export function readSideCertificate(texts: Texts, peerName: string, now: number): SideCertificate {
  const missing = Object.values(FILES).filter((file) => (texts[file] ?? '') === '');
  if (missing.length > 0) throw new Refused(`the Secret lacks ${missing.join(' and ')}`);
  const [cert, key, ca] = [texts[FILES.cert]!, texts[FILES.key]!, texts[FILES.ca]!];
  const { leaf } = parseCredentials(FILES, { cert, key, ca }, peerName);
  const problem = timeProblem(leaf, now);
  if (problem !== undefined) throw new Refused([{ where: FILES.cert, message: problem }]);
  const issuer = issuerOf(leaf, certificatesIn(cert).slice(1), certificatesIn(ca));
  if (issuer === undefined) {
    throw new Refused([{ where: FILES.cert, message: `no authority in ${FILES.ca} signed the certificate` }]);
  }
  return { cert, key, certificate: leaf, issuer };
}

function issuerOf(
  leaf: X509Certificate,
  intermediates: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): X509Certificate | undefined {
  let [last, rest] = [leaf, intermediates];
  while (true) {
    const signed = (authority: X509Certificate): boolean => isSignedBy(last, authority);
    const found = authorities.find(signed);
    const next = rest.find(signed);
    if (found !== undefined || next === undefined) return found;
    rest = rest.filter((one) => one !== next);
    last = next;
  }
}

export function missingNames(certificate: X509Certificate, names: readonly string[]): readonly string[] {
  return names.filter((name) => !hasName(certificate, name));
}
