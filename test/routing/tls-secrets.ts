import 'reflect-metadata';
import { webcrypto } from 'node:crypto';
import type { KubeObject } from '@haptic/core/contract';
import * as x509 from '@peculiar/x509';
import type { KeyPair } from '../cluster/certificates.ts';
import { secret } from '../support/objects.ts';

const RSA = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', publicExponent: new Uint8Array([1, 0, 1]) };

/** A self-signed certificate with an RSA key. */
export async function rsaPair(
  commonName: string,
  names: readonly string[],
  modulusLength = 2048,
): Promise<KeyPair> {
  const keys = await webcrypto.subtle.generateKey({ ...RSA, modulusLength }, true, ['sign', 'verify']);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: `CN=${commonName}`,
    keys,
    signingAlgorithm: RSA,
    extensions: [
      new x509.SubjectAlternativeNameExtension(names.map((value) => ({ type: 'dns' as const, value }))),
    ],
  });
  const key = await webcrypto.subtle.exportKey('pkcs8', keys.privateKey);
  return { cert: certificate.toString('pem'), key: x509.PemConverter.encode(key, 'PRIVATE KEY') };
}

export function tlsSecret(namespace: string, name: string, { cert, key }: KeyPair): KubeObject {
  return secret(name, { 'tls.crt': cert, 'tls.key': key }, { namespace, type: 'kubernetes.io/tls' });
}
