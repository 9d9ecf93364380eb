import { createPublicKey, X509Certificate } from 'node:crypto';
import { z } from 'zod';

/** RFC 7518, 3.2: a secret has at least as many bytes as the algorithm's digest. */
const LEAST_BYTES = { HS256: 32, HS384: 48, HS512: 64 } as const;
const MOST_BYTES = 1024;

export const OF_SECRETS = Object.keys(LEAST_BYTES) as readonly (keyof typeof LEAST_BYTES)[];

/** The keys of a Secret with shared secrets. The second one serves during a rotation. */
export const SECRET_KEYS = ['secret', 'previous-secret'];

export const sharedSecrets = z.array(z.base64()).min(1).max(SECRET_KEYS.length);

export function algorithmsOfSecret(base64: string): readonly string[] {
  const bytes = Buffer.byteLength(base64, 'base64');
  return OF_SECRETS.filter((algorithm) => bytes >= LEAST_BYTES[algorithm]);
}

const READERS_OF_DER: readonly ((key: Buffer) => unknown)[] = [
  (key) => createPublicKey({ key, format: 'der', type: 'spki' }),
  (key) => createPublicKey({ key, format: 'der', type: 'pkcs1' }),
  (key) => new X509Certificate(key),
];

/** As PEM, JWK or DER, also in base64, as some issuers show theirs. A public key is no secret, so it would let all clients sign. */
function isKey(bytes: Buffer): boolean {
  const isRead = (form: Buffer) => (read: (key: Buffer) => unknown) => {
    try {
      return Boolean(read(form));
    } catch {
      return false;
    }
  };
  return [bytes, Buffer.from(bytes.toString('latin1'), 'base64')].some(
    (form) => /-----BEGIN |"kty"\s*:/.test(form.toString('latin1')) || READERS_OF_DER.some(isRead(form)),
  );
}

/** Why these secrets cannot be used with these algorithms. It never quotes them. */
export function secretsProblem(
  secrets: readonly string[],
  algorithms: readonly string[] = OF_SECRETS,
): string | undefined {
  const shortest = OF_SECRETS.find((algorithm) => algorithms.includes(algorithm));
  if (shortest === undefined) return `expected one of ${OF_SECRETS.join(', ')} for a shared secret`;
  for (const [index, secret] of secrets.entries()) {
    const [bytes, expected] = [
      Buffer.from(secret, 'base64'),
      `expected in "${SECRET_KEYS[index]}" a shared secret`,
    ];
    if (isKey(bytes))
      return `${expected}, but found a key; public keys belong into "pubkey.pem" or "jwks.json"`;
    if (bytes.length < LEAST_BYTES[shortest] || bytes.length > MOST_BYTES)
      return `${expected} of ${LEAST_BYTES[shortest]} to ${MOST_BYTES} bytes for ${shortest}`;
  }
  return undefined;
}
