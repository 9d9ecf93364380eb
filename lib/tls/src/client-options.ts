import { X509Certificate } from 'node:crypto';
import type { ConnectionOptions, PeerCertificate } from 'node:tls';
import { hasName, type Credentials } from './credentials.ts';

export type ClientTlsOptions = Pick<
  ConnectionOptions,
  'cert' | 'key' | 'ca' | 'minVersion' | 'rejectUnauthorized' | 'servername' | 'checkServerIdentity'
>;

/** Options of a TLS client that presents its certificate and accepts only a server certificate with this DNS name. */
export function clientTlsOptions({ cert, key, ca }: Credentials, serverName: string): ClientTlsOptions {
  return {
    cert,
    key,
    ca,
    minVersion: 'TLSv1.3',
    rejectUnauthorized: true,
    servername: serverName,
    checkServerIdentity: (_host: string, { raw }: PeerCertificate) => nameProblem(raw, serverName),
  };
}

/** Requires `serverName` among the certificate's DNS names. Node's own check also accepts wildcards and falls back to the common name. */
function nameProblem(raw: Buffer, serverName: string): Error | undefined {
  const certificate = new X509Certificate(raw);
  if (hasName(certificate, serverName)) return undefined;
  const names = certificate.subjectAltName ?? 'no names';
  return new Error(`expected a certificate with the DNS name "${serverName}", the server's has ${names}`);
}
