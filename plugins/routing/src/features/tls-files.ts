import { readAuthorities, readRevocations } from '../certificates/authorities.ts';
import { digest } from '../model/digest.ts';
import type { BackendTls } from './backend-model.ts';

/** The name of the file that holds both the CAs and their revocation lists for verifying a backend's servers. */
export function authorityName({ ca = '', crl = '' }: BackendTls): string {
  return `preloaded-${digest(ca + crl)}`;
}

/** The file is named after the Secret and not after its content, so that a renewal needs no reload. */
export function certificateName(secret: string): string {
  return `preloaded-${digest(secret)}`;
}

type Files = readonly { readonly key: string; readonly value: string }[];

const known = new WeakMap<BackendTls, Record<'authorities' | 'certificates', Files>>();

/** Names and PEM texts of the CA and client certificate files that `server` lines refer to. */
export function tlsFiles(tls: BackendTls): Record<'authorities' | 'certificates', Files> {
  let files = known.get(tls);
  if (files === undefined) {
    const { ca = '', clientCertificate: own } = tls;
    const read = readAuthorities(ca);
    files = {
      authorities:
        'pem' in read
          ? [{ key: authorityName(tls), value: read.pem + (readRevocations(tls.crl ?? '') ?? '') }]
          : [],
      certificates: own
        ? [{ key: certificateName(own.secret), value: own.pem.replaceAll('\r\n', '\n') }]
        : [],
    };
    known.set(tls, files);
  }
  return files;
}
