import { createPrivateKey, X509Certificate } from 'node:crypto';
import { Refused } from '@haptic/core/contract';

/** A certificate and its key as PEM. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Prefix of the common name of CAs that this plugin creates. Other CAs are never removed from `ca.crt` while they are valid. */
export const AUTHORITY_NAME = 'haptic-authority-';

/** Certificates are valid from an hour before they are made, because the clocks of machines differ. Milliseconds. */
export const BACKDATED = 3_600_000;

/** A CA that can sign. */
export interface Authority extends KeyPair {
  readonly certificate: X509Certificate;
}

/** @throws Refused if it cannot sign now */
export function readAuthority({ cert, key }: KeyPair, now: number): Authority {
  const certificate = parsed(() => new X509Certificate(cert), 'the certificate is damaged');
  const privateKey = parsed(() => createPrivateKey(key), 'the key is damaged');
  if (!certificate.ca) throw new Refused('the certificate is not one of an authority');
  if (certificate.issuer !== certificate.subject) throw new Refused('the authority is not self-signed');
  if (!certificate.checkPrivateKey(privateKey)) throw new Refused('the key belongs to another certificate');
  if (privateKey.asymmetricKeyDetails?.namedCurve !== 'prime256v1') {
    throw new Refused('the key is not an ECDSA key of the curve P-256');
  }
  const problem = timeProblem(certificate, now);
  if (problem !== undefined) throw new Refused(problem);
  return { cert, key, certificate };
}

function parsed<T>(parse: () => T, problem: string): T {
  try {
    return parse();
  } catch {
    throw new Refused(problem);
  }
}

/** Why a certificate is not valid now; undefined if it is. */
export function timeProblem(certificate: X509Certificate, now: number): string | undefined {
  const { validFromDate: from, validToDate: until } = certificate;
  if (now >= until.getTime()) return `the certificate expired at ${until.toISOString()}`;
  return now < from.getTime() ? `the certificate is not valid before ${from.toISOString()}` : undefined;
}

/** Whether two thirds of the life of a certificate are over. */
export function isDue({ validFromDate, validToDate }: X509Certificate, now: number): boolean {
  const made = validFromDate.getTime() + BACKDATED;
  return now >= made + ((validToDate.getTime() - made) * 2) / 3;
}

/** Whether this plugin created the CA. @param name Subject of a CA, or issuer of a certificate */
export function isOurAuthority(name: string): boolean {
  return name.startsWith(`CN=${AUTHORITY_NAME}`);
}

export function isSignedBy(certificate: X509Certificate, authority: X509Certificate): boolean {
  return certificate.checkIssued(authority) && certificate.verify(authority.publicKey);
}

export function includes(list: readonly X509Certificate[], certificate: X509Certificate): boolean {
  return list.some(({ fingerprint256 }) => fingerprint256 === certificate.fingerprint256);
}
