import { readFileSync } from 'node:fs';
import type { KubeConfig } from './file.ts';

export interface TlsOptions {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly servername?: string;
  readonly rejectUnauthorized?: false;
}

/**
 * The TLS options for the API server. Reads the certificate files at each call, because they are renewed in place.
 * @throws Error for a file that cannot be read.
 */
export function tlsOf({ cluster, user, server }: KubeConfig): TlsOptions {
  if (!server.startsWith('https:')) return {};
  const ca = cluster['certificate-authority-data'] ?? read(cluster['certificate-authority']);
  const cert = user['client-certificate-data'] ?? read(user['client-certificate']);
  const key = user['client-key-data'] ?? read(user['client-key']);
  const servername = cluster['tls-server-name'];
  return {
    ...(ca !== undefined && { ca }),
    ...(cert !== undefined && key !== undefined && { cert, key }),
    ...(servername !== undefined && { servername }),
    ...(cluster['insecure-skip-tls-verify'] && { rejectUnauthorized: false }),
  };
}

function read(file: string | undefined): string | undefined {
  return file && readFileSync(file, 'utf8');
}
