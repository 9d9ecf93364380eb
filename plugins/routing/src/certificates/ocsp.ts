import { X509Certificate } from 'node:crypto';
import { getCACertificates } from 'node:tls';

/** Whether an OCSP responder's URL comes from a certificate of a trusted CA, or could be chosen by the Secret's author. */
export type Responder = 'trusted' | 'unknown';

let roots: readonly X509Certificate[] | undefined;

/** Undefined if the certificate names no responder, or if the chain lacks the issuer, which HAProxy needs for its request. */
export function responderOf(chain: readonly X509Certificate[]): Responder | undefined {
  const [leaf, issuer] = chain;
  if (leaf === undefined || issuer === undefined) return undefined;
  const address = /^OCSP - URI:(.*)$/m.exec(leaf.infoAccess ?? '')?.[1] ?? '';
  // HAProxy has a fixed buffer for the serial number. RFC 5280 allows 20 bytes.
  const isUsable = /^http:\/\/[!-~]{1,255}$/.test(address) && leaf.serialNumber.length <= 40;
  if (!isUsable || !isIssuedBy(leaf, issuer)) return undefined;
  return isTrusted(chain) ? 'trusted' : 'unknown';
}

function isTrusted([certificate, ...above]: readonly X509Certificate[]): boolean {
  if (certificate === undefined) return false;
  roots ??= getCACertificates().map((pem) => new X509Certificate(pem));
  if (roots.some((root) => isIssuedBy(certificate, root))) return true;
  return above[0] !== undefined && isIssuedBy(certificate, above[0]) && isTrusted(above);
}

/** The verified issuer of each certificate. A signature takes longer to verify than a certificate to parse. */
const verified = new WeakMap<X509Certificate, X509Certificate>();

function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  if (verified.get(certificate) === issuer) return true;
  const isIssued = issuer.ca && certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
  if (isIssued) verified.set(certificate, issuer);
  return isIssued;
}

/** `settings.ssl.ocsp` */
export type OcspSetting = 'trusted' | 'all' | 'none';

/** Whether to staple OCSP. The setting `trusted` limits it to trusted CAs: a self-made certificate could point HAProxy at any URL. */
export function isStapled(responder: Responder | undefined, setting: OcspSetting): boolean {
  return responder !== undefined && (setting === 'all' || setting === responder);
}
