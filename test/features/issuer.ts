import { createSecretKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { SignJWT } from 'jose';
import { noise } from '../random.ts';

export interface SigningKey {
  readonly kid: string;
  readonly alg: string;
  readonly privateKey: KeyObject;
  readonly jwk: object;
  readonly pem: string;
}

const CURVES: Readonly<Record<string, string>> = { ES256: 'P-256', ES384: 'P-384', ES512: 'P-521' };

export function signingKey(kid: string, alg = 'ES256', modulusLength = 2048): SigningKey {
  const namedCurve = CURVES[alg];
  const { publicKey, privateKey } = namedCurve
    ? generateKeyPairSync('ec', { namedCurve })
    : generateKeyPairSync('rsa', { modulusLength });
  const pem = String(publicKey.export({ type: 'spki', format: 'pem' }));
  return { kid, alg, privateKey, pem, jwk: { ...publicKey.export({ format: 'jwk' }), kid } };
}

let sharedKeys = 0;

/** By default another one at each call. */
export function sharedKey(alg: string, bytes = noise(Number(alg.slice(2)) / 8, `${(sharedKeys += 1)}`)) {
  return { kid: 'shared', alg, privateKey: createSecretKey(bytes), base64: bytes.toString('base64') };
}

export const jwks = (...keys: readonly Pick<SigningKey, 'jwk'>[]): string =>
  JSON.stringify({ keys: keys.map(({ jwk }) => jwk) });

export const seconds = (fromNow = 0): number => Math.floor(Date.now() / 1000) + fromNow;

/** A token that `jose` has made. It expires in an hour. */
export function signed(
  { kid, alg, privateKey }: Pick<SigningKey, 'kid' | 'alg' | 'privateKey'>,
  claims: object = {},
  header: Readonly<Record<string, unknown>> = {},
): Promise<string> {
  return new SignJWT({ exp: seconds(3600), ...claims })
    .setProtectedHeader({ alg, kid, ...header })
    .sign(privateKey);
}

export const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });

/** A fetched discovery document, by the key under which a render asks for it. */
export function discovered(issuer: string, members: object = {}): readonly [string, string] {
  const endpoints = { authorization_endpoint: `${issuer}/authorize`, token_endpoint: `${issuer}/token` };
  return [
    `${issuer}/.well-known/openid-configuration#issuer`,
    JSON.stringify({ issuer, ...endpoints, ...members }),
  ];
}

/** Annotations of HAPTIC by their short names. */
export const own = (annotations: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(annotations).map(([name, text]) => [`haproxy-haptic.org/${name}`, text]));

/** A host configuration's entry that allows fetches from the tests' own servers. */
export const LOOPBACK_STORE = {
  use: '@haptic/http-store',
  options: { allowHosts: ['127.0.0.1'], allowAddresses: ['127.0.0.1'] },
};
