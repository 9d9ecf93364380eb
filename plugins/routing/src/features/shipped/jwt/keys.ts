import { createPublicKey, type JsonWebKeyInput, type KeyObject } from 'node:crypto';
import { z } from 'zod';
import { encodeText } from '../../../model/condition.ts';
import { jsonOf, type Problem } from '../../discovery.ts';

const OF_RSA = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512'] as const;
const OF_CURVES = { prime256v1: 'ES256', secp384r1: 'ES384', secp521r1: 'ES512' } as const;

/** What HAProxy can verify with a public key. */
export const ALGORITHMS = [...OF_RSA, ...Object.values(OF_CURVES)] as const;

/** With these limits the keys of a set fit into a line of a map. */
const [MOST_KEYS, LONGEST_ID] = [32, 200];
/** step.lua tries no more keys for a token. */
const MOST_ATTEMPTS = 4;

export interface PublicKey {
  /** The `kid`, percent-encoded. Empty for a key that tokens with any `kid` may use. */
  readonly id: string;
  readonly algorithms: readonly string[];
  readonly key: KeyObject;
}

export type ReadKeys = { readonly keys: readonly PublicKey[] } | Problem;

/** Serializers write the members that a key lacks as null, an empty text or an empty list. */
const isGiven = ([, value]: readonly [string, unknown]): boolean =>
  value !== null && (value as { readonly length?: unknown }).length !== 0;
const givenMembers = (key: unknown): object =>
  Object.fromEntries(Object.entries(key instanceof Object ? key : {}).filter(isGiven));

const keySet = z.object({ keys: z.array(z.unknown().transform(givenMembers)) });
const signingKey = z.looseObject({
  kty: z.enum(['RSA', 'EC']),
  kid: z.string().default(''),
  alg: z.string().optional(),
  use: z.literal('sig').optional(),
  key_ops: z
    .array(z.string())
    .refine((operations) => operations.includes('verify'))
    .optional(),
});

const PEM = /-----BEGIN (PUBLIC KEY|RSA PUBLIC KEY|CERTIFICATE)-----[^-]+-----END \1-----/g;

/** The keys of a JWKS or of PEM text that can verify signatures. Others are left out, as RFC 7517 asks. Problems never quote the text. */
export function readKeys(text: string): ReadKeys {
  const listed = keySet.safeParse(jsonOf(text)).data?.keys;
  // Others may have it too, and sign with it.
  if (listed ? listed.some((one) => 'd' in one) : text.includes('PRIVATE KEY-'))
    return { problem: 'expected only public keys, but found a private one' };
  const all = listed ?? text.match(PEM);
  if (all === null) return { problem: 'expected a JWKS, or public keys or certificates as PEM text' };
  if (all.length > 4 * MOST_KEYS) return { problem: `expected at most ${MOST_KEYS} keys` };
  const keys = all.flatMap((one) => (listed ? ofJwk(one) : usable('', one as string)));
  if (keys.length > MOST_KEYS) return { problem: `expected at most ${MOST_KEYS} keys` };
  const unnamed = Map.groupBy(
    keys.filter(({ id }) => id === '').flatMap(({ algorithms }) => algorithms),
    String,
  );
  if (unnamed.values().some(({ length }) => length > MOST_ATTEMPTS))
    return { problem: `expected at most ${MOST_ATTEMPTS} keys of one algorithm without a kid` };
  if (keys.length > 0) return { keys };
  return {
    problem:
      'expected a signing key: RSA of 2048 to 8192 bits, or P-256, P-384 or P-521; HAProxy cannot verify EdDSA, and a shared secret belongs into the key "secret"',
  };
}

function ofJwk(item: unknown): readonly PublicKey[] {
  const jwk = signingKey.safeParse(item).data;
  if (jwk === undefined || !jwk.kid.isWellFormed()) return [];
  return usable(encodeText(jwk.kid), { key: jwk, format: 'jwk' }, jwk.alg);
}

function usable(id: string, input: string | JsonWebKeyInput, only?: string): readonly PublicKey[] {
  try {
    const key = createPublicKey(input);
    const algorithms = algorithmsOf(key).filter((one) => one === (only ?? one));
    return algorithms.length > 0 && id.length <= LONGEST_ID ? [{ id, algorithms, key }] : [];
  } catch {
    return [];
  }
}

/** Short keys can be broken, and huge ones would take the time of a thread that serves all tenants. */
function algorithmsOf({ asymmetricKeyType: type, asymmetricKeyDetails = {} }: KeyObject): readonly string[] {
  const { modulusLength: bits = 0, publicExponent: exponent = 0n, namedCurve } = asymmetricKeyDetails;
  if (type === 'rsa')
    return bits >= 2048 && bits <= 8192 && exponent >= 3n && exponent < 2n ** 33n ? OF_RSA : [];
  return Object.entries(OF_CURVES).flatMap(([curve, algorithm]) => (curve === namedCurve ? algorithm : []));
}
